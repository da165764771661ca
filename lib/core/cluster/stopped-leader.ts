import { type InstanceRecord, isStoppingOrStopped, wasEverHealthy } from '../member/instance.js';
import type { ClusterView } from './cluster.js';

/**
 * Returns a substitute cluster view for a leader-based cluster whose members have data, but run no server; `undefined` in any other
 * case. Without a view, repair would treat these members like instances that hold no data.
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
