import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  type AlarmState,
  type ScalingInput,
  sizeByLoadsAndRules,
} from '../../../lib/core/scaling/follow-rules.js';
import { hasLoadChanged, isSameScalingState } from '../../../lib/core/scaling/load-changed.js';
import type { RecentLoad } from '../../../lib/core/scaling/load-source.js';
import { nextScaleInAt, type ScalingState, sizeReason } from '../../../lib/core/scaling/scaled.js';
import type { ScalingRule } from '../../../lib/core/spec/group-spec.js';
import { count, MINUTE, NOON, percent } from '../../support/planner/planner-samples.js';

const SLOW: ScalingRule = { alarm: 'slow', adds: true, by: count(2), cooldownSeconds: 300 };
const IDLE: ScalingRule = { alarm: 'idle', adds: false, by: count(1), cooldownSeconds: 300 };
const TRACK = [{ queue: 'https://sqs.eu-west-1.amazonaws.com/123456789012/jobs', perInstance: 100 }];

/** A minute: the states of both alarms in one letter each, `-` for no data and `?` for an alarm that is not there. */
type Minute = readonly [slow: string, idle: string, total?: RecentLoad];
const STATES: Readonly<Record<string, AlarmState>> = { A: 'ALARM', O: 'OK', '-': 'INSUFFICIENT_DATA' };
const alarmsOf = ([slow, idle]: Minute): ScalingInput['alarms'] =>
  slow === 'x'
    ? 'unreadable'
    : new Map(
        [['slow', slow] as const, ['idle', idle] as const].flatMap(([name, letter]) => {
          const state = STATES[letter];
          return state === undefined ? [] : [[name, state] as const];
        }),
      );

const lasting = (minutes: number, ...minute: Minute): readonly Minute[] =>
  Array.from({ length: minutes }, () => minute);

const follow = (
  minutes: readonly Minute[],
  size: number,
  more: Partial<ScalingInput> = {},
  before: Partial<ScalingState> = {},
): readonly ScalingState[] => {
  let scaled: ScalingState = { size, since: NOON - 60 * MINUTE, because: 'test', ...before };
  return minutes.map((minute, index) => {
    scaled = sizeByLoadsAndRules(scaled, {
      track: [],
      rules: [SLOW, IDLE],
      alarms: alarmsOf(minute),
      scaleInAfterSeconds: 300,
      totals: more.track === undefined ? [] : [minute[2]],
      limits: { min: 1, max: 10 },
      declared: 2,
      now: NOON + index * MINUTE,
      ...more,
    });
    return scaled;
  });
};
const sizes = (...given: Parameters<typeof follow>) => follow(...given).map(({ size }) => size);

describe('sizeByLoadsAndRules by rules alone', () => {
  it('changes the size once in each cool-down while an alarm lasts, within the limits', () => {
    expect(sizes(lasting(12, 'A', 'O'), 5)).toEqual([7, 7, 7, 7, 7, 9, 9, 9, 9, 9, 10, 10]);
    expect(sizes(lasting(7, 'O', 'A'), 3)).toEqual([2, 2, 2, 2, 2, 1, 1]);
  });

  it('keeps the cool-down of a flapping alarm', () => {
    const minutes = Array.from({ length: 12 }, (_, minute): Minute => [minute % 2 === 0 ? 'A' : 'O', 'O']);
    expect(sizes(minutes, 2)).toEqual([4, 4, 4, 4, 4, 4, 6, 6, 6, 6, 6, 6]);
  });

  it('changes nothing without an alarm, without data, or while the alarms cannot be read', () => {
    for (const letter of ['O', '-', '?', 'x'])
      expect(new Set(sizes(lasting(60, letter, letter), 6)), letter).toEqual(new Set([6]));
  });

  it('follows the rule that adds the most, whatever another rule would remove', () => {
    const ten = { ...SLOW, alarm: 'idle', by: percent(10) };
    expect(sizes(lasting(2, 'A', 'A'), 6)).toEqual([8, 8]);
    expect(sizes(lasting(1, 'A', 'A'), 5, { rules: [SLOW, ten] })).toEqual([7]);
    expect(sizes(lasting(1, 'O', 'A'), 5, { rules: [SLOW, ten] })).toEqual([6]);
    const limits = { min: 1, max: 100 };
    expect(sizes(lasting(1, 'A', 'A'), 50, { rules: [SLOW, ten], limits })).toEqual([55]);
  });

  it("returns to its size from before a user's hold, once no alarm needs the held size", () => {
    const sizesAfter = (minutes: readonly Minute[], size: number, more: Partial<ScalingInput> = {}) =>
      follow(minutes, size, more, { unheld: 2 }).map((scaled) => scaled.size);
    expect(sizesAfter(lasting(2, 'O', 'O'), 6)).toEqual([2, 2]);
    expect(sizesAfter(lasting(2, 'O', 'O'), 1), 'held at fewer').toEqual([2, 2]);
    expect(sizesAfter(lasting(2, 'O', 'O'), 6, { held: 'a rollout is under way' })).toEqual([6, 6]);
    expect(sizesAfter([...lasting(2, 'x', 'x'), ...lasting(1, 'O', 'O')], 6)).toEqual([6, 6, 2]);
    expect(sizesAfter(lasting(2, 'A', 'O'), 6), 'an alarm wants more').toEqual([8, 8]);
    const full = { limits: { min: 1, max: 6 } };
    expect(sizesAfter([...lasting(2, 'A', 'O'), ...lasting(6, 'O', 'O')], 6, full)).toEqual([
      6, 6, 6, 6, 6, 6, 6, 2,
    ]);
  });

  it('scales a group out from zero', () => {
    expect(
      sizes(lasting(1, 'A', 'O'), 0, { limits: { min: 0, max: 9 }, held: 'no instance is healthy' }),
    ).toEqual([2]);
  });

  it('removes nothing until five minutes after a scale-out alarm ends', () => {
    const found = sizes([...lasting(3, 'A', 'A'), ...lasting(8, 'O', 'A')], 4);
    expect(found).toEqual([6, 6, 6, 6, 6, 6, 6, 6, 5, 5, 5]);
  });

  it('does not treat missing data after an alarm as its end', () => {
    const found = sizes([...lasting(1, 'A', 'A'), ...lasting(30, '-', 'A'), ...lasting(6, 'O', 'A')], 4);
    expect([found[30], found.at(-2), found.at(-1)]).toEqual([6, 6, 5]);
  });

  it('removes nothing while the group must not scale in', () => {
    expect(new Set(sizes(lasting(12, 'O', 'A'), 7, { held: 'no instance is healthy' }))).toEqual(
      new Set([7]),
    );
  });
});

describe('sizeByLoadsAndRules by rules beside a load', () => {
  const track = TRACK;

  it.each([
    ['that an alarm has added', 2, 4],
    ['that an alarm has held at the maximum', 10, 10],
  ])('names the rollout that keeps a size %s, once the alarm is over', (_, from, size) => {
    const unbounded = [...lasting(1, 'O', 'O', { least: 150, isSettling: true }), ...lasting(1, 'O', 'O')];
    const minutes = [...lasting(1, 'A', 'O', 150), ...lasting(6, 'O', 'O', 150), ...unbounded];
    const found = follow(minutes, from, { track, held: 'a rollout is under way' });
    expect(found.map((it) => it.size)).toEqual(minutes.map(() => size));
    expect(found.slice(-4).map(sizeReason)).toEqual([
      found[0]?.because,
      'its load needs 2, but a rollout is under way',
      found[0]?.because,
      found[0]?.because,
    ]);
  });

  it('raises the current size, holds it until five minutes after the alarm, and then follows the load', () => {
    const found = follow([...lasting(4, 'A', 'O', 380), ...lasting(7, 'O', 'O', 380)], 4, { track });
    expect(found.map(({ size }) => size)).toEqual([6, 6, 6, 6, 6, 6, 6, 6, 6, 4, 4]);
    expect(found[0]?.because).toBe('alarm "slow": 2 more');
    expect(nextScaleInAt(found[2], 300)).toBeUndefined();
    expect(nextScaleInAt(found[5], 300)).toBe(NOON + 9 * MINUTE);
  });

  it('grows with a load that needs more than the alarm did, and names the larger need', () => {
    const found = follow([...lasting(2, 'A', 'O', 380), ...lasting(2, 'A', 'O', 900)], 4, { track });
    expect(found.map(({ size }) => size)).toEqual([6, 6, 9, 9]);
    expect(found[3]?.because).toContain('900 messages');
  });

  it('removes no instance while its alarm lasts and the group is at its maximum', () => {
    const found = sizes([...lasting(1, 'O', 'O', 990), ...lasting(40, 'A', 'O', 100)], 4, { track });
    expect(new Set(found)).toEqual(new Set([10]));
  });

  it('removes only instances that the load has not needed for a full period', () => {
    const found = sizes(lasting(12, 'O', 'A', 500), 7, { track });
    expect(found).toEqual([7, 7, 7, 7, 7, 6, 6, 6, 6, 6, 6, 6]);
    expect(new Set(sizes(lasting(40, 'O', 'A', 680), 7, { track }))).toEqual(new Set([7]));
    expect(new Set(sizes(lasting(40, 'O', 'A', undefined), 7, { track }))).toEqual(new Set([7]));
  });

  it('does not scale in by its load while its alarms cannot be read', () => {
    expect(new Set(sizes(lasting(40, 'x', 'x', 100), 7, { track }))).toEqual(new Set([7]));
    expect(sizes(lasting(40, '-', '-', 100), 7, { track }).at(-1)).toBe(2);
  });

  it('keeps the instances that a rule added for a while after the rule is removed', () => {
    const [lifted] = follow(lasting(1, 'A', 'O', 380), 4, { track });
    const minuteLater = (minute: number) => ({
      track,
      scaleInAfterSeconds: 300,
      totals: [380],
      limits: { min: 1, max: 10 },
      declared: 2,
      now: NOON + minute * MINUTE,
    });
    const kept = sizeByLoadsAndRules(lifted, minuteLater(1));
    expect([
      kept.size,
      sizeByLoadsAndRules(kept, minuteLater(5)).size,
      sizeByLoadsAndRules(kept, minuteLater(6)).size,
    ]).toEqual([6, 6, 4]);
  });
});

describe('sizeByLoadsAndRules', () => {
  const minute = fc.tuple(
    fc.constantFrom('A', 'O', '-', '?', 'x'),
    fc.constantFrom('A', 'O', '-', '?'),
    fc.option(fc.nat({ max: 1500 }), { nil: undefined }),
  );
  const story = fc.array(minute, { minLength: 1, maxLength: 80 });

  it('keeps the instances that an alarm added while neither alarms nor load can be read', () => {
    const blind = [...lasting(1, 'A', 'O'), ...lasting(20, 'O', 'O'), ...lasting(5, 'O', 'O', 100)];
    expect([...new Set(sizes(blind, 1, { track: TRACK }))]).toEqual([3, 1]);
    expect(sizes(blind, 1, { track: TRACK })[20]).toBe(3);
  });

  it('never leaves the limits, and never scales in because data is missing', () => {
    fc.assert(
      fc.property(story, fc.nat({ max: 15 }), fc.boolean(), (minutes, size, hasLoad) => {
        const found = sizes(minutes, size, hasLoad ? { track: TRACK } : {});
        found.forEach((now, index) => {
          expect(now >= 1 && now <= 10).toBe(true);
          const [slow, , total] = minutes[index] ?? [];
          const isSmaller = index > 0 && now < (found[index - 1] ?? 0);
          if (isSmaller)
            expect([slow, hasLoad && total === undefined]).toEqual([expect.stringMatching(/[O?-]/), false]);
        });
      }),
      { numRuns: 1_000 },
    );
  });

  it('repeats its decision for the same input, which gives the sweep no reason to wake the group', () => {
    fc.assert(
      fc.property(story, (minutes) => {
        const scaled = follow(minutes, 4, { track: TRACK }).at(-1);
        const last = minutes.at(-1);
        if (scaled === undefined || last === undefined) return;
        const now = NOON + (minutes.length - 1) * MINUTE;
        const input = {
          track: TRACK,
          rules: [SLOW, IDLE],
          scaleInAfterSeconds: 300,
          limits: { min: 1, max: 10 },
        };
        const seen = { totals: [last[2]], alarms: alarmsOf(last) };
        expect(
          isSameScalingState(scaled, sizeByLoadsAndRules(scaled, { ...input, ...seen, declared: 2, now })),
        ).toBe(true);
        expect(hasLoadChanged({ ...input, scaled }, seen, now)).toBe(false);
      }),
      {
        numRuns: 1_000,
        examples: [
          [[...lasting(4, 'A', 'A', 0), ['A', 'A', 91], ['A', 'A', 0]]],
          [[['A', 'A', 601], ['A', 'A', 701], ['O', 'A', 631], ...lasting(5, '-', 'A', 0)]],
        ],
      },
    );
  });
});
