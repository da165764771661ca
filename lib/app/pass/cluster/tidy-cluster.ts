import {
  type ClusterMember,
  ghostsOf,
  isWaitingIn,
  runsOn,
  withoutMembers,
} from '../../../core/cluster/cluster.js';
import { formerMemberCause, formerMemberFinding, isNamedBy } from '../../../core/cluster/former-members.js';
import { freezeInForce } from '../../../core/group/freeze.js';
import type { EventName } from '../../../core/group/group-event.js';
import { lastMessage } from '../../../core/text/last-line.js';
import { isReturning, returningPlaces } from '../../../core/volumes/returning.js';
import type { NodeTask } from '../../../ports/flavor.js';
import { flavorContext } from '../../health/ask-flavor.js';
import { isNoAnswer } from '../../health/start-command.js';
import { runTask } from '../drain/run-task.js';
import { hasTimeFor, type PassState, publishEvent } from '../pass-state.js';
import { terminatedUnmanaged } from './terminated-unmanaged.js';

/** Removing a dead member takes a cluster a second or two. */
export const MOST_WAIT_MS = 15_000;
/** A reported problem ends with the next list, which is read this soon after the first removal that succeeds. */
const CONFIRM_MS = 10_000;

/**
 * Removes members whose instance is terminated from the cluster's member list, before planning, so that replacements join a clean
 * list. It spares a member that returns with its data or still answers, and does nothing in doubt or under a freeze. Members that
 * were not removed stay in `ghosts`.
 */
export const tidyCluster = async (state: PassState): Promise<void> => {
  const { runtime, revision, group } = state;
  const { plugin, properties } = revision.spec.flavor;
  const places = returningPlaces(group, revision, state.volumes);
  // A successor that waits has not found the member's data on its volumes.
  const waiting = state.records.filter((record) => isWaitingIn(state.cluster, record));
  state.ghosts = ghostsOf(state.cluster, state.records, await terminatedUnmanaged(state)).filter(
    (member) => !isReturning(places, member) || waiting.some((record) => runsOn(record, member)),
  );
  const list = state.cluster?.kind === 'read' ? { ...state.cluster, ghosts: state.ghosts } : undefined;
  state.beforeTidy = list;
  // An unreadable member list does not clear an earlier failure.
  state.untidied =
    state.cluster?.kind === 'read' && state.ghosts.length === 0 ? undefined : group.status.untidied;
  const silent = state.ghosts.filter(({ reachable }) => !reachable);
  if (silent.length === 0 || group.watch !== 'watched') return;
  if (freezeInForce(group, runtime.clock.now()) !== undefined || !hasTimeFor(state, MOST_WAIT_MS)) return;
  const context = flavorContext(runtime, revision);
  const task = runtime.flavors.find(plugin)?.tidy?.(properties, context, silent);
  // Some software drops dead members by itself.
  if (task === undefined) return dropFromView(state, silent);
  const names = silent.map(({ name, instance, address }) => `${name} (${instance ?? address})`).join(', ');
  const publish = async (event: EventName, reason: string): Promise<void> => {
    await publishEvent(state, event, reason);
  };
  const failure = await failureOf(state, task);
  if (failure === undefined) {
    state.untidied = undefined;
    state.beforeTidy = list && { ...list, isTidied: true };
    dropFromView(state, silent);
    const known = formerMemberFinding(group.status);
    // A removal without effect is repeated, and is no news.
    if (formerMemberCause(known)?.wasRemoved && silent.every((member) => isNamedBy(known, member))) return;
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

/** Why the command failed; `undefined` when it succeeded. */
export const failureOf = async (state: PassState, task: NodeTask): Promise<string | undefined> => {
  try {
    const answer = await runTask(state, task, undefined, MOST_WAIT_MS);
    if (answer === undefined) return 'no member answered in time';
    if (answer.kind === 'failed') return answer.reason;
    if (answer.kind === 'running') return 'it takes too long';
    const { exitCode, stderr } = answer.output;
    return exitCode === 0 ? undefined : lastMessage(stderr) || `exit code ${exitCode}`;
  } catch (error) {
    if (isNoAnswer(error)) return error instanceof Error ? error.message : String(error);
    throw error;
  }
};

/** Drops the members from the pass's view of the cluster, so the next plan does not see them. */
const dropFromView = (state: PassState, out: readonly ClusterMember[]): void => {
  state.cluster = withoutMembers(state.cluster, (member) => out.includes(member));
  state.ghosts = state.ghosts.filter((member) => !out.includes(member));
};
