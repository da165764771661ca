import type { Instant } from '../core/base/ids.js';
import type { MetricPoints } from '../core/scaling/read-points.js';

/** One CloudWatch metric, in periods of whole minutes. */
export interface MetricQuery {
  readonly namespace: string;
  readonly name: string;
  readonly dimensions: Readonly<Record<string, string>>;
  /** `Sum`, `Average`, `p99` and so on. */
  readonly stat: string;
  readonly periodSeconds: number;
}

/** Metrics of this account and region. */
export interface MetricReader {
  /**
   * The last `count` full periods of each metric before `now`. A metric that CloudWatch failed to read is `undefined`.
   * A metric that has no data, or does not exist, has points without values.
   * @throws {RefusedError} when the control plane may not read metrics.
   * @throws {ThrottledError} {UnansweredError}
   */
  points(
    queries: readonly MetricQuery[],
    count: number,
    now: Instant,
  ): Promise<readonly (MetricPoints | undefined)[]>;
}
