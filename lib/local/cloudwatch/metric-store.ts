import type { Instant } from '../../core/base/ids.js';
import type { ChangeLogOpener } from '../disk/kept-map.js';

/** One value of one metric. */
export interface LocalMetricDatum {
  readonly namespace: string;
  readonly metric: string;
  readonly dimensions: Readonly<Record<string, string>>;
  readonly value: number;
  readonly unit?: string;
  readonly at: Instant;
}

/** The statistics of one minute. */
export interface MinuteStatistics {
  readonly count: number;
  readonly sum: number;
  readonly minimum: number;
  readonly maximum: number;
  /** The minute's first `MAX_VALUES_PER_MINUTE` values, from which percentiles are computed. */
  readonly values: readonly number[];
}

type OpenBucket = { -readonly [Key in keyof MinuteStatistics]: MinuteStatistics[Key] } & {
  readonly values: number[];
};

export interface MetricSink {
  put(datum: LocalMetricDatum): void;
}

export interface MetricStore extends MetricSink {
  /** The buckets with exactly these dimensions, by their start time. */
  buckets(
    namespace: string,
    metric: string,
    dimensions: Readonly<Record<string, string>>,
  ): ReadonlyMap<Instant, MinuteStatistics>;
  /** Every metric that has data. */
  names(): readonly Omit<LocalMetricDatum, 'value' | 'at' | 'unit'>[];
  prune(before: (namespace: string) => Instant): void;
}

export const MINUTE_MS = 60_000;
const MAX_VALUES_PER_MINUTE = 1_000;

const keyOf = (namespace: string, metric: string, dimensions: Readonly<Record<string, string>>): string =>
  JSON.stringify([namespace, metric, Object.entries(dimensions).sort(([a], [b]) => (a < b ? -1 : 1))]);

/** A line of the log: one new value, or a whole series. */
type Change =
  | LocalMetricDatum
  | readonly [about: LocalMetricDatum, buckets: readonly [Instant, OpenBucket][]];

export function metricStore(openLog: ChangeLogOpener): MetricStore {
  const series = new Map<string, { about: LocalMetricDatum; buckets: Map<Instant, OpenBucket> }>();
  const none: ReadonlyMap<Instant, MinuteStatistics> = new Map();
  const add = (datum: LocalMetricDatum) => {
    const key = keyOf(datum.namespace, datum.metric, datum.dimensions);
    let known = series.get(key);
    if (!known) {
      known = { about: datum, buckets: new Map() };
      series.set(key, known);
    }
    const minute = Math.floor(datum.at / MINUTE_MS) * MINUTE_MS;
    const { value } = datum;
    const bucket = known.buckets.get(minute);
    if (!bucket) {
      known.buckets.set(minute, { count: 1, sum: value, minimum: value, maximum: value, values: [value] });
      return;
    }
    bucket.count += 1;
    bucket.sum += value;
    bucket.minimum = Math.min(bucket.minimum, value);
    bucket.maximum = Math.max(bucket.maximum, value);
    if (bucket.values.length < MAX_VALUES_PER_MINUTE) bucket.values.push(value);
  };
  const log = openLog('cloudwatch-points', {
    snapshot: (): Change[] => [...series.values()].map(({ about, buckets }) => [about, [...buckets]]),
    replay: (line) => {
      const change = line as Change;
      if ('value' in change) return add(change);
      const [about, buckets] = change;
      series.set(keyOf(about.namespace, about.metric, about.dimensions), {
        about,
        buckets: new Map(buckets),
      });
    },
  });
  return {
    put: (datum) => {
      log.append(datum);
      add(datum);
    },
    buckets: (namespace, metric, dimensions) =>
      series.get(keyOf(namespace, metric, dimensions))?.buckets ?? none,
    names: () =>
      [...series.values()].map(({ about: { namespace, metric, dimensions } }) => ({
        namespace,
        metric,
        dimensions,
      })),
    prune: (before) => {
      for (const [key, { about, buckets }] of series) {
        const oldest = before(about.namespace);
        for (const minute of buckets.keys()) if (minute < oldest) buckets.delete(minute);
        if (buckets.size === 0) series.delete(key);
      }
    },
  };
}
