import { freezeInForce } from '../../../core/group/freeze.js';
import { buildFlavorContext } from '../../health/ask-flavor.js';
import { hasTimeBeforeDeadline, type PassState } from '../pass-state.js';
import { MAX_CLUSTER_TASK_WAIT_MS, runClusterTaskReturningError } from './tidy-cluster.js';

/**
 * Runs the flavor's task that records each new member's instance ID in the cluster. After a failure, the next periodic sweep
 * triggers another attempt.
 */
export const recordInstanceIdsInCluster = async (state: PassState): Promise<void> => {
  const { runtime, revision, group, cluster } = state;
  if (cluster?.kind !== 'read' || !cluster.hasUnbound || group.watch !== 'watched') return;
  if (
    freezeInForce(group, runtime.clock.now()) !== undefined ||
    !hasTimeBeforeDeadline(state, 2 * MAX_CLUSTER_TASK_WAIT_MS)
  )
    return;
  const { plugin, properties } = revision.spec.flavor;
  const task = runtime.flavors.find(plugin)?.bind?.(properties, buildFlavorContext(runtime, revision));
  const why = task && (await runClusterTaskReturningError(state, task));
  if (why !== undefined) runtime.log.warn('new members stay unbound for now', { group: group.id, why });
};
