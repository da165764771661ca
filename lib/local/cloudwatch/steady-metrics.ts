import type { Instant } from '../../core/base/ids.js';
import { type LocalMetricDatum, type MetricStore, MINUTE_MS } from './metric-store.js';

/** A metric's identity. */
export type MetricIdentity = Pick<LocalMetricDatum, 'namespace' | 'metric' | 'dimensions'>;

/** A metric that reports the same value for each minute from `from` on. It is plain JSON. */
export interface ConstantMetric extends MetricIdentity {
  readonly value: number;
  /** The first minute that has not been reported yet. */
  readonly from: Instant;
}

/** Metrics that are published every minute with their last set value. */
export interface ConstantMetrics {
  /** Sets the value from the current minute on. `undefined` stops the metric. */
  set(names: MetricIdentity, value: number | undefined): void;
  value(names: MetricIdentity): number | undefined;
  /** Publishes the values for all completed minutes. */
  report(): void;
  all(): readonly ConstantMetric[];
  restore(metrics: readonly ConstantMetric[]): void;
}

/** The longest gap that is filled in afterwards. */
const MAX_METRIC_BACKFILL_MS = 60 * MINUTE_MS;

export function constantMetrics(store: MetricStore, now: () => Instant): ConstantMetrics {
  const known = new Map<string, ConstantMetric>();
  const thisMinute = (): Instant => Math.floor(now() / MINUTE_MS) * MINUTE_MS;
  const report = (): void => {
    const end = thisMinute();
    for (const [key, steady] of known) {
      const { namespace, metric, dimensions, value, from } = steady;
      for (let at = Math.max(from, end - MAX_METRIC_BACKFILL_MS); at < end; at += MINUTE_MS)
        store.put({ namespace, metric, dimensions, value, at });
      known.set(key, { ...steady, from: Math.max(from, end) });
    }
  };
  return {
    set: (names, value) => {
      report();
      if (value === undefined) known.delete(keyOf(names));
      else known.set(keyOf(names), { ...names, value, from: thisMinute() });
    },
    value: (names) => known.get(keyOf(names))?.value,
    report,
    all: () => [...known.values()],
    restore: (metrics) => {
      for (const one of metrics) {
        // Publishing resumes after the metric's newest stored data point, because the saved `from` may be older than that.
        const newest = Math.max(0, ...store.buckets(one.namespace, one.metric, one.dimensions).keys());
        known.set(keyOf(one), { ...one, from: Math.max(one.from, newest + MINUTE_MS) });
      }
    },
  };
}

const keyOf = ({ namespace, metric, dimensions }: MetricIdentity): string =>
  JSON.stringify([namespace, metric, Object.entries(dimensions).sort(([a], [b]) => (a < b ? -1 : 1))]);
