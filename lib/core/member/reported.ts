import type { Actor } from '../access/actor.js';
import type { InstanceId, Instant } from '../base/ids.js';
import type { HealthReport, InstanceRecord } from './instance.js';
import { applyMemberEvent } from './transition.js';

/** A user's report that a member is unhealthy. It overrides the flavor until it is withdrawn. */
export interface UnhealthyReport {
  readonly instance: InstanceId;
  /** The user's text, of at most `MAX_REPORT_REASON_LENGTH` characters. */
  readonly reason: string;
  readonly at: Instant;
  readonly by?: Actor;
  /** The member is replaced without waiting for the grace. */
  readonly skipsGrace?: true;
}

/** The maximum characters of a reason. It is repeated in orders, events and status, and the group's item holds 400 KB. */
export const MAX_REPORT_REASON_LENGTH = 200;

/** The maximum number of reports in a group's item. */
export const MAX_UNHEALTHY_REPORTS = 100;

const asHealth = ({ by, reason }: UnhealthyReport): Pick<HealthReport, 'health' | 'reason'> => ({
  health: 'unhealthy',
  reason: `reported${by === undefined ? '' : ` by ${by.name}`}: ${reason}`,
});

/**
 * Returns the health report changed to `unhealthy` with the given reason, for a member that another source has found unhealthy. The
 * flags about a missing answer to its own check are removed.
 */
export const overrideAsUnhealthy = (report: HealthReport, reason: string): HealthReport => {
  const { unanswered, unreached, unasked, running, initializing, ...answer } = report;
  return { ...answer, health: 'unhealthy', reason };
};

/** Overrides the flavor's health reports with users' reports. */
export const overrideHealthWithUserReports = (
  reports: ReadonlyMap<InstanceId, HealthReport>,
  reported: readonly UnhealthyReport[] = [],
): ReadonlyMap<InstanceId, HealthReport> => {
  if (reported.length === 0) return reports;
  const merged = new Map(reports);
  for (const report of reported) {
    const before = reports.get(report.instance);
    if (before === undefined) continue;
    merged.set(report.instance, overrideAsUnhealthy(before, asHealth(report).reason));
  }
  return merged;
};

/**
 * Applies users' reports to the records without a health check. After a report is withdrawn, the member's health is unknown until the
 * next check.
 */
export const applyUnhealthyReports = (
  records: readonly InstanceRecord[],
  reported: readonly UnhealthyReport[] = [],
  now: Instant,
): { readonly records: readonly InstanceRecord[]; readonly changed: readonly InstanceRecord[] } => {
  if (reported.length === 0 && !records.some((record) => record.reported)) return { records, changed: [] };
  const byId = new Map(reported.map((report) => [report.instance, report]));
  const changed: InstanceRecord[] = [];
  const next = records.map((record) => {
    const report = byId.get(record.id);
    if (report === undefined && record.reported === undefined) return record;
    const marked = applyMemberEvent(
      record,
      report ? { ...report, kind: 'reported' } : { kind: 'report-withdrawn' },
      now,
    );
    const answer = report && { ...asHealth(report), leader: record.leader };
    const after = answer ? applyMemberEvent(marked, { kind: 'health-answer', report: answer }, now) : marked;
    if (marked !== record || after.health !== record.health) changed.push(after);
    return after;
  });
  return { records: next, changed };
};
