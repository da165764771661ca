import { describe, expect, it } from 'vitest';
import { isMissed } from '../../bench/figure.js';
import { playOf, search, summaryOf } from '../../bench/scaling/compare-systems.js';
import {
  clairvoyant,
  hourlyForecast,
  podAutoscaler,
  predictiveScaling,
  targetTracking,
} from '../../bench/scaling/rivals.js';
import {
  type Autoscaler,
  type ReplayScenario,
  replayAgainstAutoscaler,
} from '../../lib/core/scaling/play-load.js';

const play = (needs: readonly number[], bootSeconds = 0): ReplayScenario => ({
  needs,
  first: 10,
  bootSeconds,
  scoreFrom: 0,
});
const sizes = (needs: readonly number[], scaler: (play: ReplayScenario) => Autoscaler) =>
  replayAgainstAutoscaler(play(needs), scaler(play(needs))).serving;
const tracking = (given: ReplayScenario) => targetTracking(given, { target: 0.75, warmupMinutes: 0 });
const pods =
  (windowSeconds: number, tolerance = 0) =>
  (given: ReplayScenario) =>
    podAutoscaler(given, { target: 0.75, windowSeconds, tolerance });

describe('the models that Holdfast is compared with', () => {
  it('target tracking scales out in proportion after three published points above the target', () => {
    expect(sizes([7.5, 15, 15, 15, 15, 15, 15], tracking)).toEqual([10, 10, 10, 10, 10, 20, 20]);
  });

  it('target tracking scales in after fifteen points below nine tenths of the target', () => {
    expect(sizes(Array(18).fill(3), tracking).indexOf(4)).toBe(16);
    expect(new Set(sizes(Array(40).fill(7), tracking))).toEqual(new Set([10]));
  });

  it("predictive scaling has yesterday's size five minutes before the hour, and knows nothing of today", () => {
    const needs = Array.from({ length: 2_880 }, (_, minute) =>
      Math.floor(minute / 60) % 24 === 9 ? 30 : 7.5,
    );
    const found = sizes(needs, (given) =>
      predictiveScaling(given, {
        target: 0.75,
        warmupMinutes: 0,
        bufferMinutes: 5,
        forecast: hourlyForecast(given, 'mean', 14),
      }),
    );
    expect([found.indexOf(40), found.indexOf(40, 1_440)]).toEqual([544, 1_440 + 535]);
  });

  it('the HPA doubles at twice the target, halves at half of it, and ignores what is within its tolerance', () => {
    expect(sizes([7.5, 15, 7.5, 3.75, 0], pods(0))).toEqual([10, 10, 20, 10, 5]);
    expect(sizes([8, 7, 8, 7], pods(0, 0.1))).toEqual([10, 10, 10, 10]);
  });

  it('the HPA keeps the highest recommendation of its window', () => {
    expect(sizes([7.5, ...Array(9).fill(3)], pods(300)).indexOf(4)).toBe(7);
  });

  it('the clairvoyant bound launches a boot time ahead and is never short', () => {
    const given = play([10, 10, 10, 10, 20, 10], 120);
    expect(replayAgainstAutoscaler(given, clairvoyant(given))).toMatchObject({
      instanceHours: 1.5,
      minutesShort: 0,
      launches: 10,
    });
  });
});

describe('the comparison', () => {
  it('scales a load to a mean of 20 and scores its second half', () => {
    expect(playOf({ name: 'x', minutes: [1, undefined, 2, 3] })).toMatchObject({
      needs: [10, undefined, 20, 30],
      scoreFrom: 2,
    });
  });

  it('gives the range and the losses beside a mean that hides them', () => {
    const { value, detail } = summaryOf([
      { name: 'calm', value: 2 },
      { name: 'noisy', value: 0.125 },
    ]);
    expect(value).toBeCloseTo(0.5);
    expect(detail).toBe('0.125 to 2.000; loses on calm 2.000');
  });

  const setup = {
    settings: '',
    range: [0.1, 1] as const,
    targetText: String,
    play: (target: number) => ({ instanceHours: 100 / target, minutesShort: 100 * target, launches: 0 }),
  };

  it('finds the cheapest target within the allowed minutes, and marks a system that has none', () => {
    expect(search(setup, 50, 12).instanceHours).toBeCloseTo(200, 0);
    expect(search(setup, 50, 12).minutesShort).toBeLessThanOrEqual(50);
    expect(search(setup, 5, 12)).toMatchObject({ fails: true, instanceHours: 1_000 });
  });

  it('misses a range on either side', () => {
    const missed = (value: number) =>
      isMissed({ what: '', value, unit: '%', limit: { atLeast: 0.5, atMost: 1.3 } });
    expect([0.4, 0.5, 1.3, 1.4].map(missed)).toEqual([true, false, false, true]);
  });
});
