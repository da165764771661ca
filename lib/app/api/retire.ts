import { RefusedError, UnansweredError } from '../../core/base/errors.js';
import { declaredSize } from '../../core/spec/group-spec.js';
import { quotedValue } from '../../core/text/schema-issues.js';
import type { NodeTask } from '../../ports/flavor.js';
import type { ApiParams, ApiResult } from '../api-types.js';
import { requireGroupPlanCurrent } from '../commit/require-planned.js';
import { buildFlavorContext } from '../health/ask-flavor.js';
import { clusterAddressesToJoin } from '../health/ended-cluster.js';
import type { LambdaInvocation, Runtime } from '../runtime.js';
import {
  type LoadedCluster,
  loadCluster,
  publishClusterEventAndReconcile,
  runClusterTask,
} from './recover.js';
import { requireGroupIdConfirmation } from './require-group.js';

/**
 * Validates a request to remove one of the servers that the flavor property `Join` lists, to fail early, and passes it to the
 * Lambda function `reconcile`. The members check the quorum right before the removal.
 */
export const requestMemberRetirement = async (
  runtime: Runtime,
  { BasedOn, ...params }: ApiParams<'Flavor.Retire'>,
): Promise<ApiResult<'Flavor.Retire'>> => {
  const { ID, Address } = params;
  requireGroupIdConfirmation(params, 'a member leaves its cluster');
  const cluster = await loadCluster(runtime, ID);
  requireGroupPlanCurrent(BasedOn, cluster.group);
  taskOf(cluster, Address);
  return (await runtime.functions.call('reconcile', { retire: params })) as ApiResult<'Flavor.Retire'>;
};

/** Runs `Flavor.Retire` in the `reconcile` function: a node removes the member from the cluster. */
export const runMemberRetirement = async (
  runtime: Runtime,
  { ID, Address }: ApiParams<'Flavor.Retire'>,
  invocation: LambdaInvocation,
): Promise<ApiResult<'Flavor.Retire'>> => {
  const cluster = await loadCluster(runtime, ID);
  if (!(await runClusterTask(cluster, taskOf(cluster, Address), undefined, invocation)).done)
    throw new UnansweredError(`${Address} has not left yet: try again`);
  await publishClusterEventAndReconcile(
    cluster,
    'cluster.retired',
    `${Address} has left the cluster, requested by a user`,
  );
  return { ID, Address };
};

const taskOf = ({ runtime, group, revision, flavor, records }: LoadedCluster, address: string): NodeTask => {
  const { spec } = revision;
  const old = clusterAddressesToJoin(runtime, spec);
  if (!old.includes(address))
    throw new RefusedError(
      `${quotedValue(address)} is not in Join of group "${group.id}", which names ${old.join(', ') || 'nobody'}`,
    );
  const healthy = records.filter(({ health, state }) => health === 'healthy' && state === 'running').length;
  const declared = declaredSize(spec.allocation);
  if (healthy < declared || group.orders.length > 0)
    throw new RefusedError(
      `group "${group.id}" has not converged, ${healthy} of ${declared} are healthy: try again after "holdfast group wait ${group.id}"`,
    );
  const task = flavor.retire?.(spec.flavor.properties, buildFlavorContext(runtime, revision), address);
  if (task !== undefined) return task;
  throw new RefusedError(`a member of this cluster leaves when its server is stopped: do that on ${address}`);
};
