import { CronPattern } from 'croner';
import type { Instant } from '../../core/base/ids.js';
import { utcOffsetFunctionForZone } from './zone-offset.js';

export const MINUTE_MS = 60_000;
export const DAY_MS = 86_400_000;
/**
 * If a time zone has the same UTC offset at both ends of this period, its clocks did not change in between. No zone changes them
 * and back within a week.
 */
const WEEK_MS = 7 * DAY_MS;

/** A span in which a window is open: from `open` to just before `close`. */
export interface WindowSpan {
  readonly open: Instant;
  readonly close: Instant;
}

export const utcMidnightOf = (at: Instant): Instant => Math.floor(at / DAY_MS) * DAY_MS;

/** How to treat the cron times that a daylight saving change skips or repeats. */
interface ChangeRule {
  /** A time that the clock change skips still fires, right after the gap. */
  readonly keepsSkipped: boolean;
  readonly repeats: boolean;
}

/** The start times of a cron expression in a time zone. A day is given as the UTC midnight of its date. */
export interface ParsedCronSchedule {
  /** The minutes of the day at which the expression fires, ascending, from 0 to 1,439. They are the same on every matching day. */
  readonly minutes: readonly number[];
  isOn(day: Instant): boolean;
  /** The zone's offset on and around a day, in milliseconds; `undefined` when the clocks change near it. */
  steadyOffset(day: Instant): number | undefined;
  /** The cron expression has neither a `*` nor a step in its minute and hour fields. */
  readonly isFixedTime: boolean;
  /**
   * Returns the times at which the expression fires on a matching day, ascending, each with its wall-clock minute. It handles days
   * on which the clocks change.
   */
  timesOn(day: Instant, rule?: ChangeRule): readonly { readonly at: Instant; readonly wall: number }[];
}

const cronStartsCache = new Map<string, ParsedCronSchedule>();

/**
 * Parses a cron expression of five fields. The result is cached, as a pass needs the same few again and again.
 *
 * When the clocks go forward or back, the rule is that of cron(8), which croner calls `no-wildcard`. With fixed times (no `*` and
 * no step in minute and hour), a skipped time starts right after the gap, and a repeated time starts only the first time. With any
 * other expression, a skipped time is left out, and a repeated time starts twice.
 * @throws {TypeError} when croner does not understand the expression; {RangeError} for an unknown zone.
 */
export const parseCronSchedule = (cron: string, timeZone: string): ParsedCronSchedule => {
  const key = `${timeZone} ${cron}`;
  const starts = cronStartsCache.get(key) ?? parseCronStarts(cron, timeZone);
  cronStartsCache.set(key, starts);
  return starts;
};

const parseCronStarts = (cron: string, timeZone: string): ParsedCronSchedule => {
  const pattern = new CronPattern(cron, timeZone, { mode: '5-part', fixedTimeRule: 'no-wildcard' });
  const offset = utcOffsetFunctionForZone(timeZone);
  const minutes = Array.from({ length: 1440 }, (_, minute) => minute).filter(
    (minute) => pattern.hour[Math.floor(minute / 60)] && pattern.minute[minute % 60],
  );
  const isFixedTime = Boolean(pattern.isFixedTime);
  let stretch = { from: 0, to: 0, offset: 0 };
  return {
    minutes,
    isOn: (day) => isOn(pattern, new Date(day)),
    steadyOffset: (day) => {
      const [from, to] = [day - DAY_MS, day + 2 * DAY_MS];
      if (from >= stretch.from && to <= stretch.to) return stretch.offset;
      const before = offset(from);
      if (before !== offset(to)) return undefined;
      if (before === offset(to + WEEK_MS)) stretch = { from, to: to + WEEK_MS, offset: before };
      return before;
    },
    isFixedTime,
    timesOn: (day, { keepsSkipped, repeats } = { keepsSkipped: isFixedTime, repeats: !isFixedTime }) => {
      const [before, after] = [offset(day - DAY_MS), offset(day + 2 * DAY_MS)];
      const change = changeWithin(offset, day - DAY_MS, day + 2 * DAY_MS);
      const times: { at: Instant; wall: number }[] = [];
      for (const minute of minutes) {
        const wall = day + minute * MINUTE_MS;
        const comesBefore = wall - before < change;
        const comesAfter = wall - after >= change;
        if (comesBefore) times.push({ at: wall - before, wall: minute });
        if (comesAfter && (repeats || !comesBefore)) times.push({ at: wall - after, wall: minute });
        if (!comesBefore && !comesAfter && keepsSkipped) times.push({ at: change, wall: minute });
      }
      return times.sort((a, b) => a.at - b.at);
    },
  };
};

/** Whether the pattern matches this date. If both day of month and day of week are given, either may match. */
const isOn = (pattern: CronPattern, date: Date): boolean => {
  if (!pattern.month[date.getUTCMonth()]) return false;
  const inMonth = Boolean(pattern.day[date.getUTCDate() - 1]);
  const inWeek = Boolean(pattern.dayOfWeek[date.getUTCDay()]);
  return pattern.starDOM || pattern.starDOW ? inMonth && inWeek : inMonth || inWeek;
};

/** Finds the first minute after the clock change between `from` and `to`. The UTC offset must change exactly once in that period. */
const changeWithin = (offset: (at: Instant) => number, from: Instant, to: Instant): Instant => {
  const after = offset(to);
  let [low, high] = [from, to];
  while (high - low > MINUTE_MS) {
    const middle = low + Math.floor((high - low) / 2 / MINUTE_MS) * MINUTE_MS;
    if (offset(middle) === after) high = middle;
    else low = middle;
  }
  return high;
};
