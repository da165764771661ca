import {
  type CloudWatchClient,
  type MetricDataQuery,
  type MetricDataResult,
  paginateGetMetricData,
} from '@aws-sdk/client-cloudwatch';
import { RefusedError, ThrottledError, UnansweredError } from '../../core/base/errors.js';
import type { Instant } from '../../core/base/ids.js';
import { splitIntoChunks } from '../../core/base/in-flight.js';
import type { MetricPoints } from '../../core/scaling/read-points.js';
import type { MetricQuery, MetricReader } from '../../ports/metric-reader.js';
import { isThrottling } from '../is-throttling.js';
import { isOutcomeUnknownError } from '../lost-answer.js';

/** The GetMetricData limit on queries per call (CloudWatch API Reference). */
const AT_ONCE = 500;

/** Reads hundreds of metrics per call with GetMetricData, which is billed by the metric. */
export function cloudWatchMetrics(client: CloudWatchClient): MetricReader {
  return {
    points: async (queries, count, now) => {
      const found = new Map<MetricQuery, MetricPoints | undefined>();
      // Periods are aligned to the request's start time, so each period length needs its own call.
      for (const periodSeconds of new Set(queries.map((query) => query.periodSeconds))) {
        const alike = queries.filter((query) => query.periodSeconds === periodSeconds);
        for (const some of splitIntoChunks(alike, AT_ONCE)) {
          const read = await readSome(client, some, { periodSeconds, count, now });
          some.forEach((query, index) => {
            found.set(query, read[index]);
          });
        }
      }
      return queries.map((query) => found.get(query));
    },
  };
}

/** Reads a batch of metrics. One invalid query fails the whole call, so a failed batch is split in half and retried. */
const readSome = async (
  client: CloudWatchClient,
  queries: readonly MetricQuery[],
  span: Span,
): Promise<readonly (MetricPoints | undefined)[]> => {
  try {
    const results = await resultsOf(client, queries, span);
    return queries.map((_, index) => pointsOf(results.get(idOf(index)), span));
  } catch (error) {
    if (!isInvalid(error)) throw metricError(error);
    if (queries.length === 1) return [undefined];
    const half = Math.ceil(queries.length / 2);
    return [
      ...(await readSome(client, queries.slice(0, half), span)),
      ...(await readSome(client, queries.slice(half), span)),
    ];
  }
};

const idOf = (index: number): string => `m${index}`;

/** The last `count` full periods before `now`. */
interface Span {
  readonly periodSeconds: number;
  readonly count: number;
  readonly now: Instant;
}

/** The start of the period that is `back` periods before the current one. */
const startOf = ({ periodSeconds, now }: Span, back: number): Instant =>
  (Math.floor(now / (periodSeconds * 1000)) - back) * periodSeconds * 1000;

interface Result {
  readonly values: ReadonlyMap<Instant, number>;
  readonly isWhole: boolean;
}

const resultsOf = async (
  client: CloudWatchClient,
  queries: readonly MetricQuery[],
  span: Span,
): Promise<ReadonlyMap<string, Result>> => {
  const results = new Map<string, Result>();
  const input = {
    MetricDataQueries: queries.map(asQuery),
    StartTime: new Date(startOf(span, span.count)),
    EndTime: new Date(startOf(span, 0)),
  };
  for await (const { MetricDataResults = [] } of paginateGetMetricData({ client }, input)) {
    for (const result of MetricDataResults) {
      const id = result.Id ?? '';
      results.set(id, merged(results.get(id), result));
    }
  }
  return results;
};

const asQuery = (
  { namespace, name, dimensions, stat, periodSeconds }: MetricQuery,
  index: number,
): MetricDataQuery => ({
  Id: idOf(index),
  MetricStat: {
    Metric: {
      Namespace: namespace,
      MetricName: name,
      Dimensions: Object.entries(dimensions).map(([Name, Value]) => ({ Name, Value })),
    },
    Period: periodSeconds,
    Stat: stat,
  },
});

/** Adds one page's points to a metric's result. The points may span pages, and the status on the last page applies. */
const merged = (
  before: Result | undefined,
  { Timestamps = [], Values = [], StatusCode }: MetricDataResult,
) => ({
  values: new Map([
    ...(before?.values ?? []),
    ...Timestamps.map((time, index) => [time.getTime(), Values[index] ?? Number.NaN] as const),
  ]),
  isWhole: StatusCode === 'Complete',
});

const pointsOf = (result: Result | undefined, span: Span): MetricPoints | undefined =>
  result?.isWhole
    ? Array.from({ length: span.count }, (_, index) => result.values.get(startOf(span, span.count - index)))
    : undefined;

/** The error codes of an invalid query (CloudWatch API Reference, GetMetricData and "Common errors"). */
const INVALID: ReadonlySet<string> = new Set([
  'InvalidParameterCombination',
  'InvalidParameterCombinationException',
  'InvalidParameterValue',
  'InvalidParameterValueException',
  'ValidationError',
  'ValidationException',
]);
const DENIED: ReadonlySet<string> = new Set(['AccessDenied', 'AccessDeniedException']);

const isInvalid = (error: unknown): boolean => error instanceof Error && INVALID.has(error.name);

const metricError = (error: unknown): unknown => {
  if (!(error instanceof Error)) return error;
  const words = `metrics were not read: ${error.name}: ${error.message}`;
  if (DENIED.has(error.name)) return new RefusedError(words, { cause: error });
  if (isThrottling(error)) return new ThrottledError(words, { cause: error });
  return isOutcomeUnknownError(error) ? new UnansweredError(words, { cause: error }) : error;
};
