import type { Instant } from '../base/ids.js';
import {
  type AlarmStates,
  type ScalingInput,
  type ScalingPolicy,
  sizeByLoadsAndRules,
} from './follow-rules.js';
import type { RecentLoad } from './load-source.js';
import type { ScalingState } from './scaled.js';

/** The state that the sweep needs for a group that tracks its load. */
export interface LoadTrackingState extends ScalingPolicy, Pick<ScalingInput, 'limits' | 'held'> {
  readonly scaled: ScalingState;
  /** How often the load is read; absent: in each sweep. */
  readonly everySeconds?: number;
}

/** A reading of a group's loads and alarms. */
export interface LoadAndAlarmReading {
  readonly totals: readonly RecentLoad[];
  readonly alarms?: AlarmStates;
}

/** Whether the sweep's reading needs a pass: it would change the size or the scale-in timers. */
export const hasLoadChanged = (
  { scaled, ...followed }: LoadTrackingState,
  seen: LoadAndAlarmReading,
  now: Instant,
): boolean =>
  !isSameScalingState(
    scaled,
    sizeByLoadsAndRules(scaled, { ...followed, ...seen, declared: scaled.size, now }),
  );

/** Whether two autoscaling states are equal by value, whatever the order of the stored keys. */
export const isSameScalingState = (one: ScalingState | undefined, other: ScalingState | undefined): boolean =>
  JSON.stringify(partsOf(one)) === JSON.stringify(partsOf(other));

const partsOf = (scaled: ScalingState | undefined): unknown =>
  scaled && [
    scaled.size,
    scaled.since,
    scaled.because,
    [scaled.below?.since, scaled.below?.need],
    [scaled.less?.since, scaled.less?.need],
    [scaled.kept?.need, scaled.kept?.by],
    [scaled.shrinks?.at, scaled.shrinks?.need],
    [scaled.left?.size, scaled.left?.at],
    scaled.swings,
    [scaled.range?.low, scaled.range?.high].map((filled) => [filled?.instances, filled?.at]),
    scaled.unheld,
    scaled.blindSince,
    scaled.alarms?.map(({ name, adds, changedAt, overAt }) => [name, adds, changedAt, overAt]),
    partsOf(scaled.lifted?.to),
    partsOf(scaled.lifted?.load),
  ];
