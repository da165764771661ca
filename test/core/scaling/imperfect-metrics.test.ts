import { describe, expect, it } from 'vitest';
import { sizeByLoad } from '../../../lib/core/scaling/follow-load.js';
import { fitLearnedStateToSettings, learnFromLoadReadings } from '../../../lib/core/scaling/learned.js';
import { type MetricPoints, recentLoadOf } from '../../../lib/core/scaling/read-points.js';
import type { ScalingState } from '../../../lib/core/scaling/scaled.js';
import { seededRandom } from '../../../lib/local/seeded-random.js';
import { MINUTE, NOON } from '../../support/planner/planner-samples.js';

const metric = {
  namespace: 'App',
  name: 'Load',
  dimensions: {},
  stat: 'Sum',
  whenMissing: 'unknown',
} as const;
const track = [{ metric, perInstance: 1 }];
const short = { share: 0.01, afterSeconds: 0 };
const WRAPPED = 2 ** 32 - 1;

const flat = (length: number, load: number): number[] => Array(length).fill(load);
const { fraction } = seededRandom(1);
const NOISY = flat(1_800, 0).map(() => 18 + 2 * fraction());
const RAMP = NOISY.map((load, minute) => load * (1 + Math.max(0, minute - 1_500) / 100));

/** The size in each minute from `from` on. `published` turns the true loads so far into CloudWatch's points. */
const sizesOf = (
  hasShort: boolean,
  loads: MetricPoints,
  from: number,
  published = (points: MetricPoints) => points,
) => {
  let learned = fitLearnedStateToSettings(undefined, { track, short }, 120, NOON);
  let scaled: ScalingState | undefined;
  return loads.slice(from).map((_, index) => {
    const now = NOON + index * MINUTE;
    const points = published(loads.slice(0, from + index + 1));
    const total = recentLoadOf(points.slice(-8));
    const found = hasShort
      ? learnFromLoadReadings(learned, { track, short }, [{ total, points }], now)
      : { learned, totals: [total] };
    learned = found.learned;
    const policy = {
      track,
      scaleInAfterSeconds: 900,
      limits: { min: 2, max: 500 },
      ...(hasShort && { short }),
    };
    scaled = sizeByLoad(scaled, { ...policy, totals: found.totals, declared: 2, now });
    return scaled.size;
  });
};

const largestDifference = (sizes: readonly number[], others: readonly number[]): number =>
  Math.max(...sizes.map((size, minute) => Math.abs(size / (others[minute] ?? 0) - 1)));

describe.each([
  ['without', false],
  ['with', true],
])('a group %s Short', (_, hasShort) => {
  it.each([
    [0.5, 0],
    [0, 0],
    [0.5, 1],
  ])('sizes alike whether its newest point is absent or %d of its sum, %d minutes late', (share, late) => {
    const sizes = (newest: (load: number) => number | undefined) =>
      sizesOf(hasShort, RAMP, 1_500, (points) => [
        ...points.slice(0, -1 - late),
        newest(points.at(-1 - late) ?? 0),
        ...Array(late).fill(undefined),
      ]);
    expect(
      largestDifference(
        sizes((load) => share * load),
        sizes(() => undefined),
      ),
    ).toBeLessThan(0.06);
  });

  it.each([0, 1, 10, 70, 1_500])(
    'launches at most two more instances after an absurd point in minute %d',
    (minute) => {
      const largest = (loads: MetricPoints) =>
        Math.max(...sizesOf(hasShort, loads.slice(0, minute + 120), Math.max(0, minute - 5)));
      for (const absurd of [WRAPPED, 400])
        expect(largest(NOISY.with(minute, absurd))).toBeLessThanOrEqual(largest(NOISY) + 2);
    },
  );

  it('does not mistake an absurd point after a gap for a jump', () => {
    const loads = [...NOISY, undefined, undefined, WRAPPED, undefined, ...flat(20, 19)];
    expect(Math.max(...sizesOf(hasShort, loads, NOISY.length))).toBeLessThan(26);
  });

  it('follows a real jump at its second point', () => {
    expect(sizesOf(hasShort, [...NOISY, 400, 400], NOISY.length)[1]).toBeGreaterThanOrEqual(400);
  });

  it.each([0, 5, 30])(
    'keeps at most 30 per cent in reserve when a flat load begins after %d idle minutes',
    (idle) => {
      expect(Math.max(...sizesOf(hasShort, [...flat(idle, 0), ...flat(180, 4.7)], idle))).toBeLessThanOrEqual(
        7,
      );
    },
  );
});

it('Short keeps the capacity for one-minute spikes that are more frequent than it may be short', () => {
  const loads = flat(3_000, 2).map((load, minute) => (minute % 20 === 0 ? 40 : load));
  expect(Math.min(...sizesOf(true, loads, 2_960))).toBeGreaterThanOrEqual(38);
});
