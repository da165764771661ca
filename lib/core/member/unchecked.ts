import type { InstanceId, Instant } from '../base/ids.js';
import type { HealthReport, InstanceRecord } from './instance.js';
import { UNKNOWN_GRACE_MS } from './standing.js';

/** The members whose record still has an earlier result, because their check was throttled or is still running; with the reason. */
export type UncheckedMembers = ReadonlyMap<InstanceId, string>;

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
