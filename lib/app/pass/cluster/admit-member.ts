import type { InstanceId } from '../../../core/base/ids.js';
import { nextToAdmit } from '../../../core/cluster/cluster.js';
import { type Release, releaseOf } from '../../../core/cluster/stale-members.js';
import { freezeInForce } from '../../../core/group/freeze.js';
import { terminatingInstances } from '../../../core/order.js';
import { newestVolumes } from '../../../core/volumes/newest-data.js';
import { flavorContext } from '../../health/ask-flavor.js';
import { heldIn } from '../../health/node-notes.js';
import { isNoAnswer } from '../../health/start-command.js';
import { runTask } from '../drain/run-task.js';
import { hasTimeFor, type PassState, publishEvent, saveEvents } from '../pass-state.js';

const MOST_WAIT_MS = 10_000;

/**
 * Lets the waiting member start that the health check of this pass has named. Nothing is stored: a member that did not get the command
 * still waits at the next check. No member joins while a dead one is listed or another is leaving.
 */
export const admitMember = async (state: PassState): Promise<void> => {
  const { runtime, group } = state;
  const instance = nextToAdmit(state.cluster);
  if (instance === undefined || group.watch !== 'watched' || state.ghosts.length > 0) return;
  if (terminatingInstances(group.orders).size > 0) return;
  if (freezeInForce(group, runtime.clock.now()) !== undefined || !(await admit(state, instance))) return;
  const why = state.cluster?.kind === 'read' ? 'has a quorum' : 'is still being founded';
  await publishEvent(state, 'cluster.admitted', `it starts without data: the cluster ${why}`, { instance });
};

/** Lets the held members start with their stale data, if they may. That changes no member list, so a freeze does not delay it. */
export const releaseMembers = async (state: PassState): Promise<void> => {
  const { runtime, revision, group, cluster, quorum } = state;
  const held = heldIn(state.probed?.notes);
  if (held.length === 0 || group.watch !== 'watched' || runtime.observes) return;
  const release = releaseOf(cluster, quorum, newestVolumes(group, revision), runtime.clock.now());
  if (release === undefined) return;
  const ending = terminatingInstances(group.orders);
  for (const instance of held) {
    if (ending.has(instance) || !(await admit(state, instance, release.as))) continue;
    // With a leader, this is a part of every replacement.
    if (cluster?.kind === 'read') continue;
    await publishEvent(state, 'cluster.admitted', `it starts with stale data: ${release.why}`, { instance });
  }
};

/** @returns whether the member has got the command. */
const admit = async (state: PassState, instance: InstanceId, release?: Release): Promise<boolean> => {
  const { runtime, revision, group } = state;
  const { plugin, properties } = revision.spec.flavor;
  const task = runtime.flavors.find(plugin)?.admit?.(properties, flavorContext(runtime, revision), release);
  if (task === undefined || !hasTimeFor(state, MOST_WAIT_MS)) return false;
  const answer = await runTask(state, task, instance, MOST_WAIT_MS).catch((error: unknown) => {
    if (isNoAnswer(error)) return undefined;
    throw error;
  });
  if (answer?.kind === 'failed' && answer.unstarted !== undefined) {
    const report = {
      health: 'unknown',
      reason: `it was not admitted: ${answer.reason}`,
      unanswered: true,
    } as const;
    await saveEvents(state, ({ id }) => id === instance && { kind: 'health-answer', report });
  }
  if (answer?.kind === 'done' && answer.output.exitCode === 0) return true;
  runtime.log.warn('a new member was not admitted yet', { group: group.id, instance });
  return false;
};
