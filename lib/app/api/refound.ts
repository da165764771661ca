import { RefusedError, UnansweredError } from '../../core/base/errors.js';
import type { GroupId, InstanceId, Instant } from '../../core/base/ids.js';
import { membersLeftOutBy } from '../../core/cluster/abandoned.js';
import type { ClusterRecoveryOrRestore, RunningRecoveryOrRestore } from '../../core/cluster/identity.js';
import { endedRefounding, LONGEST_REFOUNDING_TEXT } from '../../core/cluster/recovery.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { truncateText } from '../../core/text/issue-path.js';
import {
  followRecoveryOrRestore,
  publishRecoveryOrRestoreOutcome,
  readRecoveryOrRestoreOutcome,
} from '../follow-refounding.js';
import { clusterPathIfGroupCanFound } from '../health/ended-cluster.js';
import { type NodeCommandOutcome, nodeCommandOutcome } from '../node-outcome.js';
import { undefinedIfAwsCallFails } from '../pass/unless-call-fails.js';
import type { Runtime } from '../runtime.js';
import { runGroupCommand } from './command.js';
import { overrideBreakerForRepairs } from './lifecycle.js';
import { type ClusterGroupContext, groupsSharingClusterData } from './partners.js';
import { requireKnownGroup } from './require-group.js';

/** Whether a command on a node has finished by the time that the API call returns. */
export interface NodeCommandState {
  readonly done: boolean;
  /** The id of the command on the node. */
  readonly command: string;
  readonly warnings: readonly string[];
}

interface RefoundingRequest extends Pick<RunningRecoveryOrRestore, 'kind' | 'instance' | 'does'> {
  /** When the caller began to check the cluster. */
  readonly since: Instant;
}

/**
 * Runs a recovery or restore, and publishes its outcome if the node finishes within the call. The operation is first stored in
 * every group of the cluster, so that no other member begins one, and reconcile passes accept the new cluster ID even if the node
 * outlasts this function. If that write fails, no command has been sent, and a retry writes every group again.
 */
export const recreateCluster = async (
  subject: ClusterGroupContext,
  { since, ...asked }: RefoundingRequest,
  work: () => Promise<NodeCommandState>,
): Promise<NodeCommandState> => {
  const { runtime, group, revision } = subject;
  const { kind, instance, does } = asked;
  const open = { ...asked, group: group.id };
  const path = clusterPathIfGroupCanFound(runtime, revision);
  const begun = { at: runtime.clock.now(), ...(kind === 'recovery' && { survivor: instance }) };
  const partners = path === undefined ? [] : await groupsSharingClusterData(subject);
  const groups = [group, ...partners];
  // The IDs are sorted, so that two callers in different groups conflict at the first group.
  const ids = groups.map(({ id }) => id).sort();
  const hasConflict = groups.some(({ status }) => status.identity?.conflict);
  const readId = async () => (path === undefined ? undefined : (await runtime.clusters.claim(path)).id);
  const from = await (hasConflict ? readId() : undefinedIfAwsCallFails({ runtime }, readId()));
  const permitted = { ...begun, ...(from !== undefined && { from, ...(hasConflict && { except: from }) }) };
  const stored = { ...open, does: truncateText(does, LONGEST_REFOUNDING_TEXT) };
  const update = async (change: (refounding: ClusterRecoveryOrRestore) => ClusterRecoveryOrRestore) => {
    for (const id of ids)
      await undefinedIfAwsCallFails(
        { runtime },
        updateOwnRefounding(runtime, id, { at: begun.at, instance }, change),
      );
  };
  const end = async (failure?: string) => {
    const named = await undefinedIfAwsCallFails({ runtime }, readId());
    await update((it) => endedRefounding(it, failure, named));
  };
  let ran: NodeCommandState;
  try {
    for (const id of ids) {
      const leftOut = kind === 'recovery' && {
        leftOut: membersLeftOutBy(instance, await runtime.store.instances(id)),
      };
      await saveRefounding(runtime, id, { ...permitted, ...leftOut, open: stored }, (it) =>
        refuseConcurrentRecovery(runtime, it, instance, since),
      );
    }
    // The other groups' circuit breakers are overridden before the command runs, because it makes all their members fail at once. A
    // retry could not override them afterwards, because the quorum is back by then.
    for (const { id, watch } of partners)
      if (watch === 'watched') await overrideBreakerForRepairs(runtime, id, `the ${kind}`);
    ran = await work();
  } catch (error) {
    if (error instanceof RefusedError) await update(() => permitted);
    else await end(error instanceof Error ? error.message : String(error));
    if (error instanceof UnansweredError)
      await undefinedIfAwsCallFails(
        { runtime },
        publishRecoveryOrRestoreOutcome(runtime, open, { failure: error.message, warnings: [] }),
      );
    throw error;
  }
  if (!ran.done) {
    await update((it) => ({ ...it, open: { ...stored, command: ran.command } }));
    return ran;
  }
  await end();
  await publishRecoveryOrRestoreOutcome(runtime, open, { warnings: ran.warnings });
  return ran;
};

export const recoveryInProgressError = (group: string, instance: InstanceId): RefusedError =>
  new RefusedError(
    `a recovery or restore of group "${group}" is still running on ${instance}: wait for it, or stop that instance if it is dead`,
  );

/**
 * Refuses a recovery or restore while one runs on another member, since each member would found a cluster. On the same member, the
 * second command waits for the first.
 * @param since when the caller checked the cluster. A recovery or restore that began later makes that check outdated.
 */
export const refuseConcurrentRecovery = async (
  runtime: Runtime,
  { id, refounding }: GroupRecord,
  instance: InstanceId,
  since = Number.POSITIVE_INFINITY,
): Promise<void> => {
  if (refounding === undefined) return;
  const { at, open, survivor = open?.instance } = refounding;
  if (survivor === instance) return;
  if (open !== undefined && (await readRecoveryOrRestoreOutcome(runtime, at, open)) === undefined)
    throw recoveryInProgressError(open.group, open.instance);
  if (survivor !== undefined && at > since)
    throw new RefusedError(
      `a recovery or restore of group "${id}" has just run on ${survivor}: check "holdfast flavor healthy ${id}"`,
    );
};

/**
 * Reads the outcome of a recovery or restore that was still running when its first API call returned. No command is started.
 * @returns `undefined` while the command runs.
 */
export const readResumedCommand = async (
  { runtime, group }: ClusterGroupContext,
  instance: InstanceId,
  resume: string,
): Promise<NodeCommandOutcome | undefined> => {
  const answer = await runtime.shell.read(resume, instance);
  if (answer.kind === 'running') return undefined;
  // The outcome's event is published before this call returns, so that a script that reads the events next finds it.
  await undefinedIfAwsCallFails({ runtime }, followRecoveryOrRestore(runtime, group));
  return nodeCommandOutcome(answer, instance);
};

/** Lets the waiting members found an empty cluster. */
export const allowNewEmptyCluster = async (subject: ClusterGroupContext): Promise<void> => {
  const { runtime, revision } = subject;
  const path = clusterPathIfGroupCanFound(runtime, revision);
  if (path === undefined) return;
  await saveRefounding(runtime, subject.group.id, { at: runtime.clock.now(), isEmpty: true });
  await runtime.clusters.unfound(path);
};

const saveRefounding = (
  runtime: Runtime,
  id: GroupId,
  refounding: ClusterRecoveryOrRestore,
  check?: (record: GroupRecord) => Promise<void>,
): Promise<void> =>
  runGroupCommand(runtime, {
    read: () => requireKnownGroup(runtime, id),
    decide: async (record) => {
      await check?.(record);
      return { change: { refounding }, answer: undefined };
    },
  });

/** Updates the stored recovery or restore, unless another caller has replaced it. */
const updateOwnRefounding = (
  runtime: Runtime,
  id: GroupId,
  own: { readonly at: Instant; readonly instance: InstanceId },
  change: (refounding: ClusterRecoveryOrRestore) => ClusterRecoveryOrRestore,
): Promise<void> =>
  runGroupCommand(runtime, {
    read: () => requireKnownGroup(runtime, id),
    decide: async ({ refounding: stored }) => ({
      answer: undefined,
      ...(stored?.at === own.at &&
        stored.open?.instance === own.instance && { change: { refounding: change(stored) } }),
    }),
  });
