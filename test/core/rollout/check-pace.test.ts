import { describe, expect, it } from 'vitest';
import type { RolloutHealthChecks } from '../../../lib/core/member/instance.js';
import { expectedBootTime, secondsUntilNextCheck } from '../../../lib/core/rollout/check-pace.js';
import {
  hasEnoughHealthyChecks,
  markVerifiedMembersHealthy,
  nextRolloutHealthChecks,
} from '../../../lib/core/rollout/prove.js';
import type { DurationBounds } from '../../../lib/core/rollout.js';
import type { UpdatePolicy } from '../../../lib/core/spec/group-spec.js';
import {
  booting,
  type Change,
  HOUR,
  MINUTE,
  member,
  NOON,
  rolloutOf,
  SECOND,
  specOf,
} from '../../support/planner/planner-samples.js';

const spec = (change: Partial<UpdatePolicy> = {}): UpdatePolicy => specOf({ updating: change }).updating;

interface Watched {
  readonly checks: number;
  /** From its launch until it was proved, in milliseconds. */
  readonly took: number;
  readonly boot: DurationBounds | undefined;
}

/** Checks one instance that boots so long until it is proved. */
const watch = (bootMs: number, known: DurationBounds | undefined, updating = spec()): Watched => {
  let checks: RolloutHealthChecks | undefined;
  let now = NOON;
  for (let number = 1; number <= 200; number += 1) {
    const asked = checks === undefined ? {} : { checks };
    now += secondsUntilNextCheck([{ launchedAt: NOON, ...asked }], updating, known, now) * SECOND;
    const health = now - NOON >= bootMs ? 'healthy' : 'unknown';
    checks = nextRolloutHealthChecks(checks, { health, reason: '' }, now);
    if (!hasEnoughHealthyChecks(checks, updating)) continue;
    const record = { ...booting('i-1', 0), proving: rolloutOf().id, checks };
    const rollout = rolloutOf(known === undefined ? {} : { boot: known });
    return {
      checks: number,
      took: now - NOON,
      boot: markVerifiedMembersHealthy([record], rollout, updating, now).boot,
    };
  }
  throw new Error('it is never proved');
};

/** Rolls so many, one after the other, each booting as long. */
const rollOf = (many: number, bootMs: number): readonly Watched[] => {
  const watched: Watched[] = [];
  for (let index = 0; index < many; index += 1) watched.push(watch(bootMs, watched.at(-1)?.boot));
  return watched;
};

describe('secondsUntilNextCheck', () => {
  it.each([5, 20, 60, 90, 300])(
    'needs few checks and little time once it knows a boot time of %i s',
    (seconds) => {
      const [first, ...others] = rollOf(10, seconds * SECOND);
      expect(first?.took).toBeLessThanOrEqual(1.5 * seconds * SECOND + SECOND);
      const mean = others.reduce((sum, { checks }) => sum + checks, 0) / others.length;
      // A gap is never longer than a minute, so that a slow boot is not lost sight of.
      expect(mean).toBeLessThanOrEqual(2.3 + Math.floor(seconds / 60 - 0.01));
      for (const { took } of others.slice(2))
        expect(took).toBeLessThanOrEqual(1.1 * seconds * SECOND + SECOND);
    },
  );

  it('needs one check per instance, after a second, on a cloud that boots at once', () => {
    for (const { checks, took } of rollOf(10, 0))
      expect({ checks, took }).toEqual({ checks: 1, took: SECOND });
  });

  it('checks an instance at once that has not been checked for a long time', () => {
    expect(secondsUntilNextCheck([{ launchedAt: NOON - 10 * MINUTE }], spec(), undefined, NOON)).toBe(1);
    const boot = { atLeast: 55 * SECOND, atMost: MINUTE };
    expect(secondsUntilNextCheck([{ launchedAt: NOON - 10 * MINUTE }], spec(), boot, NOON)).toBe(1);
  });

  it("checks when an instance's HealthTimeout ends, and at least once a minute", () => {
    const checks = nextRolloutHealthChecks(undefined, { health: 'unknown', reason: '' }, NOON);
    const old = [{ launchedAt: NOON - 10 * MINUTE, checks }];
    expect(secondsUntilNextCheck(old, spec({ healthTimeoutSeconds: 630 }), undefined, NOON)).toBe(30);
    expect(secondsUntilNextCheck(old, spec(), undefined, NOON)).toBe(60);
  });

  it('checks again soon after a registration, backs off, and hurries no failing call', () => {
    const unknown = { health: 'unknown', reason: '' } as const;
    const initial = { ...unknown, unanswered: true } as const;
    const waiting = nextRolloutHealthChecks(undefined, { ...unknown, initializing: true }, NOON - MINUTE);
    const registered = nextRolloutHealthChecks(waiting, initial, NOON);
    const waitAfter = (checks: RolloutHealthChecks) =>
      secondsUntilNextCheck([{ launchedAt: NOON - 200 * SECOND, checks }], spec(), undefined, checks.at);
    expect(waitAfter(registered)).toBe(10);
    expect(waitAfter(nextRolloutHealthChecks(registered, initial, NOON + MINUTE))).toBe(30);
    expect(waitAfter(nextRolloutHealthChecks(registered, initial, NOON + 3 * MINUTE))).toBe(60);
    const failed = { ...initial, failedCall: 'ec2:DescribeInstanceStatus' };
    expect(waitAfter(nextRolloutHealthChecks(waiting, failed, NOON))).toBe(60);
  });

  it('follows the earliest launch of a batch', () => {
    const boot = { atLeast: 59 * SECOND, atMost: MINUTE };
    const batch = [
      { launchedAt: NOON },
      { launchedAt: NOON - 40 * SECOND },
      { launchedAt: NOON - 20 * SECOND },
    ];
    expect(secondsUntilNextCheck(batch, spec(), boot, NOON)).toBe(20);
  });

  it('spaces checks ten seconds apart for a Count, and checks at the end of a Duration', () => {
    expect(watch(0, undefined, spec({ count: 3 }))).toMatchObject({ checks: 3, took: 21 * SECOND });
    const lasting = watch(0, undefined, spec({ durationSeconds: 120 }));
    expect(lasting.took).toBeLessThanOrEqual(125 * SECOND);
    expect(lasting.checks).toBeLessThanOrEqual(8);
  });
});

describe('expectedBootTime', () => {
  const took = (seconds: number, change: Change = {}) =>
    member('i-1', { launchedAt: NOON - HOUR, healthSince: NOON - HOUR + seconds * SECOND, ...change });

  it("lies between two thirds of the quickest member's boot time and all of it, since passes are infrequent", () => {
    const members = [took(90), took(66), took(400)];
    expect(expectedBootTime(members, spec())).toEqual({ atLeast: 44_000, atMost: 66_000, isGuess: true });
  });

  it('is learnt from lost members when no healthy one is left', () => {
    expect(expectedBootTime([took(60, { goneAt: NOON })], spec())).toMatchObject({ atMost: 60_000 });
  });

  it('is not learnt from a member that is unhealthy, gone, or slower than a new one may be', () => {
    const others = [took(5, { health: 'unhealthy' }), took(5, { goneAt: NOON }), took(901)];
    expect(expectedBootTime([], spec())).toBeUndefined();
    expect(expectedBootTime(others, spec())).toBeUndefined();
  });

  it('is never negative, even with clock skew', () => {
    expect(expectedBootTime([took(-2)], spec())).toMatchObject({ atLeast: 0, atMost: 0 });
  });

  it.each([
    ['the same', 60, 2, 66],
    ['half of it', 30, 1, 55],
    ['three times as long', 180, 5, 209],
  ])('saves checks of the first new instance that boots %s', (_, seconds, checks, took) => {
    const expected = expectedBootTime(
      [member('i-1', { launchedAt: NOON, healthSince: NOON + 66_000 })],
      spec(),
    );
    expect(watch(seconds * SECOND, expected)).toMatchObject({ checks, took: took * SECOND });
    expect(watch(seconds * SECOND, undefined).checks).toBeGreaterThan(checks);
  });
});
