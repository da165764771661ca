import { describe, expect, it } from 'vitest';
import { groupId } from '../../../lib/core/base/ids.js';
import type { SweepCheckLog } from '../../../lib/core/group/check-log.js';
import { type HealthReadAttempt, hasStaleHealth, nextCheckLog } from '../../../lib/core/group/health-age.js';

const MINUTE = 60_000;
const FAILED = { unread: { why: 'denied' } };

/** The logs of minutes 1 to 30, for a group that was last read at minute 0. */
const logs = (
  intervalMinutes: number,
  attempt: (minute: number) => HealthReadAttempt | undefined,
): SweepCheckLog[] => {
  let log: SweepCheckLog = { groups: [] };
  return Array.from({ length: 30 }, (_, index) => {
    const group = { id: groupId('web'), attempts: { nodes: attempt(index + 1) } };
    log = nextCheckLog(log, [group], intervalMinutes * MINUTE, (index + 1) * MINUTE);
    return log;
  });
};
const staleFrom = (all: SweepCheckLog[]): number =>
  all.findIndex(({ groups }) => groups.some(hasStaleHealth)) + 1;

describe('nextCheckLog', () => {
  it.each([
    [1, 10],
    [3, 10],
    [5, 15],
  ])('with an interval of %i minutes, calls health stale after %i', (interval, minutes) => {
    expect(staleFrom(logs(interval, (minute) => (minute % interval === 0 ? FAILED : undefined)))).toBe(
      minutes,
    );
  });

  it('is empty again after one read', () => {
    expect(logs(1, (minute) => (minute < 30 ? FAILED : {})).at(-1)).toEqual({ groups: [] });
  });

  it('counts the age of a late result from the time at which it was due', () => {
    expect(staleFrom(logs(1, (minute) => (minute === 8 ? { dueAt: MINUTE } : FAILED)))).toBe(11);
  });
});
