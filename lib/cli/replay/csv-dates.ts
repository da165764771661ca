import { utcOffsetFunctionForZone } from '../../app/window/zone-offset.js';
import type { Instant } from '../../core/base/ids.js';

/** A date and a time of day, as a cell has them. */
export interface CellTimestamp {
  readonly year: number;
  readonly month: number;
  readonly day: number;
  /** Month and day may be the other way round, as in `03/04/2026`. */
  readonly isAmbiguous?: true;
  /** Milliseconds since midnight; absent if the cell has only a date. */
  readonly clock?: number;
  /** Milliseconds ahead of UTC; absent if the cell names no offset. */
  readonly offset?: number;
}

const DAY_MS = 86_400_000;
const MAX_DATE_CELL_LENGTH = 64;
const CLOCK =
  /(?:^|[\sT])(\d{1,2}):([0-5]\d)(?::([0-5]\d)(?:[.,]\d{1,9})?)?\s?([AP]M)?\s?(Z|UTC|GMT)?(?:([+-])(\d{1,2}):?(\d{2})?)?(?: UTC)?$/i;
const YEAR_FIRST = /^(\d{4})[-/.](\d{1,2})[-/.](\d{1,2})$/;
const YEAR_LAST = /^(\d{1,2})([-/.])(\d{1,2})[-/.](\d{4}|\d{2})$/;
const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];

/** Whether a cell has a time of day and no date. */
export const isTimeOfDay = (cell: string): boolean =>
  cell.length <= MAX_DATE_CELL_LENGTH && CLOCK.exec(cell)?.index === 0;

/** Reads ISO 8601 and the forms that spreadsheets write, with English names of months. */
export const parseCellTimestamp = (cell: string): CellTimestamp | undefined => {
  if (cell.length > MAX_DATE_CELL_LENGTH) return undefined;
  const found = CLOCK.exec(cell);
  const date = dateOf(cell.slice(0, found?.index).trim().replace(/,$/, ''));
  if (date === undefined || found === null) return date;
  const [, hours, minutes, seconds = 0, half, utc, sign, offsetHours = 0, offsetMinutes = 0] = found;
  if (Number(hours) > (half === undefined ? 24 : 12)) return undefined;
  const hour =
    half === undefined ? Number(hours) : (Number(hours) % 12) + (half.toUpperCase() === 'PM' ? 12 : 0);
  const clock = ((hour * 60 + Number(minutes)) * 60 + Number(seconds)) * 1000;
  const offset = (sign === '-' ? -1 : 1) * (Number(offsetHours) * 60 + Number(offsetMinutes)) * 60_000;
  return { ...date, clock, ...((utc ?? sign) === undefined ? {} : { offset }) };
};

const fullYear = (text = ''): number =>
  Number(text) + (text.length > 2 ? 0 : Number(text) < 70 ? 2000 : 1900);

const dateOf = (text: string): CellTimestamp | undefined => {
  const iso = YEAR_FIRST.exec(text);
  if (iso !== null) return { year: Number(iso[1]), month: Number(iso[2]), day: Number(iso[3]) };
  const [, first, mark, second, year] = YEAR_LAST.exec(text) ?? [];
  if (mark === '.') return { year: fullYear(year), month: Number(second), day: Number(first) };
  if (mark !== undefined)
    return { year: fullYear(year), month: Number(first), day: Number(second), isAmbiguous: true };
  const words = text
    .toLowerCase()
    .split(/[\s,./-]/)
    .filter((word) => word !== '');
  const month = MONTHS.findIndex((name) => words.some((word) => word.startsWith(name))) + 1;
  const numbers = words.filter((word) => /^\d{1,4}$/.test(word));
  if (month === 0 || numbers.length !== 2 || words.length > 4) return undefined;
  const [day, last] = numbers[0]?.length === 4 ? numbers.toReversed() : numbers;
  return { year: fullYear(last), month, day: Number(day) };
};

/** Converts a timestamp to an instant as if it were in UTC; `NaN` if there is no such date. */
export const timestampAsUtcInstant = (stamp: CellTimestamp, isDayFirst: boolean): Instant => {
  const [month, day] = stamp.isAmbiguous && isDayFirst ? [stamp.day, stamp.month] : [stamp.month, stamp.day];
  const midnight = Date.UTC(stamp.year, month - 1, day);
  return month <= 12 && month >= 1 && new Date(midnight).getUTCDate() === day
    ? midnight + (stamp.clock ?? 0)
    : Number.NaN;
};

/**
 * Guesses whether a file's dates have the day before the month. The order that gives more valid dates wins, and in a tie the order
 * whose dates lie closer together.
 */
export const isDayFirst = (stamps: readonly CellTimestamp[]): boolean | 'unknown' => {
  const ambiguous = stamps.filter((stamp) => stamp.isAmbiguous);
  const [monthFirst, dayFirst] = [false, true].map((order) => {
    const valid = ambiguous
      .map((stamp) => timestampAsUtcInstant(stamp, order))
      .filter((time) => !Number.isNaN(time));
    const span =
      valid.reduce((a, b) => Math.max(a, b), valid[0] ?? 0) -
      valid.reduce((a, b) => Math.min(a, b), valid[0] ?? 0);
    return { valid: valid.length, span };
  });
  if (monthFirst === undefined || dayFirst === undefined) return false;
  const lead = dayFirst.valid - monthFirst.valid || monthFirst.span - dayFirst.span;
  return lead === 0 && ambiguous.some(({ month, day }) => month !== day) ? 'unknown' : lead > 0;
};

/**
 * Returns a function that converts a time zone's local times, given oldest first, to instants. When the clocks go back and a time
 * occurs twice, its second occurrence gets the later instant.
 */
export const wallTimeConverter = (timeZone: string): ((wall: Instant) => Instant) => {
  const offsetAt = utcOffsetFunctionForZone(timeZone);
  const days = new Map<number, readonly number[]>();
  const repeated = new Set<Instant>();
  return (wall) => {
    const day = Math.floor(wall / DAY_MS);
    const offsets = days.get(day) ?? [offsetAt((day - 1) * DAY_MS), offsetAt((day + 2) * DAY_MS)];
    days.set(day, offsets);
    const [before = 0, after = 0] = offsets;
    if (before === after) return wall - before;
    const [earlier = wall - before, later] = offsets
      .filter((offset) => offsetAt(wall - offset) === offset)
      .map((offset) => wall - offset);
    if (later === undefined) return earlier;
    const isSecond = repeated.has(wall);
    repeated.add(wall);
    return isSecond ? later : earlier;
  };
};
