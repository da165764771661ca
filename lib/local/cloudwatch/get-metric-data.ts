import {
  type GetMetricDataCommandInput,
  type GetMetricDataCommandOutput,
  InvalidParameterValueException,
} from '@aws-sdk/client-cloudwatch';
import { metricPoints } from './alarm.js';
import { type MetricStore, MINUTE_MS } from './metric-store.js';

/** The most queries in one call (CloudWatch API Reference, GetMetricData, `MetricDataQueries`). */
const MAX_METRIC_DATA_QUERIES = 500;

/**
 * Emulates GetMetricData, without metric math. As its API Reference specifies, the start is rounded down to the minute,
 * periods are counted from it, the end is exclusive, and the newest values come first. Periods without data are
 * omitted, and an unknown metric has no values. The results are paginated.
 */
export function getMetricData(
  store: MetricStore,
  input: GetMetricDataCommandInput,
  pageSize: number,
): Omit<GetMetricDataCommandOutput, '$metadata'> {
  const queries = input.MetricDataQueries ?? [];
  if (queries.length === 0 || queries.length > MAX_METRIC_DATA_QUERIES)
    throw invalid(`MetricDataQueries has ${queries.length} items; give 1 to ${MAX_METRIC_DATA_QUERIES}`);
  const [start, end] = [input.StartTime?.getTime() ?? Number.NaN, input.EndTime?.getTime() ?? Number.NaN];
  if (!(start < end)) throw invalid('StartTime must be less than EndTime');
  const from = Math.floor(start / MINUTE_MS) * MINUTE_MS;
  const first = input.NextToken === undefined ? 0 : Number(input.NextToken);
  const next = first + pageSize;
  return {
    MetricDataResults: queries.slice(first, next).map(({ Id, MetricStat }) => {
      if (MetricStat === undefined)
        throw invalid(`query "${Id}" has no MetricStat; metric math is not supported here`);
      const period = MetricStat.Period ?? 60;
      const count = Math.ceil((end - from) / (period * 1000));
      const known = metricPoints(store, MetricStat, count, from + count * period * 1000).flatMap(
        (value, index) =>
          value === undefined ? [] : [{ value, at: new Date(from + index * period * 1000) }],
      );
      const newestFirst = input.ScanBy === 'TimestampAscending' ? known : known.toReversed();
      return {
        Id,
        Label: MetricStat.Metric?.MetricName,
        Timestamps: newestFirst.map(({ at }) => at),
        Values: newestFirst.map(({ value }) => value),
        StatusCode: 'Complete',
      };
    }),
    Messages: [],
    ...(next < queries.length && { NextToken: String(next) }),
  };
}

const invalid = (message: string) =>
  new InvalidParameterValueException({ message, $metadata: { httpStatusCode: 400 } });
