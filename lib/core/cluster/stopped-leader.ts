import { type InstanceRecord, isStoppingOrStopped, wasEverHealthy } from '../member/instance.js';
import type { ClusterView } from './cluster.js';

/**
 * The view of a cluster with a leader when members with data exist, but none of them runs. Without a view they would be repaired like
 * instances that hold nothing. `undefined` in any other case.
 */
export const clusterViewWithoutServers = (
  view: ClusterView | undefined,
  present: readonly InstanceRecord[],
): ClusterView | undefined => {
  if (view !== undefined && (view.kind !== 'unreadable' || view.hasMembers)) return undefined;
  const members = present.filter(wasEverHealthy);
  if (members.length === 0) return undefined;
  if (!members.every(({ state }) => isStoppingOrStopped(state)))
    return view ?? { kind: 'unreadable', reason: 'no member with data is running yet' };
  return { kind: 'lost', reason: 'every member with data is stopped', leaderless: true };
};
