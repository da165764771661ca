import type { RecentLoad } from './load-source.js';

/** A metric's values, one a minute, oldest first; `undefined` where nothing was reported. */
export type MetricPoints = readonly (number | undefined)[];

/** This many of the newest points may not have arrived yet. */
export const LATE_POINTS = 3;
const POINTS_EVALUATED = 5;
/** How many points of a metric to fetch from CloudWatch. */
export const POINTS_TO_FETCH = LATE_POINTS + POINTS_EVALUATED;

/**
 * A metric's recent load. The lower bound is the highest load that two consecutive points of the newest three reach, so a one-minute
 * spike launches nothing, and the newest point cannot lower it: CloudWatch returns a sum before all its samples have arrived
 * (Netflix/atlas, issue 1300). The upper bound is known only if there is no gap.
 */
export const recentLoadOf = (points: MetricPoints): RecentLoad => {
  const newest = newestOf(points);
  if (newest < points.length - 1 - LATE_POINTS) return undefined;
  const seen = points.slice(Math.max(0, newest + 1 - POINTS_EVALUATED), newest + 1);
  const known = seen.filter((value): value is number => Number.isFinite(value) && Number(value) >= 0);
  const [last, before, third = 0] = known.toReversed();
  if (last === undefined || before === undefined) return undefined;
  const least = Math.min(before, Math.max(last, third));
  return known.length < seen.length ? { least } : { least, most: Math.max(...known) };
};

/** The longest period of a metric that is followed, in minutes. */
const MAX_METRIC_PERIOD_MINUTES = 5;
/** The number of earlier minutes that `fillGapsOfSparseMetric` needs to recognize a metric's reporting period. */
export const MINUTES_TO_DETECT_METRIC_PERIOD = 2 * (MAX_METRIC_PERIOD_MINUTES + 1) + 1;

/**
 * Fills the gaps of a metric that reports every two to five minutes, by repeating each point until the next is due. Such points are
 * recognized by having no neighbor, even if one comes a minute late. A gap in a one-minute metric stays a gap.
 */
export const fillGapsOfSparseMetric = (points: MetricPoints): MetricPoints => {
  const known: number[] = [];
  for (let index = 0; index < points.length; index += 1) if (points[index] !== undefined) known.push(index);
  if (known.length < 2 || (known.at(-1) ?? 0) - (known[0] ?? 0) < known.length) return points;
  const repeated = [...points];
  const gapBefore = (place: number): number =>
    (known[place] ?? Number.POSITIVE_INFINITY) - (known[place - 1] ?? Number.NEGATIVE_INFINITY);
  for (let place = 1; place < known.length; place += 1) {
    const [before, gap, after] = [gapBefore(place - 1), gapBefore(place), gapBefore(place + 1)];
    const period = gap === MAX_METRIC_PERIOD_MINUTES + 1 ? Math.min(before, gap) : gap;
    if (before === 1 || gap === 1 || after === 1 || period > MAX_METRIC_PERIOD_MINUTES) continue;
    const at = known[place] ?? 0;
    repeated.fill(points[at - gap], at - gap, at);
    repeated.fill(points[at], at, at + Math.min(period, after));
  }
  return repeated;
};

/** Treats missing minutes as zero where `signs` show that the source existed, except for points that may still arrive. */
export const fillMissingPointsWithZero = (points: MetricPoints, signs: MetricPoints): MetricPoints => {
  const settled = Math.max(newestOf(points), points.length - LATE_POINTS);
  return points.map((value, index) => (index < settled && signs[index] !== undefined ? (value ?? 0) : value));
};

/** Whether a minute is missing that is not merely late. */
export const hasMetricGap = (points: MetricPoints): boolean =>
  points.slice(0, Math.max(newestOf(points), points.length - LATE_POINTS)).includes(undefined);

const newestOf = (points: MetricPoints): number => points.findLastIndex((value) => value !== undefined);
