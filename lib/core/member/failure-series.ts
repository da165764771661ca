/**
 * Detects flapping: repeated failures of a member that are each too short to trigger a repair
 * (docs/internals/protocol/health.md#flapping).
 */

import type { Instant } from '../base/ids.js';
import { type ClockOrInstant, hasReached } from '../base/plan-clock.js';
import type { FailureSeries, InstanceRecord } from './instance.js';

/**
 * The longest gap between two failures that count as one series. It exceeds the time for which extra (spare) instances are kept, so
 * that an overload which returns when they are terminated continues the same series.
 */
export const FAILURE_SERIES_GAP_MINUTES = 20;
const MIN_FLAPPING_FAILURES = 3;
const MIN_FLAPPING_DOWN_MS = 600_000;

const seriesEndsAt = ({ lastAt }: FailureSeries): Instant => lastAt + FAILURE_SERIES_GAP_MINUTES * 60_000;

/**
 * Returns when the member's current failure began; `undefined` if it is not failing, was never healthy, is in standby, or its
 * failure is excused.
 */
const failedAt = (member: InstanceRecord): Instant | undefined => {
  if (!member.everHealthy || member.excused || member.standby) return undefined;
  return member.health === 'unhealthy' ? member.healthSince : member.sickSince;
};

/**
 * Returns the member's series of failures with the current one added. Time with unknown health is not counted as downtime, and the
 * failure count rises only when the member recovers.
 */
export const seriesWithCurrentFailure = (
  member: InstanceRecord,
  recovers: boolean,
  now: Instant,
): FailureSeries | undefined => {
  const { failures, health, healthSince } = member;
  const since = failedAt(member);
  if (since === undefined) return failures;
  const series = failures && since < seriesEndsAt(failures) ? failures : { since, count: 0, downMs: 0 };
  const until = health === 'unhealthy' ? now : healthSince;
  return {
    since: series.since,
    count: series.count + Number(recovers),
    downMs: series.downMs + Math.max(0, until - since),
    lastAt: now,
  };
};

/** Whether the member's series of failures is long enough to report, and has not ended. */
export const isFlapping = (member: InstanceRecord, timeoutMs: number, now: ClockOrInstant): boolean => {
  const { failures } = member;
  return (
    failures !== undefined &&
    failures.count >= MIN_FLAPPING_FAILURES &&
    failures.downMs > Math.max(MIN_FLAPPING_DOWN_MS, timeoutMs) &&
    !hasReached(failedAt(member) ?? now, seriesEndsAt(failures))
  );
};
