import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { trainForecaster } from '../../../lib/core/scaling/forecaster.js';
import type { MetricPoints } from '../../../lib/core/scaling/read-points.js';
import { seededRandom } from '../../../lib/local/seeded-random.js';

const GOAL = { share: 0.01, ahead: 4 };
const lesson = (loads: MetricPoints, from = 0) => ({
  from,
  loads,
  settled: loads.length,
  isDown: () => false,
});
const forecastOf = (loads: MetricPoints, goal = GOAL) =>
  trainForecaster(undefined, goal, lesson(loads)).forecast;
const minutes = (length: number, at: (minute: number) => number | undefined): MetricPoints =>
  Array.from({ length }, (_, minute) => at(minute));
const noisy = (length: number): MetricPoints => {
  const { fraction } = seededRandom(1);
  return minutes(length, () => 80 + 40 * fraction());
};

describe('trainForecaster', () => {
  it('keeps no reserve for a load that never changes', () => {
    expect(forecastOf(minutes(1_500, () => 10)).size).toBe(10);
    expect(forecastOf(minutes(1_500, () => 10.5)).size).toBe(11);
  });

  it('keeps an extra reserve that falls from a quarter to nothing during the first day', () => {
    expect([61, 720].map((length) => forecastOf(minutes(length, () => 100)).size)).toEqual([124, 113]);
  });

  it('forecasts the mean of a noisy load, and reserves more the less often it may be short', () => {
    const loads = [...noisy(3_000), 118];
    expect(forecastOf(loads).expected).toBeGreaterThan(96);
    expect(forecastOf(loads).expected).toBeLessThan(104);
    expect(forecastOf(loads).size).toBeGreaterThanOrEqual(119);
    expect(forecastOf(loads, { ...GOAL, share: 0.2 }).size).toBeLessThanOrEqual(117);
  });

  it('extends a ramp over the horizon', () => {
    const wave = (minute: number) => 200 + 150 * Math.sin((2 * Math.PI * minute) / 480);
    for (const ahead of [4, 12]) {
      const { expected } = forecastOf(minutes(2_881, wave), { ...GOAL, ahead });
      expect(Math.abs(expected - wave(2_880 + ahead))).toBeLessThan((wave(2_880 + ahead) - 200) / 3);
    }
  });

  it('reaches zero after half an hour without load', () => {
    const idle = (length: number) => forecastOf([...noisy(2_000), ...minutes(length, () => 0)]).size;
    expect(idle(20)).toBeGreaterThan(0);
    expect(idle(30)).toBe(0);
  });

  it('recovers from one absurd point within an hour', () => {
    expect(forecastOf([...noisy(3_000), 1e300, ...noisy(60)]).size).toBeLessThan(160);
  });

  it('learns nothing from missing minutes, or from those in which no instance was in service', () => {
    const { packed, forecast } = trainForecaster(undefined, GOAL, lesson(noisy(2_000)));
    const outage = {
      ...lesson(
        minutes(100, () => 0),
        2_000,
      ),
      isDown: () => true,
    };
    expect(trainForecaster(packed, GOAL, outage).forecast).toEqual(forecast);
    expect(
      trainForecaster(
        packed,
        GOAL,
        lesson(
          minutes(100, () => undefined),
          2_000,
        ),
      ).forecast,
    ).toEqual(forecast);
  });

  it('stores only the minutes that are final', () => {
    const early = trainForecaster(undefined, GOAL, { ...lesson([...noisy(200), 3, 3]), settled: 200 });
    expect(early.packed).toBe(trainForecaster(undefined, GOAL, lesson(noisy(200))).packed);
    expect(early.forecast.minutes).toBe(202);
  });

  it('keeps what it has learned when its horizon changes', () => {
    const { packed } = trainForecaster(undefined, GOAL, lesson(noisy(2_000)));
    expect(trainForecaster(packed, { ...GOAL, ahead: 9 }, lesson([100], 2_000)).forecast.minutes).toBe(2_001);
  });

  it('never depends on when its state was stored, and never sizes below the two newest loads', () => {
    const load = fc.option(fc.oneof(fc.constant(0), fc.double({ min: 0, max: 10_000, noNaN: true })), {
      nil: undefined,
    });
    fc.assert(
      fc.property(fc.array(load, { minLength: 2, maxLength: 200, size: 'max' }), fc.nat(), (loads, luck) => {
        const cut = luck % loads.length;
        const whole = trainForecaster(undefined, GOAL, lesson(loads));
        const { packed } = trainForecaster(undefined, GOAL, lesson(loads.slice(0, cut)));
        expect(trainForecaster(packed, GOAL, lesson(loads.slice(cut), cut))).toEqual(whole);
        const [last = 0, before = 0] = loads.filter((value) => value !== undefined).toReversed();
        expect(whole.forecast.size).toBeGreaterThanOrEqual(Math.min(last, before) - 1e-3);
        expect(Number.isInteger(whole.forecast.size)).toBe(true);
      }),
      { seed: 1, numRuns: 100 },
    );
  });
});
