import type { Instant } from '../../core/base/ids.js';
import type { GroupSummary } from '../../ports/group-store.js';
import type { WakeRequest } from '../../ports/outbox.js';
import type { Runtime } from '../runtime.js';

const MINUTE_MS = 60_000;
const CHECK_MINUTES = 60;
const RECHECK_MINUTES = 5;

/**
 * Returns the requests for the launch checks that are due this minute: each group is checked once an hour, or every five minutes
 * after a refusal. Each of the two kinds may use a third of the dry-run rate, so the intervals grow in a large fleet.
 */
export const dueLaunchChecks = (
  { dryRunIntervalMs, observes }: Pick<Runtime, 'dryRunIntervalMs' | 'observes'>,
  groups: readonly GroupSummary[],
  now: Instant,
): readonly WakeRequest[] => {
  if (dryRunIntervalMs === undefined || observes) return [];
  const perMinute = MINUTE_MS / dryRunIntervalMs / 3;
  const minute = Math.floor(now / MINUTE_MS);
  const due = (some: readonly GroupSummary[], minutes: number) => {
    const period = Math.max(minutes, Math.ceil(some.length / perMinute));
    return some
      .map(({ id }) => id)
      .sort()
      .filter((_, index) => Math.floor((index * period) / some.length) === minute % period);
  };
  const all = groups.filter(
    ({ watch, status }) => watch === 'watched' && status.instancePlugin === undefined,
  );
  const refused = all.filter(({ status }) => status.rechecksLaunch);
  return [...new Set([...due(all, CHECK_MINUTES), ...due(refused, RECHECK_MINUTES)])].map((group) => ({
    group,
    checksLaunch: true,
  }));
};
