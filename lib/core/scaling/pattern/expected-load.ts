import { MINUTES_PER_DAY } from '../forecaster.js';
import type { MetricPoints } from '../read-points.js';
import { type LoadRootHistory, loadRootAt, medianOf, PATTERN_DAYS_COMPARED } from './history.js';
import { DAYS_PER_WEEK } from './recurs.js';

const SAMPLES = 3;
const STRIDE = 13;

/**
 * The load in instances that earlier days suggest for `count` minutes, for display: the highest of any source. It is the median of
 * three days or of three weeks, whichever predicted the last week better.
 */
export const expectedLoad = (
  histories: readonly LoadRootHistory[],
  from: number,
  count: number,
): MetricPoints => {
  const fitted = histories.map((history) => ({ history, days: periodOf(history) }));
  return Array.from({ length: count }, (_, index) => {
    const roots = fitted.map(({ history, days }) => {
      const root = usualAt(history, from + index, days);
      return Number.isNaN(root) ? usualAt(history, from + index, 1) : root;
    });
    const known = roots.filter((root) => root >= 0);
    return known.length === 0 ? undefined : Math.round(10 * Math.max(...known) ** 2) / 10;
  });
};

const usualAt = (history: LoadRootHistory, minute: number, days: number): number => {
  const roots: number[] = [];
  for (let back = days; back <= PATTERN_DAYS_COMPARED && roots.length < SAMPLES; back += days) {
    const root = loadRootAt(history, minute - back * MINUTES_PER_DAY);
    if (root >= 0) roots.push(root);
  }
  return medianOf(roots);
};

/** Returns the period that predicted the last week better: 1 or 7 days. */
const periodOf = (history: LoadRootHistory): number => {
  let lead = 0;
  for (
    let minute = history.through;
    minute > history.through - DAYS_PER_WEEK * MINUTES_PER_DAY;
    minute -= STRIDE
  ) {
    const errorBy = (days: number): number =>
      Math.abs(loadRootAt(history, minute) - usualAt(history, minute, days));
    lead += errorBy(1) - errorBy(DAYS_PER_WEEK) || 0;
  }
  return lead > 0 ? DAYS_PER_WEEK : 1;
};

/** The highest point of each interval, so that a chart hides no peak; `null` without one. */
export const peaksPerInterval = (points: MetricPoints, minutes: number): readonly (number | null)[] =>
  Array.from({ length: Math.ceil(points.length / minutes) }, (_, index) => {
    const known = points.slice(index * minutes, (index + 1) * minutes).filter((point) => point !== undefined);
    return known.length === 0 ? null : Math.max(...known);
  });
