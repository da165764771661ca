import { RefusedError, UnansweredError } from '../../core/base/errors.js';
import { declaredSize } from '../../core/spec/group-spec.js';
import { quoted } from '../../core/text/schema-issues.js';
import type { NodeTask } from '../../ports/flavor.js';
import type { Params, Result } from '../api-types.js';
import { requirePlannedGroup } from '../commit/require-planned.js';
import { flavorContext } from '../health/ask-flavor.js';
import { oldMembers } from '../health/ended-cluster.js';
import type { Invocation, Runtime } from '../runtime.js';
import { type Cluster, clusterOf, publishAndWake, run } from './recover.js';
import { requireIdRepeated } from './require-group.js';

/** Validates the request here, to fail early. The members check the quorum, right before the removal. */
export const retire = async (
  runtime: Runtime,
  { BasedOn, ...params }: Params<'Flavor.Retire'>,
): Promise<Result<'Flavor.Retire'>> => {
  const { ID, Address } = params;
  requireIdRepeated(params, 'a member leaves its cluster');
  const cluster = await clusterOf(runtime, ID);
  requirePlannedGroup(BasedOn, cluster.group);
  taskOf(cluster, Address);
  return (await runtime.functions.call('reconcile', { retire: params })) as Result<'Flavor.Retire'>;
};

/** Reconcile's side of `Flavor.Retire`. */
export const retireNow = async (
  runtime: Runtime,
  { ID, Address }: Params<'Flavor.Retire'>,
  invocation: Invocation,
): Promise<Result<'Flavor.Retire'>> => {
  const cluster = await clusterOf(runtime, ID);
  if (!(await run(cluster, taskOf(cluster, Address), undefined, invocation)).done)
    throw new UnansweredError(`${Address} has not left yet: try again`);
  await publishAndWake(cluster, 'cluster.retired', `${Address} has left the cluster, requested by a user`);
  return { ID, Address };
};

const taskOf = ({ runtime, group, revision, flavor, records }: Cluster, address: string): NodeTask => {
  const { spec } = revision;
  const old = oldMembers(runtime, spec);
  if (!old.includes(address))
    throw new RefusedError(
      `${quoted(address)} is not in Join of group "${group.id}", which names ${old.join(', ') || 'nobody'}`,
    );
  const healthy = records.filter(({ health, state }) => health === 'healthy' && state === 'running').length;
  const declared = declaredSize(spec.allocation);
  if (healthy < declared || group.orders.length > 0)
    throw new RefusedError(
      `group "${group.id}" has not converged, ${healthy} of ${declared} are healthy: try again after "holdfast group wait ${group.id}"`,
    );
  const task = flavor.retire?.(spec.flavor.properties, flavorContext(runtime, revision), address);
  if (task !== undefined) return task;
  throw new RefusedError(`a member of this cluster leaves when its server is stopped: do that on ${address}`);
};
