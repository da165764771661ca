import type { Instant } from '../base/ids.js';
import type { HealthReport, UnstartedChecks } from './instance.js';

/**
 * Adds the SSM agent's error to the report of a member whose health check could not start. If the flavor treats that error as a
 * failed check, the consecutive failures are counted here, since the script that normally counts them did not run.
 */
export const addAgentErrorToHealthReport = (
  { failsAfter, ...report }: HealthReport,
  error: string,
  before: UnstartedChecks | undefined,
  now: Instant,
): HealthReport => {
  const reason = `${report.reason}; ${error}`;
  // An agent error that does not count as a failed check leaves the count unchanged, because on a full disk the agent only
  // sometimes names the cause.
  if (failsAfter === undefined) return { ...report, reason, unstarted: before ?? { failures: 0 } };
  const { failures = 0, countedAt = Number.NEGATIVE_INFINITY } = before ?? {};
  const counts = failures < failsAfter.threshold && now - countedAt >= failsAfter.intervalSeconds * 1000;
  const unstarted = counts ? { failures: failures + 1, countedAt: now } : { failures, countedAt };
  return unstarted.failures < failsAfter.threshold
    ? { ...report, reason, unstarted }
    : { health: 'unhealthy', reason, unstarted };
};
