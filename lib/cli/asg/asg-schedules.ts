import type { ScheduledUpdateGroupAction as Action } from '@aws-sdk/client-auto-scaling';
import { DAY_MS, MINUTE_MS } from '../../app/window/cron-starts.js';
import type { ScalingProperties } from '../../config/keys/scaling.js';
import type { Instant } from '../../core/base/ids.js';
import { clampToSizeLimits } from '../../core/scaling/size-limits.js';
import { type AsgFacts, isAsgProcessSuspended } from './asg-facts.js';
import type { TranslatedScalingPolicies } from './asg-policies.js';
import { applicableOmittedSettings, type OmittedSetting, toDocumentDuration } from './leftover.js';
import {
  type AsgSizes,
  actionRunsInComingWeek,
  areSizesEqual,
  DESIRED_CAPACITY_HOLD_MS,
  highestSizes,
  type ScheduledActionRun,
  setDesiredCapacityToMinimum,
  sizeChangesFromActionRuns,
  sizesAfterAction,
  WEEK_MS,
} from './scheduled-sizes.js';
import { sizeDifferencesInWeek } from './week-differences.js';
import { type WeeklyActions, weeklyActions } from './weekly-actions.js';

/** A document's limit on schedules. */
const MAX_SCHEDULE_WINDOWS = 50;
const DAYS = ['SUN', 'MON', 'TUE', 'WED', 'THU', 'FRI', 'SAT'];

type Load = Pick<TranslatedScalingPolicies, 'followsLoad' | 'needsInstance'>;
type Window = NonNullable<ScalingProperties['Schedules']>[number];

export interface TranslatedSchedules {
  readonly size: number;
  readonly keys: Pick<ScalingProperties, 'Min' | 'Max' | 'Schedules'>;
  readonly left: readonly OmittedSetting[];
}

/** The time from one change of the sizes to the next. */
interface Stretch {
  /** The milliseconds since the start of Sunday. */
  readonly from: number;
  readonly length: number;
  readonly sizes: AsgSizes;
}

/**
 * Translates scheduled actions into a group's size, limits and schedules. An action sets sizes that hold until the next action,
 * whereas a Holdfast schedule is a time window with its own limits; so the sizes that hold longest in a week become the group's
 * own, and each other period becomes a window. If windows could keep the group too small, none are written, and the largest sizes
 * always apply.
 */
export function translateScheduledActions(
  { group, schedules }: AsgFacts,
  load: Load,
  now: Instant,
): TranslatedSchedules {
  const { MinSize: min = 0, MaxSize: max = 0, DesiredCapacity: desired = min } = group;
  const today: AsgSizes = { min, max, desired };
  const isOff = isAsgProcessSuspended(group, 'ScheduledActions');
  const actions = isOff ? [] : schedules;
  const weekly = weeklyActions(actions, now);
  const stretches = stretchesOf(weekly.firings, today, load.followsLoad);
  const cycle = stretches.length > 1 ? asWindows(stretches, weekly, today, load) : undefined;
  const whyNot = whyNoWindows(weekly, stretches, cycle);
  const plan = (whyNot === undefined ? cycle : undefined) ?? largest(actions, today, load, now);
  const lifting = new Set(
    weekly.firings.flatMap(({ action }) =>
      (action.DesiredCapacity ?? action.MinSize) === action.MinSize ? [] : [action.ScheduledActionName],
    ),
  );
  return {
    ...plan,
    left: [
      ...weekly.left,
      ...applicableOmittedSettings(
        [
          isOff && schedules.length > 0,
          `scheduled action ${names(schedules)}`,
          'it is not in force, as the process ScheduledActions is suspended',
        ],
        [
          whyNot !== undefined,
          'scheduled actions',
          `${whyNot}. So the document has no Schedules, and keeps the largest sizes of today and the coming week`,
        ],
        [
          load.followsLoad && whyNot === undefined && lifting.size > 0,
          `DesiredCapacity of ${[...lifting].join(', ')}`,
          `it is the Min for ${toDocumentDuration(DESIRED_CAPACITY_HOLD_MS / 1000)}, and lowers nothing; then the load decides between the limits`,
        ],
        [
          weekly.hasSummerTime && (plan.keys.Schedules ?? []).length > 0 && cycle?.spansNight === true,
          `time zone ${weekly.timeZone}`,
          'a Duration is elapsed time, so a window that is open when the clocks change closes an hour early or late',
        ],
      ),
      ...plan.left,
      ...sizeDifferencesInWeek({ actions, today, followsLoad: load.followsLoad }, plan, now),
    ],
  };
}

const names = (actions: readonly Action[]): string =>
  actions.map(({ ScheduledActionName }) => ScheduledActionName).join(', ');

const whyNoWindows = (
  { omitted, firings }: WeeklyActions,
  stretches: readonly Stretch[],
  cycle: TranslatedSchedules | undefined,
): string | undefined => {
  if (firings.length === 0) return undefined;
  const raising = omitted.filter((action) =>
    stretches.some(
      ({ sizes }) => !areSizesEqual(highestSizes([sizes, sizesAfterAction(sizes, action)]), sizes),
    ),
  );
  if (raising.length > 0) return `the others would shrink the group without ${names(raising)}`;
  if (cycle === undefined)
    return 'they always set the same sizes, so something else must change them in between';
  return (cycle.keys.Schedules ?? []).length > MAX_SCHEDULE_WINDOWS
    ? `they need more than ${MAX_SCHEDULE_WINDOWS} windows`
    : undefined;
};

/** Splits a typical week into periods in which the scheduled actions leave the sizes unchanged. */
const stretchesOf = (
  firings: readonly ScheduledActionRun[],
  today: AsgSizes,
  followsLoad: boolean,
): readonly Stretch[] => {
  // Four weeks are simulated. The first two establish the sizes that an action leaves unchanged, the third is the result, and the
  // fourth gives the end of its last period.
  const weeks = [-2, -1, 0, 1].flatMap((week) =>
    firings.map(({ at, action }) => ({ at: at + week * WEEK_MS, action })),
  );
  const week = sizeChangesFromActionRuns(weeks, today, followsLoad).filter(
    ({ at }) => at >= 0 && at < WEEK_MS,
  );
  const starts = week.filter(({ sizes }, index) => !areSizesEqual(sizes, week.at(index - 1)?.sizes ?? sizes));
  if (starts.length === 0) return week.slice(0, 1).map(({ sizes }) => ({ from: 0, length: WEEK_MS, sizes }));
  return starts.map(({ at, sizes }, index) => ({
    from: at,
    length: (starts[index + 1]?.at ?? (starts[0]?.at ?? 0) + WEEK_MS) - at,
    sizes,
  }));
};

/**
 * Returns the largest size and limits of today and the coming week, to apply at all times. An action that happens once does not
 * count.
 */
const largest = (
  actions: readonly Action[],
  today: AsgSizes,
  load: Load,
  now: Instant,
): TranslatedSchedules => {
  const firings = actionRunsInComingWeek(
    actions.filter(({ Recurrence }) => Recurrence),
    now,
  );
  const sizes = highestSizes([
    today,
    ...sizeChangesFromActionRuns(firings, today, false).map(({ sizes }) => sizes),
  ]);
  const { min, max } = awake(sizes, load);
  return {
    size: clampToSizeLimits(sizes.desired, { min, max }),
    keys: { Min: min, Max: max },
    left: raisedNote(min !== sizes.min),
  };
};

/**
 * Raises a minimum of 0 to 1 if the group scales only on CPU or requests, which cannot start a group that has no instance. A group
 * that is turned off stays off.
 */
const awake = (sizes: AsgSizes, { needsInstance }: Load): AsgSizes =>
  needsInstance && sizes.min === 0 && sizes.max > 0
    ? setDesiredCapacityToMinimum({ ...sizes, min: 1 })
    : sizes;

const raisedNote = (isRaised: boolean): readonly OmittedSetting[] =>
  applicableOmittedSettings([
    isRaised,
    'MinSize 0',
    'without an instance in service there are no requests and no CPU, so nothing would start the group again: Min is 1',
  ]);

const asWindows = (
  original: readonly Stretch[],
  { timeZone }: WeeklyActions,
  today: AsgSizes,
  load: Load,
): TranslatedSchedules & { readonly spansNight: boolean } => {
  const stretches = original.map((stretch) => ({ ...stretch, sizes: awake(stretch.sizes, load) }));
  const base = longest(stretches) ?? today;
  const size = clampToSizeLimits(load.followsLoad ? today.desired : base.desired, base);
  const windows = new Map<string, { days: number[]; at: number; length: number; limits: Limits }>();
  for (const { from, length, sizes } of stretches) {
    const limits = limitsOf(sizes, base, size, load);
    if (Object.keys(limits).length === 0) continue;
    const at = from % DAY_MS;
    const key = JSON.stringify([at, length, limits]);
    const window = windows.get(key) ?? { days: [], at, length, limits };
    window.days.push(Math.floor(from / DAY_MS));
    windows.set(key, window);
  }
  const Schedules = [...windows.values()].map(({ days, at, length, limits }): Window => {
    const minutes = at / MINUTE_MS;
    return {
      Cron: `${minutes % 60} ${Math.floor(minutes / 60)} * * ${daysText(days)}`,
      Duration: toDocumentDuration(length / 1000),
      ...(timeZone === 'UTC' ? {} : { TimeZone: timeZone }),
      ...limits,
    };
  });
  return {
    size,
    keys: { Min: base.min, Max: base.max, ...(Schedules.length > 0 && { Schedules }) },
    left: raisedNote(original.some(({ sizes }) => awake(sizes, load) !== sizes)),
    // Whether a window touches the hours between midnight and 04:00, in which daylight saving time changes the clocks.
    spansNight: [...windows.values()].some(({ at, length }) => at < 240 * MINUTE_MS || at + length >= DAY_MS),
  };
};

/**
 * Returns the sizes that apply for the longest time in a week, the smaller ones in a tie. Sizes with a maximum of 0 are never
 * chosen, so that a scheduled shutdown becomes a window and not the group's own `Max: 0`.
 */
const longest = (stretches: readonly Stretch[]): AsgSizes | undefined => {
  const times = new Map<string, { sizes: AsgSizes; time: number }>();
  for (const { sizes, length } of stretches) {
    const key = `${sizes.min} ${sizes.max} ${sizes.desired}`;
    if (sizes.max > 0) times.set(key, { sizes, time: (times.get(key)?.time ?? 0) + length });
  }
  return [...times.values()].sort(
    (one, other) => other.time - one.time || one.sizes.desired - other.sizes.desired,
  )[0]?.sizes;
};

type Limits = Pick<Window, 'Min' | 'Max'>;

/**
 * Returns the `Min` and `Max` of a schedule window that gives the group these sizes. A group that tracks no metric keeps its
 * declared size, so the limits are moved to force the desired one.
 */
const limitsOf = (
  sizes: AsgSizes,
  base: AsgSizes,
  size: number,
  { followsLoad, needsInstance }: Load,
): Limits => {
  const { desired } = sizes;
  const Min = !followsLoad && desired > size ? desired : sizes.min;
  const Max = !followsLoad && desired < size ? desired : sizes.max;
  // `Min: 0` is left out for a group that scales only on CPU or requests, because a commit would refuse it. `Max: 0` already lowers
  // the minimum.
  const isImplied = needsInstance && Max === 0;
  return { ...(Min !== base.min && !isImplied && { Min }), ...(Max !== base.max && { Max }) };
};

/** Formats days of the week for cron: `MON-FRI`, `SAT-SUN`, `MON,WED`, or `*`. */
const daysText = (days: readonly number[]): string => {
  const fromMonday = [...new Set(days)].map((day) => (day + 6) % 7).sort((one, other) => one - other);
  if (fromMonday.length === 7) return '*';
  const names = fromMonday.map((day) => DAYS[(day + 1) % 7] ?? '');
  const isRange = names.length > 1 && (fromMonday.at(-1) ?? 0) - (fromMonday[0] ?? 0) === names.length - 1;
  return isRange ? `${names[0]}-${names.at(-1)}` : names.join(',');
};
