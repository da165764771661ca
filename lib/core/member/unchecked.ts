import type { InstanceId, Instant } from '../base/ids.js';
import type { HealthReport, InstanceRecord } from './instance.js';
import { UNKNOWN_GRACE_MS } from './standing.js';

/** The members whose record still has an earlier result, because their check was throttled or is still running; with the reason. */
export type UncheckedMembers = ReadonlyMap<InstanceId, string>;

/**
 * Returns the members whose last result stays on record, because their check is still running or was throttled. A throttled check
 * changes no verdict, and ends no silence. It is recorded only for a member without either, so that the end of its grace is not a
 * failed launch.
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
