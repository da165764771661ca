import { RefusedError } from '../../core/base/errors.js';
import type { InstanceId } from '../../core/base/ids.js';
import type { InstanceRecord } from '../../core/member/instance.js';
import { requireEc2 } from '../../core/spec/ec2-only.js';
import type { NodeTask } from '../../ports/flavor.js';
import type { ApiParams, ApiResult } from '../api-types.js';
import { requireGroupPlanCurrent } from '../commit/require-planned.js';
import { buildFlavorContext } from '../health/ask-flavor.js';
import type { LambdaInvocation, Runtime } from '../runtime.js';
import { overrideBreakerForRepairs } from './lifecycle.js';
import { groupsSharingClusterData } from './partners.js';
import {
  type LoadedCluster,
  loadCluster,
  requestClusterGroupReconcile,
  requireRunningMember,
  runClusterTask,
} from './recover.js';
import {
  type NodeCommandState,
  readResumedCommand,
  recoveryInProgressError,
  recreateCluster,
} from './refound.js';
import { requireGroupIdConfirmation } from './require-group.js';

/**
 * Validates a restore request, to fail early, and passes it to `reconcile`. The members check that the cluster is empty, right
 * before the restore.
 */
export const requestClusterRestore = async (
  runtime: Runtime,
  { BasedOn, ...params }: ApiParams<'Flavor.Restore'>,
): Promise<ApiResult<'Flavor.Restore'>> => {
  const { ID, From } = params;
  requireGroupIdConfirmation(params, 'its cluster is recreated');
  const cluster = await loadCluster(runtime, ID);
  taskOf(cluster, From);
  if (params.Resume !== undefined) return readRestore(cluster, From, params.Resume);
  requireGroupPlanCurrent(BasedOn, cluster.group);
  await refuseIfAnotherRestores(cluster, await memberFor(cluster));
  const result = (await runtime.functions.call('reconcile', {
    restore: params,
  })) as ApiResult<'Flavor.Restore'>;
  // The other members are not in the restored cluster, and must be replaced.
  await overrideBreakerForRepairs(runtime, ID, 'the restore');
  return result;
};

/**
 * Refuses a restore while another member runs one, because each member would register a new cluster, and the later would replace
 * the earlier. A second restore on the same member is allowed, and waits for the first.
 */
const refuseIfAnotherRestores = async (cluster: LoadedCluster, member: InstanceRecord): Promise<void> => {
  for (const { id, watch, status } of [cluster.group, ...(await groupsSharingClusterData(cluster))]) {
    const { instance, until = 0 } = status.cluster?.restoring ?? {};
    if (watch === 'watched' && instance && instance !== member.id && cluster.runtime.clock.now() < until)
      throw recoveryInProgressError(id, instance);
  }
};

/** Answers `Flavor.Restore` with `Resume`: reads the progress of a restore that is already running. */
const readRestore = async (
  cluster: LoadedCluster,
  from: string,
  resume: string,
): Promise<ApiResult<'Flavor.Restore'>> => {
  const [instance = '', command = ''] = resume.split('/');
  const { id } = requireRunningMember(cluster, instance);
  const outcome = await readResumedCommand(cluster, id, command);
  if (outcome === undefined) return resultOf(cluster, id, from, { done: false, command, warnings: [] });
  const { failure, warnings } = outcome;
  return failure === undefined
    ? resultOf(cluster, id, from, { done: true, command, warnings })
    : { ID: cluster.group.id, Instance: id, Reason: failure, Failed: true };
};

const restoredText = (instance: InstanceId, from: string): string =>
  `"${instance}" has restored what ${from} holds`;

const resultOf = (
  { group }: LoadedCluster,
  instance: InstanceId,
  from: string,
  { done, command, warnings }: NodeCommandState,
): ApiResult<'Flavor.Restore'> => ({
  ID: group.id,
  Instance: instance,
  Reason: done ? restoredText(instance, from) : `"${instance}" has begun to restore what ${from} holds`,
  ...(done ? {} : { Resume: `${instance}/${command}` }),
  ...(warnings.length === 0 ? {} : { Warnings: warnings }),
});

/** Runs `Flavor.Restore` in the `reconcile` function: one member restores the backup. */
export const runClusterRestore = async (
  runtime: Runtime,
  { ID, From }: Pick<ApiParams<'Flavor.Restore'>, 'ID' | 'From'>,
  invocation: LambdaInvocation,
): Promise<ApiResult<'Flavor.Restore'>> => {
  const since = runtime.clock.now();
  const cluster = await loadCluster(runtime, ID);
  const task = taskOf(cluster, From);
  const { id } = await memberFor(cluster);
  const request = { kind: 'restore', instance: id, does: restoredText(id, From), since } as const;
  const ran = await recreateCluster(cluster, request, () => runClusterTask(cluster, task, id, invocation));
  await requestClusterGroupReconcile(cluster);
  return resultOf(cluster, id, From, ran);
};

const taskOf = ({ runtime, group, revision, flavor }: LoadedCluster, from: string): NodeTask => {
  requireEc2(revision.spec, 'flavor restore');
  const task = flavor.restore?.(revision.spec.flavor.properties, buildFlavorContext(runtime, revision), from);
  if (task !== undefined) return task;
  if (flavor.archive?.(revision.spec.flavor.properties) !== undefined)
    throw new RefusedError(
      `group "${group.id}" is restored by founding a new cluster: commit a group with "Restore": {"From": "${from}", "Time": "…"} in its Flavor.Properties (docs/tasks/postgres-restore.md#restore-to-a-point-in-time)`,
    );
  throw new RefusedError(`group "${group.id}" has no backups to restore: its flavor is "${flavor.name}"`);
};

/** Picks a member that Systems Manager reaches: healthy ones first, then by ID, so that a retry picks the same one. */
const memberFor = async ({ runtime, group, records }: LoadedCluster): Promise<InstanceRecord> => {
  if (group.orders.length > 0)
    throw new RefusedError(
      `instances of group "${group.id}" are being launched or terminated: try again after that`,
    );
  const rank = ({ health }: InstanceRecord) => Number(health !== 'healthy');
  const running = records.filter(({ state }) => state === 'running');
  const online = await runtime.shell.online(running.map(({ id }) => id));
  const [first] = running
    .filter(({ id }) => online.has(id))
    .sort((one, other) => rank(one) - rank(other) || (one.id < other.id ? -1 : 1));
  if (first === undefined)
    throw new RefusedError(`Systems Manager reaches no running member of group "${group.id}"`);
  return first;
};
