import { describe, expect, it } from 'vitest';
import {
  fillGapsOfSparseMetric,
  fillMissingPointsWithZero,
  hasMetricGap,
  type MetricPoints,
  recentLoadOf,
} from '../../../lib/core/scaling/read-points.js';

const NONE = undefined;

describe('recentLoadOf', () => {
  it.each<readonly [string, MetricPoints, ReturnType<typeof recentLoadOf>]>([
    ['a steady load', [5, 5, 5, 5, 5, 5, 5, 5], { least: 5, most: 5 }],
    [
      'one odd minute: no more is needed by it, nor less',
      [5, 5, 5, 5, 5, 5, 5, 5000],
      { least: 5, most: 5000 },
    ],
    ['the newest points on their way still', [5, 5, 6, 7, 8, NONE, NONE, NONE], { least: 7, most: 8 }],
    ['a gap in the middle: nobody knows the most', [5, 5, 5, 5, NONE, 5, 6, 6], { least: 6 }],
    ['a value that is none', [5, 5, 5, 5, Number.NaN, 5, 6, 6], { least: 6 }],
    ['a negative value', [5, 5, 5, 5, 5, 6, 6, -3], { least: 6 }],
    ['silence for longer than points are late', [5, 5, 5, 5, NONE, NONE, NONE, NONE], undefined],
    ['a single point', [NONE, NONE, NONE, NONE, NONE, NONE, NONE, 9], undefined],
    ['silence', Array(8).fill(NONE), undefined],
  ])('reads %s', (_, points, total) => {
    expect(recentLoadOf(points)).toEqual(total);
  });
});

describe('missing data', () => {
  const silent: MetricPoints = Array(8).fill(NONE);

  it('counts as zero load in the minutes in which the source reported', () => {
    expect(recentLoadOf(fillMissingPointsWithZero(silent, Array(8).fill(3)))).toEqual({ least: 0, most: 0 });
    expect(fillMissingPointsWithZero([4, NONE, 4, 4, 4, 4, NONE, NONE], Array(8).fill(3))).toEqual([
      4,
      0,
      4,
      4,
      4,
      4,
      NONE,
      NONE,
    ]);
  });

  it('stays unknown when the source has no data either, or has just stopped reporting', () => {
    expect(recentLoadOf(fillMissingPointsWithZero(silent, silent))).toBeUndefined();
    expect(
      recentLoadOf(fillMissingPointsWithZero(silent, [3, 3, 3, NONE, NONE, NONE, NONE, NONE])),
    ).toBeUndefined();
  });

  it('counts as a gap only when a minute is missing and not merely late', () => {
    expect(hasMetricGap([1, 1, 1, 1, 1, NONE, NONE, NONE])).toBe(false);
    expect(hasMetricGap([1, 1, 1, 1, NONE, NONE, NONE, NONE])).toBe(true);
    expect(hasMetricGap([1, 1, 1, 1, 1, 1, NONE, 1])).toBe(true);
    expect(hasMetricGap(silent)).toBe(true);
  });
});

describe('fillGapsOfSparseMetric', () => {
  const pointsOf = (text: string): MetricPoints =>
    [...text].map((sign) => (sign === '.' ? NONE : Number(sign)));

  it.each([
    ['holds a period of two minutes', '1.2.3....', '112233...'],
    ['holds a period of five minutes', '1....2......', '1111122222..'],
    ['holds a point that is a minute late', '1....2.....3.', '1111122222233'],
    ['leaves a missing point of five minutes a gap', '1....2.........3', '1111122222.....3'],
    ['leaves a period of six minutes', '1.....2.....3.', '1.....2.....3.'],
    ['leaves the gaps of a metric of one minute', '11.22...3..44.', '11.22...3..44.'],
    ['leaves a single point', '...1...', '...1...'],
  ])('%s', (_, given, held) => {
    expect(fillGapsOfSparseMetric(pointsOf(given))).toEqual(pointsOf(held));
  });
});
