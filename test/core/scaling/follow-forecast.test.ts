import { describe, expect, it } from 'vitest';
import { type ScalingInput, sizeByLoadsAndRules } from '../../../lib/core/scaling/follow-rules.js';
import { hasLoadChanged } from '../../../lib/core/scaling/load-changed.js';
import type { RecentLoad } from '../../../lib/core/scaling/load-source.js';
import { nextScaleInAt, type ScalingState } from '../../../lib/core/scaling/scaled.js';
import { MINUTE, NOON } from '../../support/planner/planner-samples.js';

const WEB = {
  targetGroup: 'arn:aws:elasticloadbalancing:eu-west-1:123456789012:targetgroup/web/0123',
  perInstance: 100,
};
const JOBS = { queue: 'https://sqs.eu-west-1.amazonaws.com/123456789012/jobs', perInstance: 10 };
const SHORT = { share: 0.01, afterSeconds: 0 };

const needs = (size: number): RecentLoad => ({
  least: 1,
  most: 1,
  forecast: { size, expected: size - 1.5, minutes: 4_320 },
});
const input = (change: Partial<ScalingInput>): ScalingInput => ({
  track: [WEB],
  short: SHORT,
  scaleInAfterSeconds: 900,
  totals: [],
  limits: { min: 2, max: 50 },
  declared: 2,
  now: NOON,
  ...change,
});
const at = (size: number): ScalingState => ({ size, since: NOON - 60 * MINUTE, because: 'test' });

/** The sizes after each reading, which are `apartMs` apart. */
const sizes = (
  before: ScalingState,
  readings: readonly (readonly RecentLoad[])[],
  change: Partial<ScalingInput> = {},
  apartMs = MINUTE,
) => {
  let scaled = before;
  return readings.map((totals, index) => {
    scaled = sizeByLoadsAndRules(scaled, input({ totals, now: NOON + index * apartMs, ...change }));
    return scaled.size;
  });
};
const times = (count: number, ...totals: RecentLoad[]): readonly (readonly RecentLoad[])[] =>
  Array(count).fill(totals);

describe('a group with Short', () => {
  it('keeps the instances that the newest point needs while it follows a pattern, and launches none for it', () => {
    const spike = (latest: number): RecentLoad => ({
      least: 1,
      most: 1,
      forecast: { size: 4, expected: 3, minutes: 4_320, latest },
    });
    expect(sizes(at(12), [[spike(11)], [spike(30)], [spike(3)]])).toEqual([11, 11, 9]);
  });

  it('scales out at once to its forecast, within Max, and says why', () => {
    expect(sizeByLoadsAndRules(at(4), input({ totals: [needs(12)] }))).toEqual({
      size: 12,
      since: NOON,
      because: 'a forecast 1050 requests a minute to web needs 10.5 instances, plus a reserve',
    });
    expect(sizes(at(4), [[needs(80)]])).toEqual([50]);
  });

  it('scales in by a quarter per minute, down to Min, however often it is evaluated', () => {
    expect(sizes(at(16), times(8, needs(0)))).toEqual([12, 9, 7, 6, 5, 4, 3, 2]);
    expect(sizes(at(16), times(5, needs(0)), {}, 20_000)).toEqual([12, 12, 12, 9, 9]);
    expect(nextScaleInAt(sizeByLoadsAndRules(at(16), input({ totals: [needs(0)] })), 900)).toBe(
      NOON + MINUTE,
    );
  });

  it('leaves the pace to the planner if the document sets a limit', () => {
    expect(sizes(at(16), [[needs(3)]], { short: { ...SHORT, limit: 'Most' } })).toEqual([3]);
  });

  it('waits for an After that the document sets, and keeps the peak of that time', () => {
    const readings = [[needs(5)], [needs(10)], ...times(4, needs(5))];
    expect(sizes(at(16), readings, { short: { ...SHORT, afterSeconds: 180 } })).toEqual([
      16, 16, 16, 12, 10, 10,
    ]);
  });

  it('never scales in while a load is unknown, has a gap, or the size is held', () => {
    const gap = { least: 1, forecast: { size: 2, expected: 1, minutes: 4_320 } };
    expect(sizes(at(16), [[undefined], [gap]])).toEqual([16, 16]);
    expect(sizes(at(16), [[needs(2), undefined]], { track: [WEB, WEB] })).toEqual([16]);
    expect(
      sizeByLoadsAndRules(at(16), input({ totals: [needs(3)], held: 'the breaker is open' })),
    ).toMatchObject({
      size: 16,
      kept: { need: 3, by: 'the breaker is open' },
    });
  });

  it('uses Fallback after ten minutes without load data', () => {
    expect(sizes(at(3), times(11, undefined), { fallback: 8 }).slice(-2)).toEqual([3, 8]);
  });

  it("uses the forecast as the minimum of a queue's rule", () => {
    const both = { track: [WEB, JOBS] };
    expect(
      sizes(
        at(2),
        [
          [needs(6), 0],
          [needs(6), 200],
        ],
        both,
      ),
    ).toEqual([6, 20]);
    expect(sizes(at(20), times(16, needs(6), 0), both).slice(-2)).toEqual([20, 6]);
    expect(new Set(sizes(at(20), times(20, undefined, 0), both))).toEqual(new Set([20]));
  });

  it('needs no pass while only its forecast moves', () => {
    const scaled = sizeByLoadsAndRules(at(4), input({ totals: [needs(12)] }));
    const moved: RecentLoad = { least: 7, most: 9, forecast: { size: 12, expected: 11, minutes: 4_321 } };
    expect(hasLoadChanged({ ...input({}), scaled }, { totals: [moved] }, NOON + MINUTE)).toBe(false);
    expect(hasLoadChanged({ ...input({}), scaled }, { totals: [needs(13)] }, NOON + MINUTE)).toBe(true);
  });

  it('drops its timer when Short is removed', () => {
    const stepping = sizeByLoadsAndRules(at(16), input({ totals: [needs(0)] }));
    const { short: _, ...plain } = input({ totals: [{ least: 1_200, most: 1_200 }] });
    expect(nextScaleInAt(sizeByLoadsAndRules(stepping, plain), 900)).toBeUndefined();
  });
});
