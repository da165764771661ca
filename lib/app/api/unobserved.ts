import type { Instant } from '../../core/base/ids.js';
import { SWEEP_PERIOD_SECONDS } from '../../core/deployment.js';
import type { GroupStatus } from '../../core/group/group-status.js';
import type { SweepFailure } from '../../core/group/sweep-failure.js';
import type { Runtime } from '../runtime.js';

/**
 * The age at which the stored state of the fleet counts as stale. It is two periods of the sweep that lists all instances, because
 * a single sweep may fail or be late.
 */
const MAX_AGE_MS = 2 * SWEEP_PERIOD_SECONDS * 1000;

/** When a sweep last observed the fleet, if that is too long ago; `undefined` while the records are fresh. */
export const fleetUnobservedSince = async ({
  store,
  clock,
}: Pick<Runtime, 'store' | 'clock'>): Promise<Instant | undefined> => {
  const seenAt = await store.seenAt();
  return seenAt !== undefined && clock.now() - seenAt > MAX_AGE_MS ? seenAt : undefined;
};

/**
 * Returns the EC2 error that currently keeps the periodic sweep from listing the instances. Call it only while
 * `fleetUnobservedSince` reports that the stored state is stale.
 */
export const currentSweepFailure = async ({
  store,
  clock,
}: Pick<Runtime, 'store' | 'clock'>): Promise<SweepFailure | undefined> => {
  const failure = await store.sweepFailure();
  return failure !== undefined && clock.now() - failure.at <= MAX_AGE_MS ? failure : undefined;
};

/**
 * Since when a group has not been observed, if that is too long. A failure of EC2's status checks alone counts only for the groups
 * that have no other health check on their nodes.
 */
export const groupUnobservedSince = (
  { unobserved, asksNodes, instancePlugin }: GroupStatus,
  fleetSince: Instant | undefined,
  failure: SweepFailure | undefined,
  now: Instant,
): Instant | undefined => {
  if (unobserved !== undefined && now - unobserved.since > MAX_AGE_MS) return unobserved.since;
  if (failure === undefined) return fleetSince;
  const isSpared = instancePlugin !== undefined || (failure.onlyStatusChecks && asksNodes !== undefined);
  return isSpared ? undefined : fleetSince;
};
