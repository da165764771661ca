import { showsUtc } from '../state/zone.js';

const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

/** A length of time in its two largest units, such as `3 m 20 s`; `0 s` for less than a second. */
export const twoUnitDurationText = (ms: number): string => {
  const whole = Math.max(0, Math.floor(ms / SECOND)) * SECOND;
  if (whole < MINUTE) return `${whole / SECOND} s`;
  if (whole < HOUR) return pair(whole, MINUTE, 'm', SECOND, 's');
  if (whole < DAY) return pair(whole, HOUR, 'h', MINUTE, 'm');
  return pair(whole, DAY, 'd', HOUR, 'h');
};

const pair = (ms: number, large: number, largeName: string, small: number, smallName: string): string => {
  const rest = Math.floor((ms % large) / small);
  return `${Math.floor(ms / large)} ${largeName}${rest === 0 ? '' : ` ${rest} ${smallName}`}`;
};

/** A duration in its largest unit, rounded down: `12 s`, `4 m`. */
export const oneUnitDurationText = (ms: number): string => {
  const [size, name] = unitOf(ms);
  return `${Math.max(0, Math.floor(ms / size))} ${name}`;
};

/** How long ago, in one unit: `now`, `12 s ago`, `4 m ago`. A clock that runs ahead of ours gives `now`. */
export const timeAgoText = (then: number, now: number): string =>
  now - then < 2 * SECOND ? 'now' : `${oneUnitDurationText(now - then)} ago`;

/** How long until then, rounded up: `in 12 s`, `in 4 m`, `in 1 h 3 m`, `in 3 d 1 h`; `due` when it has come. */
export const timeUntilText = (then: number, now: number): string => {
  const ms = then - now;
  if (ms <= 0) return 'due';
  const step = ms < MINUTE ? SECOND : ms < DAY ? MINUTE : HOUR;
  return `in ${twoUnitDurationText(Math.ceil(ms / step) * step)}`;
};

const unitOf = (ms: number): readonly [number, string] => {
  if (ms < MINUTE) return [SECOND, 's'];
  if (ms < HOUR) return [MINUTE, 'm'];
  return ms < DAY ? [HOUR, 'h'] : [DAY, 'd'];
};

/** Short name of the zone that times are shown in, such as `UTC`, `CET` or `GMT+1`. */
export const displayTimeZoneName = (time: number): string => {
  const parts = new Intl.DateTimeFormat('en', {
    timeZoneName: 'short',
    ...(showsUtc.value ? { timeZone: 'UTC' } : {}),
  }).formatToParts(time);
  return parts.find(({ type }) => type === 'timeZoneName')?.value ?? 'UTC';
};

/** Time of day in the zone that is shown, `14:03:22`. */
export const timeOfDayText = (time: number): string => shownIso(time).slice(11, 19);

/** The time of day, with the date if it is more than 12 hours from now. */
export const timeOrDateText = (time: number, now: number): string =>
  Math.abs(now - time) <= DAY / 2 ? timeOfDayText(time) : dateAndTimeText(time);

/** Date and time in the zone that is shown, `2026-03-01 14:03:22`. */
export const dateAndTimeText = (time: number): string => shownIso(time).slice(0, 19).replace('T', ' ');

/** The wall-clock time of the displayed zone, in ISO 8601. */
const shownIso = (time: number): string => {
  const offset = showsUtc.value ? 0 : new Date(time).getTimezoneOffset() * MINUTE;
  return new Date(time - offset).toISOString();
};
