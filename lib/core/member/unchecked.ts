import type { InstanceId, Instant } from '../base/ids.js';
import type { HealthReport, InstanceRecord } from './instance.js';
import { UNKNOWN_GRACE_MS } from './standing.js';

/** The members whose record still has an earlier result, because their check was throttled or is still running; with the reason. */
export type UncheckedMembers = ReadonlyMap<InstanceId, string>;

/** The members that are recorded as healthy, but have failed a check of this pass, less often than `UnhealthyThreshold`. */
export interface FailuresBelowThreshold {
  /** Those that failed the pass's last check, with the reason. */
  readonly last: ReadonlyMap<InstanceId, string>;
  /** Those that failed the check before it. */
  readonly before: ReadonlySet<InstanceId>;
}

/** Returns the failures below the threshold after a check. `earlier` has those after the same pass's previous check. */
export const nextFailuresBelowThreshold = (
  earlier: FailuresBelowThreshold | undefined,
  reports: ReadonlyMap<InstanceId, HealthReport>,
): FailuresBelowThreshold => ({
  last: new Map(
    [...reports].flatMap(([id, { health, belowThreshold, reason }]) =>
      health === 'healthy' && belowThreshold ? [[id, reason]] : [],
    ),
  ),
  before: new Set(earlier?.last.keys()),
});

/**
 * Returns the members that keep their previous health result, because their check is still running or was throttled. A throttled
 * check neither changes a known health nor ends a long time without answers. For any other member it is recorded, so that the end
 * of the grace period does not count as a failed launch.
 */
export const findUncheckedMembers = (
  records: readonly InstanceRecord[],
  reports: ReadonlyMap<InstanceId, HealthReport>,
  now: Instant,
): UncheckedMembers =>
  new Map(
    records.flatMap(({ id, health, healthSince, everHealthy, unreached }) => {
      const report = reports.get(id);
      const isKept = health === 'unknown' ? unreached && now >= healthSince + UNKNOWN_GRACE_MS : everHealthy;
      return report?.running || (report?.unasked === 'throttled' && isKept) ? [[id, report.reason]] : [];
    }),
  );
