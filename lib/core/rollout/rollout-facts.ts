import type { GroupRecord } from '../group/group-record.js';
import type { ClassifiedMember } from '../member/classify.js';
import { isEarlyStandIn } from '../member/stand-in.js';
import { countsTowardsGroupSize, hasDoneJob } from '../member/standing.js';
import { type LaunchOrder, launchesOutdatedInstances } from '../order.js';
import { isRolloutRunning, type Rollout } from '../rollout.js';
import { type Allocation, declaredSize, type GroupSpec } from '../spec/group-spec.js';

/** A rollout's progress, counted from the members and the pending launches and terminations. */
export interface RolloutFacts {
  /** The number of outdated members that count towards the group's size. */
  readonly outdated: number;
  /** The number of outdated instances that are being terminated, or whose launch is requested. */
  readonly outdatedUnderWay: number;
  /** The number of up-to-date members and requested launches, healthy or not. */
  readonly fresh: number;
  /** The number of up-to-date members that are healthy and have passed the rollout's checks. */
  readonly proved: number;
}

export const rolloutFacts = (
  members: readonly ClassifiedMember[],
  { orders, configHash }: Pick<GroupRecord, 'orders' | 'configHash'>,
): RolloutFacts => {
  const staying = members.filter(countsTowardsGroupSize);
  const launches = orders.filter((order): order is LaunchOrder => order.kind === 'launch');
  const ordered = (isOld: boolean): number =>
    launches
      .filter((order) => launchesOutdatedInstances(order, configHash) === isOld)
      .reduce((sum, order) => sum + order.count, 0);
  const current = staying.filter((entry) => !entry.outdated);
  const outdated = staying.length - current.length;
  const leaving = members.filter((entry) => entry.bucket === 'leaving' && entry.outdated).length;
  return {
    outdated,
    outdatedUnderWay: leaving + ordered(true),
    fresh: staying.length - outdated + ordered(false),
    proved:
      current.filter(({ bucket }) => bucket === 'healthy').length +
      provedByJobs(members) -
      countFailuresCoveredByStandIns(current),
  };
};

/**
 * Counts the up-to-date members that are unhealthy while a healthy extra instance covers for them. A rollout treats them as
 * unavailable. Otherwise a revision whose instances fail late would spread, or succeed, before the first failure counts.
 */
export const countFailuresCoveredByStandIns = (members: readonly ClassifiedMember[]): number => {
  const serving = members.filter(
    ({ bucket, member }) => isEarlyStandIn(member) && bucket === 'healthy',
  ).length;
  if (serving === 0) return 0;
  const failed = members.filter(({ bucket, outdated }) => bucket === 'unhealthy' && !outdated);
  return Math.min(serving, failed.length);
};

/**
 * Counts the booting job runners that count as verified. Runners with short jobs terminate before health checks can verify them, so
 * each one that has finished its job vouches for one that is booting.
 */
const provedByJobs = (members: readonly ClassifiedMember[]): number => {
  const done = members.filter((entry) => hasDoneJob(entry) && !entry.outdated).length;
  if (done === 0) return 0;
  return Math.min(done, members.filter(({ bucket, outdated }) => bucket === 'booting' && !outdated).length);
};

/**
 * The allocation in effect now. It is the declared one, but a group grows last: during a roll it is capped at the previous allocation,
 * though never below the current members. A held rollout does not delay growth, since it may never end.
 */
export const effectiveAllocation = (
  spec: GroupSpec,
  group: Pick<GroupRecord, 'basis' | 'orders' | 'volumes'>,
  rollout: Rollout | undefined,
  members: readonly ClassifiedMember[],
): Allocation => {
  const { allocation } = spec;
  const basis = beforeGrowth(spec, group, rollout);
  if (basis === undefined) return allocation;
  const launches = group.orders.filter((order): order is LaunchOrder => order.kind === 'launch');
  const staying = members.filter(countsTowardsGroupSize);
  if (allocation.kind === 'size') {
    const ordered = launches.reduce((sum, order) => sum + order.count, 0);
    // Cap the count at the rollout's total, so that temporary extra instances do not count as growth.
    const there = Math.min(staying.length + ordered, rollout?.total ?? 0);
    return { kind: 'size', size: Math.min(allocation.size, Math.max(declaredSize(basis), there)) };
  }
  const had = basis.kind === 'logicalIds' ? basis.logicalIds : [];
  const occupiedIds = new Set([
    ...had,
    ...staying.map((entry) => entry.member.logicalId),
    ...launches.map((order) => order.slot),
    // Include pets with up-to-date data, because the cluster may still list them and then lets no other member leave until they are
    // back.
    ...(group.volumes ?? []).filter(({ current }) => current).map(({ slot }) => slot),
  ]);
  const remainingIds = allocation.logicalIds.filter((id) => occupiedIds.has(id));
  // An ID that replaces another is a swap, not growth.
  const exchanged = Math.max(0, had.length - remainingIds.length);
  const added = new Set(allocation.logicalIds.filter((id) => !occupiedIds.has(id)).slice(0, exchanged));
  return {
    kind: 'logicalIds',
    logicalIds: allocation.logicalIds.filter((id) => occupiedIds.has(id) || added.has(id)),
  };
};

/** The previous allocation, while a rollout still delays the group's growth. */
const beforeGrowth = (
  { allocation, scaling }: Pick<GroupSpec, 'allocation' | 'scaling'>,
  { basis }: Pick<GroupRecord, 'basis'>,
  rollout: Rollout | undefined,
): Allocation | undefined => {
  const replaces =
    isRolloutRunning(rollout) && !rollout.opportunistic && basis !== undefined && declaredSize(basis) > 0;
  const growsLater = replaces && rollout.phase !== 'growing' && rollout.phase !== 'bake';
  // With `Scaling`, growth is never delayed, because a size that follows a schedule or the load is needed at once.
  return growsLater && scaling === undefined && basis?.kind === allocation.kind ? basis : undefined;
};

/**
 * Returns the allocation by which a cluster counts its majority when a member leaves. Members that a rollout adds at its end do not
 * count yet.
 */
export const allocationForMajority = (
  spec: Pick<GroupSpec, 'allocation' | 'scaling'>,
  group: Pick<GroupRecord, 'basis' | 'rollout'>,
): Allocation => {
  const basis = beforeGrowth(spec, group, group.rollout);
  return basis !== undefined && declaredSize(basis) < declaredSize(spec.allocation) ? basis : spec.allocation;
};
