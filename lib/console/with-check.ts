import type { GroupView, InstanceView } from '../app/api-types.js';
import type { ClusterHealthCheck } from './cluster-check.js';

/**
 * Returns the group's description updated with a lost quorum, if the console's own health check has found the loss before the
 * control plane has recorded it. The whole page is drawn from the result.
 */
export const applyQuorumLossFromHealthCheck = (
  view: GroupView,
  check: ClusterHealthCheck | undefined,
): GroupView => {
  const { State, Counts } = view;
  const hasServed = view.Steady !== undefined || Counts.Healthy > 0;
  if (check?.Cluster?.Quorum !== 'lost' || State.NoQuorum || State.NoLeader || !hasServed) return view;
  const Instances = view.Instances.map((instance): InstanceView => {
    const found = check.Instances.find(({ ID }) => ID === instance.ID);
    if (instance.Status !== 'healthy' || found === undefined || found.Health === 'healthy') return instance;
    const Health = found.Health === 'unhealthy' ? 'unhealthy' : 'unknown';
    return { ...instance, Health, Status: Health, Reason: found.Reason };
  });
  const added = (status: string) =>
    Instances.filter((it, index) => it !== view.Instances[index] && it.Status === status).length;
  return {
    ...view,
    Converged: false,
    Instances,
    Counts: {
      ...Counts,
      Healthy: Counts.Healthy - added('unhealthy') - added('unknown'),
      Unhealthy: Counts.Unhealthy + added('unhealthy'),
      Unknown: Counts.Unknown + added('unknown'),
    },
    State: {
      ...State,
      ...(State.Name === 'converged' && { Name: 'checking health', Condition: 'progressing' }),
      ...(check.Cluster.ByLeader ? { NoLeader: true } : { NoQuorum: true }),
    },
  };
};
