import { RefusedError, UnansweredError } from '../../core/base/errors.js';
import type { InstanceId } from '../../core/base/ids.js';
import { whyUnfitAsSurvivor } from '../../core/cluster/survivors.js';
import { type EventName, groupEvent } from '../../core/group/group-event.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import type { InstanceRecord } from '../../core/member/instance.js';
import type { Revision } from '../../core/spec/group-spec.js';
import { instancePluginOf } from '../../core/spec/instance-plugin.js';
import { staleDataLossText } from '../../core/volumes/stale-loss.js';
import type { Flavor, NodeTask } from '../../ports/flavor.js';
import type { ApiResult } from '../api-types.js';
import { buildFlavorContext, checkFlavorHealth, toFlavorMember } from '../health/ask-flavor.js';
import { markClusterLostIfAllTerminated } from '../health/ended-cluster.js';
import { type HealthCheckStderrByNode, parseMemberDataReports } from '../health/node-notes.js';
import { remainingRestoreSecondsByNode } from '../health/restore-notes.js';
import { runtimeForGroup } from '../instance-plugins/runtime-for.js';
import { loadRevision } from '../load-revision.js';
import { nodeCommandOutcome } from '../node-outcome.js';
import { pickNodeForTask } from '../pass/drain/run-task.js';
import { publishEvents } from '../publish-events.js';
import type { LambdaInvocation, Runtime } from '../runtime.js';
import { requestReconcilePass } from '../wake-group.js';
import { groupsSharingClusterData } from './partners.js';
import {
  allowNewEmptyCluster,
  type NodeCommandState,
  readResumedCommand,
  recoveryInProgressError,
  recreateCluster,
  refuseConcurrentRecovery,
} from './refound.js';
import { requireWatchedGroup } from './require-group.js';
import { unresponsiveMemberIds, whyClusterUnrecoverable } from './survivors.js';

const POLL_MS = 500;
/** Time reserved at the end of an invocation to report the result. */
const TAIL_MS = 5_000;

/** A watched group with its existing members and its flavor. */
export interface LoadedCluster {
  readonly runtime: Runtime;
  readonly group: GroupRecord;
  readonly revision: Revision;
  readonly flavor: Flavor;
  readonly records: readonly InstanceRecord[];
}

export const loadCluster = async (runtime: Runtime, id: string): Promise<LoadedCluster> => {
  const group = await requireWatchedGroup(runtime, id);
  const revision = await loadRevision(runtime, group);
  const flavor = runtime.flavors.find(revision.spec.flavor.plugin);
  if (flavor === undefined) throw new RefusedError(`no flavor "${revision.spec.flavor.plugin}"`);
  const records = (await runtime.store.instances(group.id)).filter(({ goneAt }) => goneAt === undefined);
  return { runtime: runtimeForGroup(runtime, revision.spec), group, revision, flavor, records };
};

/** A cluster-wide operation of the flavor. @throws {RefusedError} when the flavor does not support it. */
export const requireClusterOperation = <What extends 'recover' | 'rotate'>(
  { group, flavor, revision }: LoadedCluster,
  what: What,
): NonNullable<Flavor[What]> => {
  const found = flavor[what];
  if (found !== undefined) return found;
  const why = what === 'recover' && whyClusterUnrecoverable(flavor, revision);
  throw new RefusedError(
    why || `group "${group.id}" has no tokens to rotate: its flavor is "${flavor.name}"`,
  );
};

/**
 * Returns the record of the member with this instance ID.
 * @throws {RefusedError} when the instance is not a running member.
 */
export const requireRunningMember = ({ group, records }: LoadedCluster, instance: string): InstanceRecord => {
  const running = records.filter(({ state }) => state === 'running');
  const survivor = running.find(({ id }) => id === instance);
  if (survivor !== undefined) return survivor;
  const known = running.map(({ id }) => id).join(', ') || 'none';
  throw new RefusedError(`"${instance}" is not a running member of group "${group.id}"; running: ${known}`);
};

/**
 * Runs `Flavor.Recover` in the `reconcile` function: creates a new cluster from one survivor. It refuses if a fresh check finds a
 * quorum or is inconclusive. It needs no lease, because passes remove no member while a quorum is lost.
 */
export const runClusterRecovery = async (
  given: Runtime,
  { ID, Instance }: { readonly ID: string; readonly Instance: string },
  invocation: LambdaInvocation,
): Promise<ApiResult<'Flavor.Recover'>> => {
  const since = given.clock.now();
  const cluster = await loadCluster(given, ID);
  const { runtime, revision, flavor, records } = cluster;
  const survivor = toFlavorMember(revision)(requireRunningMember(cluster, Instance));
  await refuseConcurrentRecovery(runtime, cluster.group, survivor.id);
  const check = await checkQuorum(cluster);
  const { view, answered } = check;
  refuseIfRestoring(ID, check.notes);
  if (view?.kind === 'lost' && view.allEnded) {
    await refuseIfPartitionPossible(cluster, answered);
    const [partner] = await groupsSharingClusterData(cluster);
    if (partner !== undefined)
      throw new RefusedError(
        `members of group "${partner.id}" have the data of this cluster: recover that group, or destroy it first`,
      );
    const Reason = `a new, empty cluster is founded by the first member that asks, since ${view.reason}`;
    await allowNewEmptyCluster(cluster);
    await publishClusterEventAndReconcile(cluster, 'cluster.recovered', Reason, survivor.id);
    return { ID, Instance, Reason, AllEnded: true };
  }
  const recover = requireClusterOperation(cluster, 'recover');
  const loss = await requireLostQuorum(cluster, survivor.id, check);
  const { properties } = revision.spec.flavor;
  const { current } = cluster.group.status;
  const data = parseMemberDataReports(check.notes);
  const task = recover.call(
    flavor,
    properties,
    { ...buildFlavorContext(runtime, revision), current, loss: view },
    survivor,
    records.map((record) => ({
      ...toFlavorMember(revision)(record),
      ...(['voter', 'learner'].includes(data.get(record.id)?.role ?? 'none') && { hasData: true as const }),
    })),
  );
  const silent = unresponsiveMemberIds(records, answered).map(
    (id) => `${id} runs but cannot be reached, and may have newer data`,
  );
  const { volumes = [] } = cluster.group;
  const stale =
    data.get(survivor.id)?.role === 'stale' ? [staleDataLossText(volumes, survivor.logicalId)] : [];
  const notes = [...stale, ...silent, ...(revision.volumes ? [SECOND_COPY_NOTE] : [])];
  const does = [`${singleMemberClusterText(Instance)}, since ${loss}`, ...notes].join('; ');
  const { done, command, warnings } = await recreateCluster(
    cluster,
    { kind: 'recovery', instance: survivor.id, does, since },
    () =>
      runClusterTask(cluster, task, survivor.id, invocation, async () => {
        await requireLostQuorum(cluster, survivor.id, await checkQuorum(cluster));
      }),
  );
  await requestClusterGroupReconcile(cluster);
  if (done) return { ID, Instance, Reason: [does, ...warnings].join('; ') };
  const unfinished = `${singleMemberClusterText(Instance)}, which has not finished, since ${loss}`;
  return {
    ID,
    Instance,
    Reason: [unfinished, COMMAND_MAY_EXPIRE_NOTE, ...notes].join('; '),
    Resume: command,
  };
};

const singleMemberClusterText = (instance: string): string => `a new cluster of "${instance}" alone`;

/** Answers `Flavor.Recover` with `Resume`: reads the progress of a recovery that is already running. */
export const readRecoveryProgress = async (
  cluster: LoadedCluster,
  instance: string,
  Resume: string,
): Promise<ApiResult<'Flavor.Recover'>> => {
  const { id } = requireRunningMember(cluster, instance);
  const outcome = await readResumedCommand(cluster, id, Resume);
  const about = { ID: cluster.group.id, Instance: id };
  if (outcome === undefined)
    return { ...about, Reason: `${singleMemberClusterText(id)}, which has not finished`, Resume };
  return outcome.failure === undefined
    ? { ...about, Reason: [singleMemberClusterText(id), ...outcome.warnings].join('; ') }
    : { ...about, Reason: outcome.failure, Failed: true };
};

const SECOND_COPY_NOTE =
  'other members that set their data aside need room for a second copy on their volumes';
const COMMAND_MAY_EXPIRE_NOTE =
  'if the command has not reached the node yet, it may expire and change nothing';

const refuseIfRestoring = (group: string, notes: HealthCheckStderrByNode | undefined): void => {
  const [busy] = [...remainingRestoreSecondsByNode(notes)].find(([, seconds]) => seconds > 0) ?? [];
  if (busy !== undefined) throw recoveryInProgressError(group, busy);
};

const checkQuorum = async ({ runtime, group, revision, flavor, records }: LoadedCluster) => {
  const { cluster, answered, notes } = await checkFlavorHealth(
    runtime,
    flavor,
    revision,
    records.map(toFlavorMember(revision)),
    group.status.current,
  );
  return {
    view: await markClusterLostIfAllTerminated(runtime, revision, records, { cluster, notes }, group),
    answered,
    notes,
  };
};

/**
 * Checks that the quorum is lost and that the survivor can found a cluster.
 * @returns why the quorum is lost.
 * @throws {RefusedError} when it may not be lost, or the survivor's data is unfit.
 */
const requireLostQuorum = async (
  cluster: LoadedCluster,
  survivor: InstanceId,
  { view, answered, notes }: Awaited<ReturnType<typeof checkQuorum>>,
): Promise<string> => {
  if (view?.kind !== 'lost') {
    const why = view === undefined || view.kind === 'read' ? 'its members can decide' : view.reason;
    throw new RefusedError(`the quorum of group "${cluster.group.id}" is not known to be lost: ${why}`);
  }
  await refuseIfPartitionPossible(cluster, answered);
  await refuseIfPartnerMayDecide(cluster);
  const unfit = whyUnfitAsSurvivor(survivor, parseMemberDataReports(notes), view.leaderless);
  if (unfit !== undefined) throw new RefusedError(unfit);
  return view.reason;
};

/**
 * Refuses a recovery while a member that did not respond may have a quorum on the other side of a network partition. Such a member
 * counts as dead only if Systems Manager cannot reach it at all.
 * @throws {RefusedError} when such a member is reachable.
 */
const refuseIfPartitionPossible = async (
  { runtime, group, records }: LoadedCluster,
  answered: ReadonlySet<InstanceId>,
): Promise<void> => {
  const online = await runtime.shell.online(unresponsiveMemberIds(records, answered));
  if (online.size === 0) return;
  throw new RefusedError(
    `${[...online].join(', ')} of group "${group.id}" did not answer and may decide without the survivor: try again, or stop it first`,
  );
};

/**
 * Refuses a recovery while another group of the cluster may have the quorum. The recovery replaces that group's members too, and
 * they may be the majority.
 * @throws {RefusedError}
 */
const refuseIfPartnerMayDecide = async (cluster: LoadedCluster): Promise<void> => {
  for (const { id, watch } of await groupsSharingClusterData(cluster)) {
    if (watch !== 'watched') continue;
    const partner = await loadCluster(cluster.runtime, id);
    const { view, answered, notes } = await checkQuorum(partner);
    refuseIfRestoring(id, notes);
    if (view?.kind === 'read')
      throw new RefusedError(
        `the members of group "${id}" have the quorum of this cluster: restore the network between the groups`,
      );
    await refuseIfPartitionPossible(partner, answered);
  }
};

/** Runs `Flavor.RotateTokens` in the `reconcile` function: a node creates new join tokens. */
export const runTokenRotation = async (
  runtime: Runtime,
  { ID }: { readonly ID: string },
  invocation: LambdaInvocation,
): Promise<{ ID: string }> => {
  const cluster = await loadCluster(runtime, ID);
  const rotate = requireClusterOperation(cluster, 'rotate');
  const { revision, flavor } = cluster;
  const task = rotate.call(flavor, revision.spec.flavor.properties, buildFlavorContext(runtime, revision));
  if (!(await runClusterTask(cluster, task, undefined, invocation)).done)
    throw new UnansweredError('its node has not finished');
  await publishClusterEventAndReconcile(
    cluster,
    'cluster.tokens-rotated',
    'requested by a user; nothing can join with the old ones',
  );
  return { ID };
};

/**
 * Runs a task and waits for it to finish, as long as this invocation has time. A command that was lost or late is sent again.
 * @param requireStillWanted runs before each repetition, and throws a `RefusedError` to prevent it.
 * @throws {RefusedError} when no node can run it: nothing was done. @throws {UnansweredError} when it failed, or may have run.
 */
export const runClusterTask = async (
  cluster: LoadedCluster,
  task: NodeTask,
  about: InstanceId | undefined,
  { deadline }: LambdaInvocation,
  requireStillWanted?: () => Promise<void>,
): Promise<NodeCommandState> => {
  const { shell, clock } = cluster.runtime;
  const hasTime = () => clock.now() + POLL_MS < deadline - TAIL_MS;
  const send = async (isRepeat: boolean) => {
    if (isRepeat) await requireStillWanted?.();
    const node = await pickNodeForTask(cluster, task, about);
    const channel = instancePluginOf(cluster.revision.spec) ?? 'Systems Manager';
    if (node === undefined) throw new RefusedError(`${channel} reaches no node that could do it`);
    return { node, command: await shell.start([node], task.command) };
  };
  /** The error text of a command whose result was lost. Once it is set, a later refusal no longer proves that nothing was done. */
  let lost: string | undefined;
  const refuse = (error: unknown): never => {
    if (lost === undefined || !(error instanceof RefusedError)) throw error;
    throw new UnansweredError(`${lost}; on a second attempt, ${error.message}`);
  };
  for (let isRepeat = false; ; isRepeat = true) {
    const { node, command } = await send(isRepeat).catch(refuse);
    let answer = await shell.read(command, node);
    while (answer.kind === 'running') {
      if (!hasTime()) return { done: false, command, warnings: [] };
      await clock.sleep(POLL_MS);
      answer = await shell.read(command, node);
    }
    if (answer.kind === 'failed') {
      if (answer.undelivered) lost = `on ${node}, ${answer.reason}`;
      if ((answer.undelivered || answer.unstarted === 'late') && hasTime()) continue;
      if (answer.unstarted && !answer.mayHaveRun) refuse(new RefusedError(`on ${node}, ${answer.reason}`));
    }
    const { failure, warnings } = nodeCommandOutcome(answer, node);
    if (failure !== undefined)
      throw new UnansweredError(
        lost === undefined || answer.kind === 'failed' ? failure : `${lost}; on a second attempt, ${failure}`,
      );
    return { done: true, command, warnings };
  }
};

export const publishClusterEventAndReconcile = async (
  cluster: LoadedCluster,
  name: EventName,
  reason: string,
  instance?: InstanceId,
): Promise<void> => {
  const { runtime, group } = cluster;
  const about = instance === undefined ? {} : { instance };
  const event = groupEvent(runtime.clock.now(), name, group.id, reason, about);
  await publishEvents(runtime, [event]);
  await requestClusterGroupReconcile(cluster);
};

export const requestClusterGroupReconcile = async ({ runtime, group }: LoadedCluster): Promise<void> => {
  await runtime.store.wake(group.id);
  await requestReconcilePass(runtime, group.id);
};
