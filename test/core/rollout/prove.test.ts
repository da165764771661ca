import { describe, expect, it } from 'vitest';
import type { HealthReport, RolloutHealthChecks } from '../../../lib/core/member/instance.js';
import {
  hasEnoughHealthyChecks,
  markVerifiedMembersHealthy,
  nextRolloutHealthChecks,
} from '../../../lib/core/rollout/prove.js';
import {
  booting,
  type Change,
  MINUTE,
  NOON,
  rolloutOf,
  SECOND,
  specOf,
  terminated,
} from '../../support/planner/planner-samples.js';

const well: HealthReport = { health: 'healthy', reason: 'checks pass' };
const ill: HealthReport = { health: 'unhealthy', reason: 'impaired' };
const unsure: HealthReport = { health: 'unknown', reason: 'initializing' };

/** The checks after these reports, given by the second at which they came. */
const checksOf = (
  ...reports: readonly (readonly [number, HealthReport])[]
): RolloutHealthChecks | undefined =>
  reports.reduce<RolloutHealthChecks | undefined>(
    (before, [seconds, report]) => nextRolloutHealthChecks(before, report, NOON + seconds * SECOND),
    undefined,
  );

const { updating } = specOf();
const roll = rolloutOf();
const fresh = (change: Change = {}) => booting('i-1', MINUTE, { proving: roll.id, ...change });
const checked = (...reports: readonly (readonly [number, HealthReport])[]): Change => {
  const checks = checksOf(...reports);
  return checks === undefined ? {} : { checks };
};

describe('nextRolloutHealthChecks', () => {
  it('counts healthy checks in a row, at least ten seconds apart', () => {
    expect(checksOf([0, well])).toMatchObject({ healthy: 1, at: NOON, healthySince: NOON });
    expect(checksOf([0, well], [10, well], [20, well])?.healthy).toBe(3);
    const first = checksOf([0, well]);
    expect(nextRolloutHealthChecks(first, well, NOON + 9 * SECOND)).toBe(first);
  });

  it('starts counting again after a check that is not healthy, however soon it comes', () => {
    const again = checksOf([0, well], [1, unsure], [2, well]);
    expect(again).toMatchObject({ healthy: 1, healthySince: NOON + 2 * SECOND, notHealthyAt: NOON + SECOND });
    expect(checksOf([0, well], [10, ill])).toMatchObject({
      healthy: 0,
      health: 'unhealthy',
      reason: 'impaired',
    });
  });
});

describe('nextRolloutHealthChecks without an answer', () => {
  const silent: HealthReport = { health: 'unknown', reason: 'could not ask', unanswered: true };

  it('does not reset the count of consecutive healthy checks', () => {
    const first = checksOf([0, well]);
    expect(nextRolloutHealthChecks(first, silent, NOON + 10 * SECOND)).toBe(first);
  });

  it('does not count as a failed check', () => {
    expect(checksOf([0, silent])).toEqual({
      at: NOON,
      health: 'unknown',
      reason: 'could not ask',
      healthy: 0,
    });
    expect(checksOf([0, ill], [5, silent])?.notHealthyAt).toBe(NOON);
  });
});

describe('hasEnoughHealthyChecks', () => {
  it('requires one healthy check unless the spec requires more', () => {
    expect(hasEnoughHealthyChecks(checksOf([0, unsure]) as RolloutHealthChecks, {})).toBe(false);
    expect(hasEnoughHealthyChecks(checksOf([0, well]) as RolloutHealthChecks, {})).toBe(true);
  });

  it('requires Count checks in a row, and Duration between the first and the last', () => {
    const two = checksOf([0, well], [10, well]) as RolloutHealthChecks;
    const three = checksOf([0, well], [10, well], [30, well]) as RolloutHealthChecks;
    expect([hasEnoughHealthyChecks(two, { count: 3 }), hasEnoughHealthyChecks(three, { count: 3 })]).toEqual([
      false,
      true,
    ]);
    expect([
      hasEnoughHealthyChecks(two, { durationSeconds: 30 }),
      hasEnoughHealthyChecks(three, { durationSeconds: 30 }),
    ]).toEqual([false, true]);
    expect(hasEnoughHealthyChecks(three, { count: 4, durationSeconds: 30 })).toBe(false);
  });
});

describe('markVerifiedMembersHealthy', () => {
  const prove = (records: Parameters<typeof markVerifiedMembersHealthy>[0], how = {}, rollout = roll) =>
    markVerifiedMembersHealthy(records, rollout, { ...updating, ...how }, NOON + MINUTE);

  it('marks members as healthy when their checks have verified them, and reports how long they took', () => {
    const { records, changed, times, boot } = prove([fresh(checked([0, unsure], [20, well]))]);
    expect(changed).toEqual(records);
    expect(records[0]).toMatchObject({
      health: 'healthy',
      everHealthy: true,
      healthSince: NOON + 20 * SECOND,
      healthReason: 'checks pass',
    });
    expect(records[0]).not.toHaveProperty('proving');
    expect(records[0]).not.toHaveProperty('checks');
    expect([...times]).toEqual([['i-1', 80 * SECOND]]);
    expect(boot).toEqual({ atLeast: MINUTE, atMost: 80 * SECOND });
  });

  it('leaves unverified members as they are, and keeps the reason of the last check', () => {
    const { records, changed } = prove([fresh(checked([0, unsure]))]);
    expect(changed).toEqual([]);
    expect(records[0]).toMatchObject({ proving: roll.id, everHealthy: false, healthReason: 'initializing' });
    expect(prove([fresh()]).records).toEqual([fresh({ unanswered: true })]);
  });

  it('skips members of another rollout, and members that are gone', () => {
    const other = rolloutOf({ id: 'other' as never });
    expect(prove([fresh(checked([0, well]))], {}, other).changed).toEqual([]);
    const gone = terminated('i-1', SECOND, { proving: roll.id, ...checked([0, well]) });
    expect(prove([gone]).changed).toEqual([]);
  });

  it('verifies a member that was healthy during a hold for as long as its checks would have taken', () => {
    const served = fresh({ everHealthy: true, health: 'healthy', healthSince: NOON + 40 * SECOND });
    expect(prove([served]).changed).toEqual(prove([served]).records);
    expect(prove([served]).records[0]).not.toHaveProperty('proving');
    expect(prove([served], { count: 3 }).changed).toHaveLength(1);
    expect(prove([served], { count: 4 }).changed).toEqual([]);
    expect(prove([served], { durationSeconds: 21 }).changed).toEqual([]);
  });

  it('keeps the lower bound from an earlier boot while it agrees with the new one', () => {
    const known = rolloutOf({ boot: { atLeast: 50 * SECOND, atMost: 90 * SECOND } });
    expect(prove([fresh(checked([5, well]))], {}, known).boot).toEqual({
      atLeast: 50 * SECOND,
      atMost: 65 * SECOND,
    });
    const quick = booting('i-1', 10 * SECOND, { proving: roll.id, ...checked([5, well]) });
    expect(prove([quick], {}, known).boot).toEqual({ atLeast: 0, atMost: 15 * SECOND });
  });
});
