import {
  isWaitingToJoin,
  type ListedClusterMember,
  memberRunsOnInstance,
  terminatedListedMembers,
  viewWithoutMembers,
} from '../../../core/cluster/cluster.js';
import {
  formerMemberCause,
  formerMemberListedProblem,
  problemNamesMember,
} from '../../../core/cluster/former-members.js';
import { freezeInForce } from '../../../core/group/freeze.js';
import type { EventName } from '../../../core/group/group-event.js';
import { lastStderrMessage } from '../../../core/text/last-line.js';
import { isReturningMember, petsReturningWithData } from '../../../core/volumes/returning.js';
import type { NodeTask } from '../../../ports/flavor.js';
import { buildFlavorContext } from '../../health/ask-flavor.js';
import { isInconclusiveError } from '../../health/start-command.js';
import { runNodeTask } from '../drain/run-task.js';
import { hasTimeBeforeDeadline, type PassState, publishPassEvent } from '../pass-state.js';
import { findUnrecordedTerminatedMembers } from './terminated-unmanaged.js';

/** The longest wait for a command that changes the member list. Removing a dead member takes a cluster a second or two. */
export const MAX_CLUSTER_TASK_WAIT_MS = 15_000;
/**
 * The delay before the member list is read again after a successful removal. Only that new list clears the reported problem about a
 * dead member.
 */
const CONFIRM_MS = 10_000;

/**
 * Removes members whose instance is terminated from the cluster's member list, so that their replacements join a clean list. It
 * skips a member that still answers or whose replacement inherits its data, and does nothing under a freeze or without a readable
 * list. The members that were not removed stay in `state.terminatedMembers`.
 */
export const removeTerminatedFromMemberList = async (state: PassState): Promise<void> => {
  const { runtime, revision, group } = state;
  const { plugin, properties } = revision.spec.flavor;
  const places = petsReturningWithData(group, revision, state.volumes);
  // A replacement that waits to join has not found its predecessor's data on its volumes, so that predecessor must be removed from
  // the list after all.
  const waiting = state.records.filter((record) => isWaitingToJoin(state.cluster, record));
  state.terminatedMembers = terminatedListedMembers(
    state.cluster,
    state.records,
    await findUnrecordedTerminatedMembers(state),
  ).filter(
    (member) =>
      !isReturningMember(places, member) || waiting.some((record) => memberRunsOnInstance(record, member)),
  );
  const list =
    state.cluster?.kind === 'read'
      ? { ...state.cluster, terminatedMembers: state.terminatedMembers }
      : undefined;
  state.beforeTidy = list;
  // An unreadable member list does not clear an earlier failure.
  state.untidied =
    state.cluster?.kind === 'read' && state.terminatedMembers.length === 0
      ? undefined
      : group.status.untidied;
  const silent = state.terminatedMembers.filter(({ reachable }) => !reachable);
  if (silent.length === 0 || group.watch !== 'watched') return;
  if (
    freezeInForce(group, runtime.clock.now()) !== undefined ||
    !hasTimeBeforeDeadline(state, MAX_CLUSTER_TASK_WAIT_MS)
  )
    return;
  const context = buildFlavorContext(runtime, revision);
  const task = runtime.flavors.find(plugin)?.tidy?.(properties, context, silent);
  // A flavor without a removal task runs software that drops dead members by itself.
  if (task === undefined) return dropFromView(state, silent);
  const names = silent.map(({ name, instance, address }) => `${name} (${instance ?? address})`).join(', ');
  const publish = async (event: EventName, reason: string): Promise<void> => {
    await publishPassEvent(state, event, reason);
  };
  const failure = await runClusterTaskReturningError(state, task);
  if (failure === undefined) {
    state.untidied = undefined;
    state.beforeTidy = list && { ...list, isTidied: true };
    dropFromView(state, silent);
    const known = formerMemberListedProblem(group.status);
    // If an earlier removal of the same members had no effect, this repetition publishes no second event.
    if (formerMemberCause(known)?.wasRemoved && silent.every((member) => problemNamesMember(known, member)))
      return;
    if (known && !group.status.pending?.includes(known)) state.retryAt ??= runtime.clock.now() + CONFIRM_MS;
    return publish('cluster.tidied', `removed ${names} from the member list: its instance is terminated`);
  }
  const { byHand } = task;
  const before = state.untidied;
  const since = before?.since ?? runtime.clock.now();
  state.untidied = { since, reason: failure, ...(byHand === undefined ? {} : { byHand }) };
  runtime.log.warn('dead members stay listed for now', { group: group.id, why: failure });
  if (before === undefined)
    await publish('cluster.tidy-failed', `cannot remove ${names} from the member list yet: ${failure}`);
};

/** Runs a task on a node of the cluster, and returns why it failed; `undefined` when it succeeded. */
export const runClusterTaskReturningError = async (
  state: PassState,
  task: NodeTask,
): Promise<string | undefined> => {
  try {
    const answer = await runNodeTask(state, task, undefined, MAX_CLUSTER_TASK_WAIT_MS);
    if (answer === undefined) return 'no member answered in time';
    if (answer.kind === 'failed') return answer.reason;
    if (answer.kind === 'running') return 'it takes too long';
    const { exitCode, stderr } = answer.output;
    return exitCode === 0 ? undefined : lastStderrMessage(stderr) || `exit code ${exitCode}`;
  } catch (error) {
    if (isInconclusiveError(error)) return error instanceof Error ? error.message : String(error);
    throw error;
  }
};

/** Drops the members from the pass's view of the cluster, so the next plan does not see them. */
const dropFromView = (state: PassState, out: readonly ListedClusterMember[]): void => {
  state.cluster = viewWithoutMembers(state.cluster, (member) => out.includes(member));
  state.terminatedMembers = state.terminatedMembers.filter((member) => !out.includes(member));
};
