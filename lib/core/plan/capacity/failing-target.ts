import type { Instant } from '../../base/ids.js';
import { areEqualAtPath } from '../../base/json-path.js';
import { hasReached, nowWithoutTimer } from '../../base/plan-clock.js';
import type { GroupRecord } from '../../group/group-record.js';
import { DIVERGED_AFTER_MS } from '../../group/group-status.js';
import { type InstanceRecord, isLiveMember, isStoppingOrStopped, stopCause } from '../../member/instance.js';
import { isEarlyStandIn } from '../../member/stand-in.js';
import type { Plan } from '../../plan.js';
import {
  hashOfLaunchSettings,
  launchPoolsInAllMarkets,
  runInstancesInputOf,
} from '../../revision/candidate.js';
import { maxInstancesOfEarlierConfig } from '../../revision/fallback-limit.js';
import { isRolloutSuspended } from '../../rollout.js';
import type { Revision } from '../../spec/group-spec.js';
import { holdCoversPool, poolsNotExcluded } from './holds.js';
import { backoffOfRevision } from './launch-backoff.js';
import { poolsForPet } from './successors.js';

const CAPACITY_KEYS = [
  'InstanceType',
  'LaunchTemplate',
  'Placement',
  'CapacityReservationSpecification',
  'InstanceMarketOptions',
];

/**
 * Whether the group must launch from the release that a rollback withdrew, because the rollback's target cannot fill it. A capacity
 * shortage that affects both revisions is no such reason. Nor is an outage, until two extra instances (stand-ins) of the target
 * have failed.
 */
export const needsWithdrawnRelease = (
  group: GroupRecord,
  { declared, target, withdrawn }: Readonly<Record<'declared' | 'target' | 'withdrawn', Revision>>,
  records: readonly InstanceRecord[],
  { counts, undone }: Pick<Plan, 'counts' | 'undone'>,
  now: Instant,
): boolean => {
  const present = records.filter(isLiveMember);
  const membersOf = ({ spec }: Revision) => present.filter((it) => it.configHash === spec.configHash);
  const { allocation } = declared.spec;
  const empty =
    allocation.kind === 'size'
      ? []
      : allocation.logicalIds.filter((slot) => present.every((it) => it.logicalId !== slot));
  // A shortage is recorded for one config, but it affects every request for the same capacity.
  const sharesCapacity =
    target.pins.capabilities === undefined &&
    CAPACITY_KEYS.every((key) =>
      areEqualAtPath(runInstancesInputOf(target), runInstancesInputOf(withdrawn), [key]),
    );
  const holds = group.noRoom.map((hold) =>
    sharesCapacity && hold.configHash === target.spec.configHash ? { ...hold, configHash: undefined } : hold,
  );
  const canLaunch = (revision: Revision, closed = holds) =>
    [revision.pools, ...empty.map((slot) => poolsForPet(slot, revision, group.volumes ?? []))].every(
      (pools) => poolsNotExcluded(launchPoolsInAllMarkets(revision, pools), closed, now, revision).length > 0,
    );
  const isAtLimit = (revision: Revision) =>
    membersOf(revision).length >=
    (maxInstancesOfEarlierConfig(group, revision.spec.configHash) ?? Number.POSITIVE_INFINITY);
  // Members that a user stopped are left out, because, like lost members, they do not show that the withdrawn release is faulty.
  const left = membersOf(withdrawn).filter(
    (it) => it.everHealthy && !(isStoppingOrStopped(it.state) && stopCause(it) === 'user'),
  );
  const isDown = left.length > 0 && left.every((it) => it.health === 'unhealthy');
  if (isAtLimit(withdrawn) || !canLaunch(withdrawn)) return false;
  // This tests for a launch that waits, not for a missing member: extra instances beside failed members are needed while no member
  // is missing, and an open circuit breaker removes none.
  if (undone.some(({ work }) => work.kind === 'launch' && work.cause === 'missing')) {
    const atLaunch = holds.filter(({ failure }) => failure?.stage !== 'boot');
    // This comparison sets no timer. It matters only while launches of the target are excluded, and each retry of those triggers a
    // pass anyway.
    const mayWait =
      isDown && left.every((it) => !hasReached(nowWithoutTimer(now), it.healthSince + DIVERGED_AFTER_MS));
    if (haveStandInsFailed(group, target) || !(mayWait || canLaunch(target, atLaunch))) return true;
  }
  if (isDown) return false;
  const isBlocked = !canLaunch(target) || (isRolloutSuspended(group.rollout) && isAtLimit(target));
  if (isBlocked && counts.instances < counts.declared) return true;
  // One failure beside an instance that works may be chance.
  const works = membersOf(target).some((it) => it.health === 'healthy');
  return backoffOfRevision(group, target).failures > (works ? 1 : 0);
};

/**
 * Whether a rollback's target revision can be launched, but the release that the rollback withdrew cannot. For example, a user may
 * have deregistered that release's image.
 */
export const canLaunchOnlyRollbackTarget = (
  group: GroupRecord,
  { target, withdrawn }: Readonly<Record<'target' | 'withdrawn', Revision>>,
  now: Instant,
): boolean => {
  const canLaunch = (revision: Revision) =>
    poolsNotExcluded(launchPoolsInAllMarkets(revision), group.noRoom, now, revision).length > 0;
  return (!canLaunch(withdrawn) || haveStandInsFailed(group, withdrawn)) && canLaunch(target);
};

/**
 * Whether more than one stand-in (an extra instance beside a failed member) of this revision has failed. Only their back-off shows
 * that, since such failures exclude no launch pool. One failure is not enough, or a brief outage would undo the rollback.
 */
const haveStandInsFailed = ({ standInBackoff: backoff }: GroupRecord, revision: Revision): boolean =>
  backoff?.of === hashOfLaunchSettings(revision) && backoff.failures > 1;

/**
 * Whether the next launch should try the rollback's target revision again. That needs a full group with a healthy member of the
 * target, and a target that failed only at launch or in an outage from which that member has recovered; a retry after any other
 * timeout would delay every repair. A cluster never retries, so as not to risk another failed replacement.
 */
export const shouldRetryRollbackTarget: typeof needsWithdrawnRelease = (
  group,
  revisions,
  records,
  plan,
  now,
) => {
  const { declared, target } = revisions;
  const isFull = group.orders.length === 0 && plan.counts.healthy >= plan.counts.declared;
  const own = records.filter((it) => it.configHash === target.spec.configHash);
  const working = own.filter((it) => isLiveMember(it) && it.health === 'healthy');
  if (declared.quorum !== undefined || !isFull || working.length === 0) return false;
  const failed = own.filter((it) => it.failureCounted && !it.everHealthy);
  const wasShared = (it: InstanceRecord) =>
    isEarlyStandIn(it) && working.some(({ healthSince }) => healthSince > it.launchedAt);
  const mayBeOver =
    failed.length > 0
      ? failed.every((it) => (!isLiveMember(it) && !it.destroyedByUs) || wasShared(it))
      : group.noRoom.some(
          (hold) =>
            hold.failure?.stage !== 'boot' &&
            launchPoolsInAllMarkets(target).some((pool) => holdCoversPool(hold, target, pool)),
        );
  return mayBeOver && !needsWithdrawnRelease(group, revisions, records, plan, now);
};
