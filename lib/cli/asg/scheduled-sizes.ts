import type { ScheduledUpdateGroupAction as Action } from '@aws-sdk/client-auto-scaling';
import { DAY_MS, MINUTE_MS, parseCronSchedule } from '../../app/window/cron-starts.js';
import { cronExpressionError } from '../../config/keys/cron.js';
import { isKnownTimeZone } from '../../config/keys/time-zone.js';
import type { Instant } from '../../core/base/ids.js';

/** The sizes that the scheduled actions of an Auto Scaling group set, over time. */

export const WEEK_MS = 7 * DAY_MS;

/**
 * How long a scheduled action's desired capacity acts as the minimum of a group that tracks a metric. Afterwards the metric decides
 * the size again.
 */
export const DESIRED_CAPACITY_HOLD_MS = 15 * MINUTE_MS;

export interface AsgSizes {
  readonly min: number;
  readonly max: number;
  readonly desired: number;
}

export interface ScheduledActionRun {
  readonly at: Instant;
  readonly action: Action;
}

/** Sizes that hold until the next change. */
export interface AsgSizeChange {
  readonly at: Instant;
  readonly sizes: AsgSizes;
}

export const areSizesEqual = (one: AsgSizes, other: AsgSizes): boolean =>
  one.min === other.min && one.max === other.max && one.desired === other.desired;

export const highestSizes = (all: readonly AsgSizes[]): AsgSizes =>
  all.reduce((one, other) => ({
    min: Math.max(one.min, other.min),
    max: Math.max(one.max, other.max),
    desired: Math.max(one.desired, other.desired),
  }));

/**
 * Returns the sizes after a scheduled action has run. The User Guide ("Scheduled scaling") does not say what happens if an action
 * contradicts the current minimum, maximum or desired capacity. Here such an action lowers none of them.
 */
export const sizesAfterAction = (
  before: AsgSizes,
  { MinSize, MaxSize, DesiredCapacity }: Action,
): AsgSizes => {
  const [min, max] = [MinSize ?? before.min, MaxSize ?? before.max];
  const desired = Math.min(max, Math.max(min, DesiredCapacity ?? before.desired));
  const isConsistent = min <= max && (DesiredCapacity ?? desired) === desired;
  return isConsistent
    ? { min, max, desired }
    : highestSizes([before, { min: Math.min(min, max), max, desired }]);
};

/**
 * Returns the size changes that these runs of scheduled actions make, in time order and one for each instant. With `followsLoad` (a
 * metric drives the size) only the limits count, so `desired` equals the minimum. An action with a higher desired capacity raises
 * it for `DESIRED_CAPACITY_HOLD_MS`.
 */
export const sizeChangesFromActionRuns = (
  firings: readonly ScheduledActionRun[],
  from: AsgSizes,
  followsLoad: boolean,
): readonly AsgSizeChange[] => {
  const changes = new Map<Instant, AsgSizes>();
  let sizes = from;
  firings.forEach(({ at, action }, index) => {
    sizes = sizesAfterAction(sizes, action);
    changes.set(at, followsLoad ? setDesiredCapacityToMinimum(sizes) : sizes);
    if (!followsLoad || action.DesiredCapacity === undefined) return;
    const lifted = Math.max(sizes.min, Math.min(sizes.max, action.DesiredCapacity));
    changes.set(at, setDesiredCapacityToMinimum({ ...sizes, min: lifted }));
    if (at + DESIRED_CAPACITY_HOLD_MS < (firings[index + 1]?.at ?? Number.POSITIVE_INFINITY))
      changes.set(at + DESIRED_CAPACITY_HOLD_MS, setDesiredCapacityToMinimum(sizes));
  });
  return [...changes].map(([at, sizes]) => ({ at, sizes }));
};

export const setDesiredCapacityToMinimum = ({ min, max }: AsgSizes): AsgSizes => ({ min, max, desired: min });

/** Converts a date of the SDK to an instant. Dates of the local cloud arrive as text. */
export const instantOfDate = (date: Date | undefined): Instant | undefined =>
  date === undefined ? undefined : new Date(date).getTime();

export const actionStartTime = ({ StartTime, Time }: Action): Instant | undefined =>
  instantOfDate(StartTime ?? Time);

/** Whether the times of a scheduled action can be computed: its cron expression is valid, and its time zone is known. */
export const isScheduleParsable = ({ Recurrence, TimeZone }: Action): boolean =>
  !Recurrence || (cronExpressionError(Recurrence) === undefined && isKnownTimeZone(TimeZone || 'UTC'));

/**
 * The firings of the week after `now`, in order. API Reference, PutScheduledUpdateGroupAction: an action is performed at its `StartTime`,
 * and then by its `Recurrence` until its `EndTime`; the default time zone is UTC.
 */
export const actionRunsInComingWeek = (
  actions: readonly Action[],
  now: Instant,
): readonly ScheduledActionRun[] =>
  actions
    .filter(isScheduleParsable)
    .flatMap((action) => {
      const start = actionStartTime(action) ?? now;
      const end = Math.min(now + WEEK_MS, instantOfDate(action.EndTime) ?? Number.POSITIVE_INFINITY);
      const times = [start, ...recurrences(action, now).filter((at) => at > start)];
      return times.filter((at) => at > now && at <= end).map((at) => ({ at, action }));
    })
    .sort((one, other) => one.at - other.at);

/** Returns the times at which an action recurs, from a day before the coming week to a day after it, which covers every time zone. */
const recurrences = ({ Recurrence, TimeZone }: Action, now: Instant): readonly Instant[] => {
  if (!Recurrence) return [];
  const cron = parseCronSchedule(Recurrence.trim(), TimeZone || 'UTC');
  const days = Array.from({ length: 10 }, (_, index) => (Math.floor(now / DAY_MS) - 1 + index) * DAY_MS);
  return days.filter(cron.isOn).flatMap((day) => {
    const offset = cron.steadyOffset(day);
    return offset === undefined
      ? cron.timesOn(day).map(({ at }) => at)
      : cron.minutes.map((minute) => day + minute * MINUTE_MS - offset);
  });
};
