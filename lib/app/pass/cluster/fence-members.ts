import type { InstanceId } from '../../../core/base/ids.js';
import { membersToFence, recoveredClusterOf, settledRecovery } from '../../../core/cluster/abandoned.js';
import { lastLine } from '../../../core/text/last-line.js';
import type { NodeTask } from '../../../ports/flavor.js';
import { buildFlavorContext } from '../../health/ask-flavor.js';
import { clusterPathIfGroupCanFound } from '../../health/ended-cluster.js';
import { isInconclusiveError } from '../../health/start-command.js';
import { runNodeTask } from '../drain/run-task.js';
import { retryOnUserCommand } from '../follow-commands.js';
import { hasTimeBeforeDeadline, type PassState, publishPassEvent, saveGroupRecord } from '../pass-state.js';
import { MAX_CLUSTER_TASK_WAIT_MS } from './tidy-cluster.js';

/**
 * How often passes look for a left-out member that answers again. The sweep does not notice that, because the member stays unhealthy.
 * Repair usually replaces it within the first hour.
 */
const POLL_MS = { firstHour: 20_000, later: 60_000 };

/**
 * Stops the servers of the members that a recovery has left out, as soon as their nodes answer. A freeze does not delay this, because
 * it completes a user's command.
 */
export const fenceLeftOutMembers = async (state: PassState): Promise<void> => {
  const { runtime, revision, group } = state;
  const { refounding } = group;
  if (refounding?.leftOut === undefined || group.watch !== 'watched' || runtime.observes) return;
  const { plugin, properties } = revision.spec.flavor;
  const flavor = runtime.flavors.find(plugin);
  const running = membersToFence(state).filter((it) => it.state === 'running');
  const path = clusterPathIfGroupCanFound(runtime, revision);
  if (running.length === 0 || flavor?.fence === undefined || path === undefined) return;
  const now = runtime.clock.now();
  const pollAt = now + (now < refounding.at + 3_600_000 ? POLL_MS.firstHour : POLL_MS.later);
  state.retryAt = Math.min(state.retryAt ?? pollAt, pollAt);
  const answering = running.map(({ id }) => id).filter((id) => state.probed?.notes?.has(id));
  if (answering.length === 0 || !hasTimeBeforeDeadline(state, MAX_CLUSTER_TASK_WAIT_MS)) return;
  const recovered = recoveredClusterOf(state, (await runtime.clusters.claim(path)).id);
  const task = recovered && flavor.fence(properties, buildFlavorContext(runtime, revision), recovered);
  if (task === undefined) return;
  const results = await Promise.all(answering.map((id) => fenceMember(state, task, id)));
  const done = answering.filter((_, index) => results[index]);
  if (done.length === 0) return;
  await retryOnUserCommand(state, async () => {
    const stored = state.group.refounding;
    if (stored?.at !== refounding.at) return;
    await saveGroupRecord(
      state,
      { refounding: { ...stored, fenced: [...(stored.fenced ?? []), ...done] } },
      true,
    );
  });
};

/** @returns whether the member no longer serves the old cluster's data. */
const fenceMember = async (state: PassState, task: NodeTask, instance: InstanceId): Promise<boolean> => {
  const answer = await runNodeTask(state, task, instance, MAX_CLUSTER_TASK_WAIT_MS).catch(
    (error: unknown) => {
      if (isInconclusiveError(error)) return undefined;
      throw error;
    },
  );
  if (answer?.kind !== 'done' || answer.output.exitCode !== 0) {
    const why = answer?.kind === 'done' ? lastLine(answer.output.stderr) : 'it gave no result';
    state.runtime.log.warn('a left-out member is not stopped yet', { group: state.group.id, instance, why });
    return false;
  }
  if (lastLine(answer.output.stdout) === 'stopped')
    await publishPassEvent(
      state,
      'cluster.member-stopped',
      'stopped its server, because a recovery has left it out; its data stays',
      { instance },
    );
  return true;
};

/** Forgets a recovery's failure and left-out members once all members are healthy. Otherwise a later outage would be blamed on it. */
export const forgetSettledRecovery = (state: PassState): Promise<void> =>
  retryOnUserCommand(state, async () => {
    const { runtime, revision, group } = state;
    const canFence = runtime.flavors.find(revision.spec.flavor.plugin)?.fence !== undefined;
    const refounding = settledRecovery(state, { canFence });
    if (refounding !== undefined && group.watch === 'watched')
      await saveGroupRecord(state, { refounding }, true);
  });
