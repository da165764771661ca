import type { InstanceId } from '../../../core/base/ids.js';
import { nextMemberToAdmit } from '../../../core/cluster/cluster.js';
import { decideStaleMemberStart, type StaleStartMode } from '../../../core/cluster/stale-members.js';
import { freezeInForce } from '../../../core/group/freeze.js';
import { terminatingInstances } from '../../../core/order.js';
import { volumesWithNewestData } from '../../../core/volumes/newest-data.js';
import { buildFlavorContext } from '../../health/ask-flavor.js';
import { membersHeldForStaleData } from '../../health/node-notes.js';
import { isInconclusiveError } from '../../health/start-command.js';
import { runNodeTask } from '../drain/run-task.js';
import { applyMemberEvents, hasTimeBeforeDeadline, type PassState, publishPassEvent } from '../pass-state.js';

const MAX_ADMISSION_WAIT_MS = 10_000;

/**
 * Tells the new member that this pass's health check has selected to start and join the cluster. Nothing is stored, because a
 * member that missed the command is still waiting at the next check. No member joins while a terminated one is in the member list,
 * or another is leaving.
 */
export const admitWaitingMember = async (state: PassState): Promise<void> => {
  const { runtime, group } = state;
  const instance = nextMemberToAdmit(state.cluster);
  if (instance === undefined || group.watch !== 'watched' || state.terminatedMembers.length > 0) return;
  if (terminatingInstances(group.orders).size > 0) return;
  if (freezeInForce(group, runtime.clock.now()) !== undefined || !(await sendAdmitCommand(state, instance)))
    return;
  const why = state.cluster?.kind === 'read' ? 'has a quorum' : 'is still being founded';
  await publishPassEvent(state, 'cluster.admitted', `it starts without data: the cluster ${why}`, {
    instance,
  });
};

/**
 * Tells the members that wait with stale data to start, if the cluster's state allows it. A freeze does not delay this, because it
 * changes no member list.
 */
export const startMembersWithStaleData = async (state: PassState): Promise<void> => {
  const { runtime, revision, group, cluster, quorum } = state;
  const waiting = membersHeldForStaleData(state.probed?.notes);
  if (waiting.length === 0 || group.watch !== 'watched' || runtime.observes) return;
  const release = decideStaleMemberStart(
    cluster,
    quorum,
    volumesWithNewestData(group, revision),
    runtime.clock.now(),
  );
  if (release === undefined) return;
  const ending = terminatingInstances(group.orders);
  for (const instance of waiting) {
    if (ending.has(instance) || !(await sendAdmitCommand(state, instance, release.as))) continue;
    // No event is published while the member list is readable, because in a cluster with a leader this step is a normal part of
    // every replacement.
    if (cluster?.kind === 'read') continue;
    await publishPassEvent(state, 'cluster.admitted', `it starts with stale data: ${release.why}`, {
      instance,
    });
  }
};

/**
 * Runs the flavor's command that lets a member start.
 * @returns whether the member has got the command.
 */
const sendAdmitCommand = async (
  state: PassState,
  instance: InstanceId,
  release?: StaleStartMode,
): Promise<boolean> => {
  const { runtime, revision, group } = state;
  const { plugin, properties } = revision.spec.flavor;
  const task = runtime.flavors
    .find(plugin)
    ?.admit?.(properties, buildFlavorContext(runtime, revision), release);
  if (task === undefined || !hasTimeBeforeDeadline(state, MAX_ADMISSION_WAIT_MS)) return false;
  const answer = await runNodeTask(state, task, instance, MAX_ADMISSION_WAIT_MS).catch((error: unknown) => {
    if (isInconclusiveError(error)) return undefined;
    throw error;
  });
  if (answer?.kind === 'failed' && answer.unstarted !== undefined) {
    const report = {
      health: 'unknown',
      reason: `it was not admitted: ${answer.reason}`,
      unanswered: true,
    } as const;
    await applyMemberEvents(state, ({ id }) => id === instance && { kind: 'health-answer', report });
  }
  if (answer?.kind === 'done' && answer.output.exitCode === 0) return true;
  runtime.log.warn('a new member was not admitted yet', { group: group.id, instance });
  return false;
};
