import type { Instant } from '../base/ids.js';
import type { HealthReport, UnstartedChecks } from './instance.js';

/**
 * Adds the agent's error to the report of a member whose health check could not start. If the flavor takes that error for a failed
 * check, it is counted here, because the node can no longer count.
 */
export const addAgentErrorToHealthReport = (
  { failsAfter, ...report }: HealthReport,
  error: string,
  before: UnstartedChecks | undefined,
  now: Instant,
): HealthReport => {
  const reason = `${report.reason}; ${error}`;
  // On a full disk the agent only sometimes says why it fails, so its other failures keep the count.
  if (failsAfter === undefined) return { ...report, reason, unstarted: before ?? { failures: 0 } };
  const { failures = 0, countedAt = Number.NEGATIVE_INFINITY } = before ?? {};
  const counts = failures < failsAfter.threshold && now - countedAt >= failsAfter.intervalSeconds * 1000;
  const unstarted = counts ? { failures: failures + 1, countedAt: now } : { failures, countedAt };
  return unstarted.failures < failsAfter.threshold
    ? { ...report, reason, unstarted }
    : { health: 'unhealthy', reason, unstarted };
};
