import type { InstanceId } from '../base/ids.js';
import { targetGroupName } from '../text/target-group-name.js';

/** A source of load that a group's instances share. */
export type LoadSource = QueueSource | TargetGroupSource | MetricSource | CpuSource;

/** An SQS queue by its URL: messages, visible and in flight. */
export interface QueueSource {
  readonly queue: string;
}

/** A target group of an Application Load Balancer by its ARN: requests a minute. */
export interface TargetGroupSource {
  readonly targetGroup: string;
}

/** A CloudWatch metric that gives the group's total per minute. */
export interface MetricSource {
  readonly metric: {
    readonly namespace: string;
    readonly name: string;
    readonly dimensions: Readonly<Record<string, string>>;
    readonly stat: string;
    /** `zero`: missing data means no load, for a metric that stops while its source is idle. */
    readonly whenMissing: 'unknown' | 'zero';
  };
}

/** The members' CPU use, in per cent of one instance. Each pass fills in the sample, since a spec does not know the members. */
export interface CpuSource {
  readonly cpu: CpuSample;
}

/** A source, and how much of its load one instance takes. */
export type TrackedLoad = LoadSource & { readonly perInstance: number };

/**
 * Whether the source is scaled by forecast under `Scaling.Short`. A queue is not, because it holds its work until an instance takes
 * it, so nothing is lost for lack of capacity.
 */
export const isForecastableSource = (source: LoadSource): boolean => !('queue' in source);

/** The last part of a queue's URL. */
export const queueName = (url: string): string => url.split('/').at(-1) ?? url;

/** Names a load in a few words, such as `messages in jobs`. */
export const loadSourceText = (source: LoadSource): string => {
  if ('queue' in source) return `messages in ${queueName(source.queue)}`;
  if ('targetGroup' in source) return `requests a minute to ${targetGroupName(source.targetGroup)}`;
  if ('cpu' in source) return '% of CPU';
  const { namespace, name, dimensions } = source.metric;
  return `of ${[`${namespace}/${name}`, ...Object.values(dimensions)].join(' ')}`;
};

/** The members whose CPU use represents the group's. */
export interface CpuSample {
  readonly instances: readonly InstanceId[];
  /** How many members have been in service long enough to count. */
  readonly of: number;
  /** Other members have just entered service, and their share of the load is not known yet. */
  readonly warming?: true;
}

/** The recent load of a tracked source; `undefined` when unknown. */
export type RecentLoad = number | LoadBounds | undefined;

/** Whether a metric's recent load is known without a gap. */
export const isLoadComplete = (total: RecentLoad): boolean =>
  typeof total === 'object' && total.most !== undefined;

/**
 * Whether a load is unknown: it has no upper bound, and that is not just because members are warming up or a forecaster is new. The
 * size, `Fallback` and the status all use this definition.
 */
export const isLoadUnknown = (total: RecentLoad): boolean =>
  total === undefined || (typeof total === 'object' && total.most === undefined && !total.isSettling);

/** The lower and upper bound over the last minutes. `most` is absent if the data has a gap. */
export interface LoadBounds {
  readonly least: number;
  readonly most?: number;
  /** The source's forecast; set only in a group with `Scaling.Short`. */
  readonly forecast?: LoadForecast;
  /** The source could not be read. Only the forecast of a rise that its learned pattern expects is available. */
  readonly isUnread?: true;
  /** `most` is absent only for some minutes, while members warm up or a forecaster begins. */
  readonly isSettling?: true;
}

/** The capacity that a source is expected to need when an instance that is launched now is in service. */
export interface LoadForecast {
  /** The expected load, in instances. */
  readonly expected: number;
  /** The instances to have: the expected load and a reserve. */
  readonly size: number;
  /** The number of minutes that the forecaster has learned from. */
  readonly minutes: number;
  /**
   * The number of instances that the newest data point needs; set while a learned pattern is in use. The group does not scale in
   * below it.
   */
  readonly latest?: number;
  /** The expected load is a rise that the pattern plans, and not yet the measured one. */
  readonly isPlanned?: true;
}
