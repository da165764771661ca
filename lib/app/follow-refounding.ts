/** Follows a cluster recovery or restore that outlasts its API call. The client may disconnect, so a pass follows it too. */

import { ConflictError } from '../core/base/errors.js';
import type { Instant } from '../core/base/ids.js';
import type { RunningRecoveryOrRestore } from '../core/cluster/identity.js';
import { endedRefounding } from '../core/cluster/recovery.js';
import { groupEvent } from '../core/group/group-event.js';
import type { GroupRecord } from '../core/group/group-record.js';
import { isLiveMember } from '../core/member/instance.js';
import { clusterPathIfGroupCanFound } from './health/ended-cluster.js';
import { loadRevision } from './load-revision.js';
import { type NodeCommandOutcome, nodeCommandOutcome } from './node-outcome.js';
import { undefinedIfAwsCallFails } from './pass/unless-call-fails.js';
import { publishEvents } from './publish-events.js';
import type { Runtime } from './runtime.js';

/**
 * The time within which the command of a recovery or restore starts and its node reports it. It also covers the case that the API
 * call, which lasts a minute, is killed after sending the command.
 */
const COMMAND_START_TIMEOUT_MS = 3 * 60_000;
/** The longest wait for a command's result. No SSM document runs longer than twelve hours. */
const LONGEST_COMMAND_MS = 13 * 3_600_000;

const REFOUNDING_EVENTS = {
  recovery: { succeeded: 'cluster.recovered', failed: 'cluster.recovery-failed' },
  restore: { succeeded: 'cluster.restored', failed: 'cluster.restore-failed' },
} as const;

/**
 * Reads the result of a running cluster recovery or restore from its node.
 * @returns `undefined` while the node may still be working.
 */
export const readRecoveryOrRestoreOutcome = async (
  { shell, clock, store }: Runtime,
  at: Instant,
  { group, instance, command }: RunningRecoveryOrRestore,
): Promise<NodeCommandOutcome | undefined> => {
  const lost = (why: string) => ({ failure: `${instance} ${why}`, warnings: [] });
  if (command === undefined)
    return clock.now() < at + COMMAND_START_TIMEOUT_MS ? undefined : lost('may not have got the command');
  const answer = await shell.read(command, instance);
  if (answer.kind !== 'running') return nodeCommandOutcome(answer, instance);
  // The member's record is checked too, because Systems Manager reports a dead node's command as running until it times out.
  const member = (await store.instances(group)).find(({ id }) => id === instance);
  if (member === undefined || !isLiveMember(member) || member.state !== 'running')
    return lost('has stopped running before it finished');
  return clock.now() < at + LONGEST_COMMAND_MS ? undefined : lost('has reported no result');
};

export const publishRecoveryOrRestoreOutcome = async (
  runtime: Runtime,
  { kind, group, instance, does }: RunningRecoveryOrRestore,
  { failure, warnings }: NodeCommandOutcome,
): Promise<void> => {
  const { succeeded, failed } = REFOUNDING_EVENTS[kind];
  const [name, reason] =
    failure === undefined ? [succeeded, [does, ...warnings].join('; ')] : [failed, failure];
  await publishEvents(runtime, [groupEvent(runtime.clock.now(), name, group, reason, { instance })]);
};

/**
 * Marks the group's running recovery or restore as finished once its node has a result. Only the caller whose conditional write
 * succeeds publishes the event.
 * @returns whether the operation is still running.
 */
export const followRecoveryOrRestore = async (runtime: Runtime, group: GroupRecord): Promise<boolean> => {
  const { id, intent, refounding } = group;
  const open = refounding?.open;
  if (refounding === undefined || open === undefined) return false;
  const outcome = await readRecoveryOrRestoreOutcome(runtime, refounding.at, open);
  if (outcome === undefined) return true;
  const path = clusterPathIfGroupCanFound(runtime, await loadRevision(runtime, group));
  const claim =
    path === undefined ? undefined : await undefinedIfAwsCallFails({ runtime }, runtime.clusters.claim(path));
  try {
    await runtime.store.command(
      id,
      { refounding: endedRefounding(refounding, outcome.failure, claim?.id) },
      { intent },
    );
  } catch (error) {
    if (error instanceof ConflictError) return true;
    throw error;
  }
  if (open.group === id) await publishRecoveryOrRestoreOutcome(runtime, open, outcome);
  return false;
};
