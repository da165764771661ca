/**
 * Which launch candidates the holds of a group count against. A candidate is a pool of a revision. It is *closed* until its holds
 * expire. A candidate that has failed stays *suspect* after that, and is used only when no other one is open.
 */

import type { Instant } from '../../base/ids.js';
import { type ClockOrInstant, hasReached } from '../../base/plan-clock.js';
import type { LaunchFailure, LaunchHold } from '../../group/launch-hold.js';
import {
  hashOfLaunchSettings,
  imageForPool,
  instanceTypeForPool,
  marketForPool,
} from '../../revision/candidate.js';
import type { LaunchPool, Revision } from '../../spec/group-spec.js';
import { exceedsSameQuota } from './quota-class.js';

/**
 * How long a launch failure is remembered. It exceeds the longest back-off plus a boot, so that a failure is still known when the
 * next one happens.
 */
const SUSPECT_MS = 3_600_000;

/** How long a refusal that may be transient is retried. Terraform's AWS provider waits as long for IAM to propagate. */
export const TRANSIENT_REFUSAL_MS = 120_000;
export const TRANSIENT_RETRY_MS = 10_000;

export type FailureHold = LaunchHold & { readonly failure: LaunchFailure };

const forgottenAt = ({ failure, until }: LaunchHold): Instant =>
  failure === undefined ? until : failure.at + SUSPECT_MS;

export const holdCoversPool = (hold: LaunchHold, revision: Revision, pool: LaunchPool): boolean => {
  const { failure, quota, market, subnet, instanceType, image, configHash } = hold;
  if (failure !== undefined)
    return (
      (market ?? pool.market) === pool.market &&
      (subnet ?? pool.subnet) === pool.subnet &&
      (instanceType ?? pool.instanceType) === pool.instanceType &&
      (image === undefined || image === imageForPool(revision, pool)) &&
      failure.of === hashOfLaunchSettings(revision)
    );
  if (configHash !== undefined && configHash !== revision.spec.configHash) return false;
  if (!quota) return market === pool.market && subnet === pool.subnet && instanceType === pool.instanceType;
  return (
    market === marketForPool(revision, pool) &&
    (instanceType === undefined || exceedsSameQuota(instanceTypeForPool(revision, pool) ?? '', instanceType))
  );
};

/**
 * Whether a launch hold is still in force. One for an evacuated zone always is, because it is derived anew in each plan and the
 * evacuation has its own timer.
 */
export const isHoldActive = ({ evacuated, until }: LaunchHold, now: ClockOrInstant): boolean =>
  evacuated === true || !hasReached(now, until);

/** Returns the launch holds that currently apply to any of these pools, the longest-lasting first. */
export const activeHoldsOfPools = (
  pools: readonly LaunchPool[],
  holds: readonly LaunchHold[],
  now: ClockOrInstant,
  revision: Revision,
): readonly LaunchHold[] =>
  holds
    .filter((hold) => pools.some((pool) => holdCoversPool(hold, revision, pool)) && isHoldActive(hold, now))
    .sort((a, b) => b.until - a.until || (a.reason < b.reason ? -1 : 1));

/** Returns the launch pools that no active hold covers, and that may therefore be tried now. */
export const poolsNotExcluded = (
  pools: readonly LaunchPool[],
  holds: readonly LaunchHold[],
  now: ClockOrInstant,
  revision: Revision,
): readonly LaunchPool[] =>
  pools.filter(
    (pool) => !holds.some((hold) => holdCoversPool(hold, revision, pool) && isHoldActive(hold, now)),
  );

/** The failures of a revision that are still remembered. */
export const rememberedLaunchFailures = (
  holds: readonly LaunchHold[],
  now: ClockOrInstant,
  revision: Revision,
): readonly FailureHold[] =>
  holds.filter(
    (hold): hold is FailureHold =>
      hold.failure !== undefined &&
      hold.failure.of === hashOfLaunchSettings(revision) &&
      !hasReached(now, forgottenAt(hold)),
  );

/** Returns the number of recorded launch failures that apply to this pool and revision. */
export const poolFailureCount = (
  failures: readonly FailureHold[],
  revision: Revision,
  pool: LaunchPool,
): number =>
  failures.reduce((sum, hold) => sum + (holdCoversPool(hold, revision, pool) ? hold.failure.count : 0), 0);

/** Returns the launch pools that are not excluded and have the fewest recorded failures, in their order of preference. */
export const poolsWithFewestFailures = (
  pools: readonly LaunchPool[],
  holds: readonly LaunchHold[],
  now: ClockOrInstant,
  revision: Revision,
): readonly LaunchPool[] => {
  const open = poolsNotExcluded(pools, holds, now, revision);
  const failures = rememberedLaunchFailures(holds, now, revision);
  if (failures.length === 0) return open;
  const counts = open.map((pool) => poolFailureCount(failures, revision, pool));
  const fewest = Math.min(...counts);
  return open.filter((_, index) => counts[index] === fewest);
};

/** The refusal of a revision that is being retried because it may be transient. */
export const findTransientLaunchRefusal = (
  holds: readonly LaunchHold[],
  now: ClockOrInstant,
  revision: Revision,
): FailureHold | undefined =>
  holds.find(
    (hold): hold is FailureHold =>
      hold.failure?.stage === 'launch' &&
      hold.failure.count === 0 &&
      hold.failure.of === hashOfLaunchSettings(revision) &&
      !hasReached(now, refusalRetriedUntil(hold.failure)),
  );

export const refusalRetriedUntil = ({ at }: LaunchFailure): Instant =>
  at + TRANSIENT_REFUSAL_MS + 2 * TRANSIENT_RETRY_MS;

/**
 * The maximum number of launch failures that a group's item stores. A revision with that many refusals counts as refused in every
 * pool.
 */
const MAX_REFUSALS = 100;

/** Whether the provider has refused each of these candidates. */
export const areAllPoolsRefused = (
  pools: readonly LaunchPool[],
  holds: readonly LaunchHold[],
  now: ClockOrInstant,
  revision: Revision,
): boolean => {
  const refusals = rememberedLaunchFailures(holds, now, revision).filter(
    ({ failure }) => failure.stage === 'launch',
  );
  return (
    refusals.length >= MAX_REFUSALS ||
    (pools.length > 0 && pools.every((pool) => poolFailureCount(refusals, revision, pool) > 0))
  );
};

export const haveSameHoldScope = (a: LaunchHold, b: LaunchHold): boolean =>
  a.subnet === b.subnet &&
  a.instanceType === b.instanceType &&
  a.market === b.market &&
  a.image === b.image &&
  a.configHash === b.configHash &&
  a.quota === b.quota &&
  a.failure?.of === b.failure?.of &&
  a.failure?.stage === b.failure?.stage;

const isTypeShortage = ({ instanceType, quota, failure }: LaunchHold): boolean =>
  instanceType !== undefined && !quota && failure === undefined;

/**
 * Returns the launch holds with new ones added, and with superseded and expired ones dropped. In a group with several instance
 * types, a new capacity error also extends the other types' holds in its market. Otherwise a slow search through many types would
 * restart at the first, and never reach the last.
 */
export const addLaunchHolds = (
  before: readonly LaunchHold[],
  added: readonly LaunchHold[],
  now: ClockOrInstant,
): readonly LaunchHold[] => {
  const extended = (hold: LaunchHold): LaunchHold => {
    const later = added.find((it) => isTypeShortage(it) && it.market === hold.market);
    return later !== undefined && isTypeShortage(hold) ? { ...hold, until: later.until } : hold;
  };
  const remainingHolds = before.filter(
    (hold) => !hasReached(now, forgottenAt(hold)) && !added.some((it) => haveSameHoldScope(it, hold)),
  );
  return [...remainingHolds.map(extended), ...added];
};

/**
 * Forgets a revision's failures at one stage when their cause has probably ended: a candidate that had failed works, or an instance
 * boots after boots had failed in several subnets. Otherwise the first zone that recovers would get every new instance.
 */
export const holdsAfterSuccess = (
  holds: readonly LaunchHold[],
  revision: Revision,
  pool: LaunchPool,
  stage: LaunchFailure['stage'],
  launchedAt: Instant,
): readonly LaunchHold[] => {
  const earlier = holds.filter(
    ({ failure }) =>
      failure?.stage === stage && failure.at < launchedAt && failure.of === hashOfLaunchSettings(revision),
  );
  const wasWidespread = stage === 'boot' && earlier.filter(({ subnet }) => subnet !== undefined).length > 1;
  return wasWidespread || earlier.some((hold) => holdCoversPool(hold, revision, pool))
    ? holds.filter((hold) => !earlier.includes(hold))
    : holds;
};
