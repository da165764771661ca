import { memberRunsOnInstance } from '../../../core/cluster/cluster.js';
import type { DrainOrder } from '../../../core/order.js';
import type { PassState } from '../pass-state.js';

/**
 * Whether the member being drained is the leader of a cluster with `Quorum: leader`. Without a member list, the member's last
 * health check decides.
 */
export const isDrainOfLeader = (
  { revision, cluster, records }: PassState,
  { instance }: DrainOrder,
): boolean => {
  const member = records.find(({ id }) => id === instance);
  if (revision.quorum?.leader === undefined || member === undefined) return false;
  return cluster?.kind === 'read'
    ? cluster.members.some((listed) => listed.leader && memberRunsOnInstance(member, listed))
    : member.leader === true;
};
