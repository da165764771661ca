import type { ScheduledUpdateGroupAction as Action } from '@aws-sdk/client-auto-scaling';
import { DAY_MS, MINUTE_MS } from '../../app/window/cron-starts.js';
import { utcOffsetFunctionForZone } from '../../app/window/zone-offset.js';
import { cronFieldValues } from '../../config/keys/cron.js';
import { ianaTimeZoneName } from '../../config/keys/iana-zones.js';
import type { Instant } from '../../core/base/ids.js';
import { applicableOmittedSettings, type OmittedSetting } from './leftover.js';
import {
  actionStartTime,
  instantOfDate,
  isScheduleParsable,
  type ScheduledActionRun,
  WEEK_MS,
} from './scheduled-sizes.js';

/** The most times that a scheduled action may run in a week and still be translated into schedule windows. */
const MAX_WEEKLY_FIRINGS = 200;
const YEAR_MS = 366 * DAY_MS;

export interface WeeklyActions {
  /** The firings in order. Their `at` counts from the start of Sunday in `timeZone`. */
  readonly firings: readonly ScheduledActionRun[];
  readonly timeZone: string;
  readonly hasSummerTime: boolean;
  /** The recurring actions that are not part of `firings`. */
  readonly omitted: readonly Action[];
  readonly left: readonly OmittedSetting[];
}

/** The actions that repeat every week, in the first one's time zone. */
export function weeklyActions(actions: readonly Action[], now: Instant): WeeklyActions {
  const judged = actions.map((action) => ({ action, why: whyNotWeekly(action, now) }));
  const weekly = judged.flatMap(({ action, why }) => (why === undefined ? [action] : []));
  const zone = zoneOf(weekly[0]);
  const offsets = offsetsOf(zone, now);
  const shifted = weekly.map((action) => {
    const own = offsetsOf(zoneOf(action), now);
    const [shift = 0, ...later] = offsets.map((offset, index) => offset - (own[index] ?? 0));
    return { action, shift, drifts: later.some((other) => other !== shift) };
  });
  const named = ({ ScheduledActionName }: Action) => `scheduled action ${ScheduledActionName}`;
  return {
    firings: shifted
      .flatMap(({ action, shift }) =>
        timesOfWeek(action).map((at) => ({ at: (at + shift + WEEK_MS) % WEEK_MS, action })),
      )
      .sort((one, other) => one.at - other.at),
    timeZone: offsets.every((offset) => offset === 0) ? 'UTC' : zone,
    hasSummerTime: new Set(offsets).size > 1,
    omitted: judged.flatMap(({ action, why }) => (why !== undefined && action.Recurrence ? [action] : [])),
    left: [
      ...judged.flatMap(({ action, why }) => (why === undefined ? [] : [{ setting: named(action), why }])),
      ...shifted.flatMap(({ action, drifts }) =>
        applicableOmittedSettings(
          [
            drifts,
            named(action),
            `its time zone is ${zoneOf(action)}, that of the schedules ${zone}; its time was converted, and is off when summer time begins or ends`,
          ],
          [action.EndTime !== undefined, named(action), endsText(action)],
        ),
      ),
    ],
  };
}

const zoneOf = (action: Action | undefined): string => ianaTimeZoneName(action?.TimeZone || 'UTC') ?? 'UTC';

/** A zone's offset now and in each week of the coming year. */
const offsetsOf = (zone: string, now: Instant): readonly number[] => {
  const offset = zone === 'UTC' ? () => 0 : utcOffsetFunctionForZone(zone);
  return Array.from({ length: 53 }, (_, week) => offset(now + week * WEEK_MS));
};

const dateText = (at: Instant | undefined): string =>
  at === undefined ? 'a time' : new Date(at).toISOString();

const endsText = ({ EndTime }: Action): string =>
  `it ends at ${dateText(instantOfDate(EndTime))}; a schedule stays until a commit removes it`;

const whyNotWeekly = (action: Action, now: Instant): string | undefined => {
  const { Recurrence, TimeZone, EndTime } = action;
  const start = actionStartTime(action);
  if (!Recurrence) return `it happens once, at ${dateText(start)}; use \`holdfast group scale --for\` then`;
  if ((instantOfDate(EndTime) ?? Number.POSITIVE_INFINITY) < now + YEAR_MS) return endsText(action);
  // An action that is already active may report its next run as its start. So only a start more than a week ahead, plus an hour for
  // daylight saving time, counts as in the future.
  if (start !== undefined && start > now + WEEK_MS + 60 * MINUTE_MS)
    return `it does not fire before ${dateText(start)}; write a schedule for it then`;
  if (!isScheduleParsable(action) || ianaTimeZoneName(TimeZone || 'UTC') === undefined)
    return `"${Recurrence}" in ${TimeZone || 'UTC'} cannot be read here; write a schedule for it`;
  const { length } = timesOfWeek(action);
  if (length === 0) return `"${Recurrence}" does not repeat weekly; write a schedule for it`;
  return length > MAX_WEEKLY_FIRINGS
    ? `"${Recurrence}" comes more than ${MAX_WEEKLY_FIRINGS} times a week; write a schedule for it`
    : undefined;
};

/** Times since the start of Sunday at which an action fires; none where it names days of the month or months. */
const timesOfWeek = ({ Recurrence = '' }: Action): readonly number[] => {
  const [minutes, hours, dates, months, days] = (cronFieldValues(Recurrence) ?? []).map((all) => [
    ...new Set(all),
  ]);
  const [, , date, , day] = Recurrence.trim().split(/\s+/);
  // With both a day of the month and one of the week, cron fires on either.
  if (dates?.length !== 31 || months?.length !== 12 || (date !== '*' && day !== '*')) return [];
  return [...new Set(days?.map((number) => number % 7))].flatMap((number) =>
    (hours ?? []).flatMap((hour) =>
      (minutes ?? []).map((minute) => number * DAY_MS + (hour * 60 + minute) * MINUTE_MS),
    ),
  );
};
