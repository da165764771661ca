import type { Instant } from '../../core/base/ids.js';
import { mapConcurrently } from '../../core/base/in-flight.js';
import type { LoadSource, RecentLoad } from '../../core/scaling/load-source.js';
import {
  fillGapsOfSparseMetric,
  fillMissingPointsWithZero,
  hasMetricGap,
  type MetricPoints,
  MINUTES_TO_DETECT_METRIC_PERIOD,
  POINTS_TO_FETCH,
  recentLoadOf,
} from '../../core/scaling/read-points.js';
import type { MetricQuery } from '../../ports/metric-reader.js';
import type { LoadReaderRuntime } from '../runtime.js';

type LoadReadErrorHandler = (source: LoadSource, error: unknown) => void;

/** A source's CloudWatch query, and how to interpret missing data. */
interface MetricSourceQuery {
  readonly source: LoadSource;
  readonly query: MetricQuery;
  /** A second metric that has data as long as the source exists. It shows whether a gap in the load metric means zero load. */
  readonly alive?: MetricQuery;
}

const PERIOD_SECONDS = 60;
const BALANCERS_AT_ONCE = 10;

/**
 * Returns a runtime whose clock stays at `now`, so that all metric reads end at the same minute. The minute of a data point is
 * derived from its position in the series.
 */
export const runtimeWithFixedClock = (
  { clock, log, metricReader, queues, targetGroups }: LoadReaderRuntime,
  now: Instant,
): LoadReaderRuntime => ({ clock: { ...clock, now: () => now }, log, metricReader, queues, targetGroups });

/** The current load of the sources that are CloudWatch metrics. */
export const readMetricLoads = async (
  runtime: LoadReaderRuntime,
  sources: readonly LoadSource[],
  unread: LoadReadErrorHandler,
): Promise<readonly RecentLoad[]> =>
  (await readMetricPoints(runtime, sources, POINTS_TO_FETCH, unread)).map(
    (points) => points && recentLoadOf(points),
  );

/**
 * Reads the last `count` full minutes of the sources' metrics in one request. For a source with gaps, a second request reads a
 * metric that shows whether the gaps mean zero load.
 */
export const readMetricPoints = async (
  runtime: LoadReaderRuntime,
  sources: readonly LoadSource[],
  count: number,
  unread: LoadReadErrorHandler,
): Promise<readonly (MetricPoints | undefined)[]> => {
  if (sources.length === 0) return [];
  const measured = await mapConcurrently(BALANCERS_AT_ONCE, sources, async (source) => ({
    found: await measuredAs(runtime, source, unread),
  }));
  const known = measured.flatMap(({ found }) => found ?? []);
  const context = known.some(({ source }) => 'metric' in source) ? MINUTES_TO_DETECT_METRIC_PERIOD : 0;
  const read = await pointsOf(runtime, known, ({ query }) => query, { count: context + count, unread });
  const points = new Map(
    [...read].map(([one, all]) => [
      one,
      ('metric' in one.source ? fillGapsOfSparseMetric(all) : all).slice(-count),
    ]),
  );
  const silent = known.filter((one) => one.alive !== undefined && hasMetricGap(points.get(one) ?? []));
  const signs = await pointsOf(runtime, silent, ({ alive, query }) => alive ?? query, {
    count,
    unread,
  });
  return measured.map(({ found }) => {
    const seen = found && points.get(found);
    if (found === undefined || seen === undefined) return undefined;
    const stops = 'metric' in found.source && found.source.metric.whenMissing === 'zero';
    return fillMissingPointsWithZero(seen, stops ? seen.map(() => 0) : (signs.get(found) ?? []));
  });
};

const pointsOf = async (
  { metricReader, clock }: LoadReaderRuntime,
  measured: readonly MetricSourceQuery[],
  queryOf: (one: MetricSourceQuery) => MetricQuery,
  { count, unread }: { readonly count: number; readonly unread: LoadReadErrorHandler },
): Promise<ReadonlyMap<MetricSourceQuery, MetricPoints>> => {
  if (measured.length === 0) return new Map();
  try {
    const found = await metricReader.points(measured.map(queryOf), count, clock.now());
    return new Map(
      measured.flatMap((one, index) => {
        const points = found[index];
        if (points === undefined) unread(one.source, 'CloudWatch returned no result');
        return points === undefined ? [] : [[one, points] as const];
      }),
    );
  } catch (error) {
    // A CloudWatch error must not stop the reconciliation of the fleet.
    for (const { source } of measured) unread(source, error);
    return new Map();
  }
};

const measuredAs = async (
  { targetGroups }: LoadReaderRuntime,
  source: LoadSource,
  unread: LoadReadErrorHandler,
): Promise<MetricSourceQuery | undefined> => {
  if ('metric' in source) return { source, query: { ...source.metric, periodSeconds: PERIOD_SECONDS } };
  if (!('targetGroup' in source)) return undefined;
  try {
    const balancer = await targetGroups.balancer(source.targetGroup);
    if (balancer !== undefined) return requestsOf(source.targetGroup, balancer, source);
    unread(source, 'no load balancer sends it requests');
  } catch (error) {
    unread(source, error);
  }
  return undefined;
};

/**
 * Returns the queries for a target group's requests. `RequestCount` is reported while there are requests, and `HealthyHostCount`
 * while there are targets (ELB User Guide, "CloudWatch metrics for your Application Load Balancer").
 */
const requestsOf = (arn: string, balancer: string, source: LoadSource): MetricSourceQuery => {
  const about = {
    namespace: 'AWS/ApplicationELB',
    dimensions: { LoadBalancer: balancer, TargetGroup: arn.split(':').at(-1) ?? arn },
    periodSeconds: PERIOD_SECONDS,
  };
  return {
    source,
    query: { ...about, name: 'RequestCount', stat: 'Sum' },
    alive: { ...about, name: 'HealthyHostCount', stat: 'Maximum' },
  };
};
