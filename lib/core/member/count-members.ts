import type { LedgerOrder } from '../order.js';
import type { Allocation } from '../spec/group-spec.js';
import type { ClassifiedMember } from './classify.js';
import { type MemberCounts, ZERO_MEMBER_COUNTS } from './member-counts.js';
import { memberStatus } from './member-status.js';
import { countsTowardsGroupSize, isStoppedOrStandby } from './standing.js';

/** Counts a group's members. The planner and every view use this function, so that they cannot disagree. */
export const countMembers = (
  members: readonly ClassifiedMember[],
  orders: readonly LedgerOrder[],
  allocation: Allocation,
): MemberCounts => {
  const counts = { ...ZERO_MEMBER_COUNTS };
  const places = allocation.kind === 'size' ? undefined : new Set<string | undefined>(allocation.logicalIds);
  for (const entry of members) {
    const status = memberStatus(entry);
    if (status === 'warm' || status === 'terminating') continue;
    counts[status] += 1;
    if (!isStoppedOrStandby(entry)) counts.instances += 1;
    const isPlaced = countsTowardsGroupSize(entry) && (places?.has(entry.member.logicalId) ?? true);
    if (isPlaced && !entry.outdated && !entry.adoptedAsIs) counts.upToDate += 1;
  }
  for (const order of orders) {
    if (order.kind !== 'launch' || order.warm) continue;
    // Subtract the instances that already have a member record, because a launch order stays open until after those records are
    // written.
    const launched = members.filter(({ member }) => member.token === order.id).length;
    counts.launching += Math.max(0, order.count - launched);
  }
  return counts;
};
