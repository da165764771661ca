import type { GroupId, Instant } from '../base/ids.js';
import {
  type ByHealthSource,
  type GroupCheckState,
  HEALTH_SOURCES,
  type HealthReadFailure,
  type HealthReadLag,
  type NodeCheckState,
  type SweepCheckLog,
} from './check-log.js';

/** One sweep's attempt to read one source for one group. */
export interface HealthReadAttempt {
  readonly unread?: HealthReadFailure | undefined;
  /** Set if the result was read late: when it should have been read. */
  readonly dueAt?: Instant | undefined;
}

/**
 * A watched group with running members. A health source that was not due has no attempt, and a source that the group does not use
 * has an empty one.
 */
export interface CheckedGroup {
  readonly id: GroupId;
  readonly check?: NodeCheckState | undefined;
  readonly unlisted?: true | undefined;
  readonly attempts: ByHealthSource<HealthReadAttempt>;
}

const STALE_MS = 10 * 60_000;
const STALE_INTERVALS = 3;

/**
 * Returns the health check log to store after a sweep. The log is empty if no group runs checks on its nodes and all health sources
 * were read.
 */
export const nextCheckLog = (
  before: SweepCheckLog,
  checked: readonly CheckedGroup[],
  intervalMs: number,
  now: Instant,
): SweepCheckLog => {
  const staleMs = Math.max(STALE_MS, STALE_INTERVALS * intervalMs);
  const earlier = new Map(before.groups.map(({ id, lags }) => [id, lags]));
  const groups = checked.flatMap(({ id, check, attempts, unlisted }): GroupCheckState[] => {
    const lags = bySource((source): HealthReadLag | undefined => {
      const lag = lagAfter(earlier.get(id)?.[source], attempts[source], now - intervalMs);
      return lag && { ...lag, unlisted, stale: now - lag.since >= staleMs || undefined };
    });
    return lags || check ? [{ id, check, lags }] : [];
  });
  const slowed = bySource((source) => {
    if (!groups.some(({ lags }) => lags?.[source]?.throttled)) return undefined;
    const longest = checked.reduce(
      (most, { id, attempts }) =>
        Math.max(most, throttledGap(earlier.get(id)?.[source], attempts[source], now)),
      0,
    );
    const everyMs = Math.round(longest / intervalMs) * intervalMs;
    const known = before.slowed?.[source];
    if (known !== undefined && known.everyMs > everyMs && now - known.at < staleMs) return known;
    return everyMs > intervalMs ? { everyMs, at: now } : undefined;
  });
  return { groups, ...(slowed && { slowed }) };
};

const lagAfter = (
  before: HealthReadLag | undefined,
  attempt: HealthReadAttempt | undefined,
  lastDueAt: Instant,
): HealthReadLag | undefined => {
  if (attempt === undefined) return before;
  if (attempt.unread !== undefined) return { ...attempt.unread, since: before?.since ?? lastDueAt };
  return attempt.dueAt === undefined ? undefined : { why: 'no sweep ran', ...before, since: attempt.dueAt };
};

/** The time between this result and the one before, if throttling came between them. */
const throttledGap = (
  before: HealthReadLag | undefined,
  attempt: HealthReadAttempt | undefined,
  now: Instant,
): number =>
  before?.throttled && attempt !== undefined && attempt.unread === undefined
    ? (attempt.dueAt ?? now) - before.since
    : 0;

const bySource = <Value>(
  value: (source: keyof ByHealthSource<Value>) => Value | undefined,
): ByHealthSource<Value> | undefined => {
  const entries = HEALTH_SOURCES.map((source) => [source, value(source)]).filter(
    ([, it]) => it !== undefined,
  );
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
};

export const hasStaleHealth = ({ lags }: GroupCheckState): boolean =>
  HEALTH_SOURCES.some((source) => lags?.[source]?.stale);
