import { BASIC_MONITORING_MINUTES } from './learned.js';
import type { MetricPoints } from './read-points.js';

/** Whether members report every five minutes, as with basic monitoring; `undefined` until one has two points. */
export const reportsCpuEveryFiveMinutes = (each: readonly MetricPoints[]): boolean | undefined => {
  const reporting = each.filter((points) => points.filter((value) => value !== undefined).length > 1);
  return reporting.length === 0 ? undefined : !reporting.some(hasNeighbors);
};

const hasNeighbors = (points: MetricPoints): boolean =>
  points.some((value, index) => value !== undefined && points[index + 1] !== undefined);

/**
 * The CPU use of the whole group in each minute, in per cent of one instance: the mean of the sampled members times the instances
 * that were in service then. A point of basic monitoring covers the five minutes from its timestamp on.
 */
export const groupCpuPoints = (
  each: readonly MetricPoints[],
  servingAt: (index: number) => number,
): MetricPoints => {
  const length = each[0]?.length ?? 0;
  const serving = Array.from({ length }, (_, index) => servingAt(index));
  const [sums, counts] = [new Float64Array(length), new Float64Array(length)];
  for (const points of each) {
    const span =
      (reportsCpuEveryFiveMinutes([points]) ?? reportsCpuEveryFiveMinutes(each))
        ? BASIC_MONITORING_MINUTES
        : 1;
    points.forEach((value, from) => {
      if (value === undefined) return;
      const covered = serving.slice(from, from + span);
      const total = (value * covered.reduce((sum, count) => sum + count, 0)) / covered.length;
      for (let index = from; index < from + covered.length; index += 1) {
        sums[index] = (sums[index] ?? 0) + total;
        counts[index] = (counts[index] ?? 0) + 1;
      }
    });
  }
  return Array.from(counts, (count, index) => (count === 0 ? undefined : (sums[index] ?? 0) / count));
};
