import { UNDATED_LOAD_START } from '../../app/load/replay-load.js';
import type { Instant } from '../../core/base/ids.js';
import { quotedValue } from '../../core/text/schema-issues.js';
import { isDayFirst, parseCellTimestamp, timestampAsUtcInstant, wallTimeConverter } from './csv-dates.js';
import { decimalMarkOf, parseCellNumber } from './csv-numbers.js';
import { LoadFileError } from './load-file-error.js';
import type { TableOfLoadMetrics } from './load-table.js';

export interface RowTimes {
  /** The time of each row. */
  readonly times: readonly Instant[];
  /** The assumptions about the calendar, which matter only to schedules. */
  readonly assumed: readonly string[];
}

const DAY_MS = 86_400_000;
/** Day 0 of spreadsheets, which write a time as a fraction of a day. */
const SERIAL_EPOCH = Date.UTC(1899, 11, 30);
/** The units of Unix time: the smallest value of each, and its length in milliseconds. Unix time has at least ten digits since 2001. */
const UNIX_UNITS = [
  [1e17, 1e-6],
  [1e14, 1e-3],
  [1e11, 1],
  [1e9, 1_000],
] as const;

const notATime = ({ time, line }: TableOfLoadMetrics['rows'][number], like: string): LoadFileError =>
  new LoadFileError(
    `${quotedValue(time)} is not ${like}, as the other rows have; correct or remove the row`,
    line,
  );

/** Reads the time column. `timeZone` applies to times without an offset. @throws {LoadFileError} */
export const parseTimeColumn = (table: TableOfLoadMetrics, timeZone: string | undefined): RowTimes =>
  table.hasDates ? fromDates(table, timeZone) : fromNumbers(table, timeZone);

const fromDates = ({ rows }: TableOfLoadMetrics, timeZone: string | undefined): RowTimes => {
  const like = 'a date and time such as "2026-01-31 10:00"';
  const stamps = rows.map((row) => {
    const stamp = parseCellTimestamp(row.time);
    if (stamp === undefined) throw notATime(row, like);
    return stamp;
  });
  const order = isDayFirst(stamps);
  const walls = stamps.map((stamp) => timestampAsUtcInstant(stamp, order === true));
  const wrong = rows[walls.findIndex(Number.isNaN)];
  if (wrong !== undefined) throw notATime(wrong, like);
  const local = inZone(walls, timeZone);
  const isLocal = stamps.some(({ offset }) => offset === undefined);
  return {
    times: stamps.map(({ offset }, index) =>
      offset === undefined ? (local.times[index] ?? 0) : (walls[index] ?? 0) - offset,
    ),
    assumed: [
      ...(isLocal ? local.assumed : []),
      ...(order === 'unknown'
        ? [`${quotedValue(rows[0]?.time ?? '')} was read with the month first; write dates as 2026-01-31`]
        : []),
    ],
  };
};

const inZone = (walls: readonly Instant[], timeZone: string | undefined): RowTimes => {
  if (timeZone === undefined)
    return { times: walls, assumed: ['its times were read as UTC; --time-zone names another zone'] };
  const convert = wallTimeConverter(timeZone);
  const isNewestFirst = (walls[0] ?? 0) > (walls.at(-1) ?? 0);
  return {
    times: isNewestFirst ? walls.toReversed().map(convert).toReversed() : walls.map(convert),
    assumed: [],
  };
};

const fromNumbers = ({ rows, timeName }: TableOfLoadMetrics, timeZone: string | undefined): RowTimes => {
  const mark = decimalMarkOf(rows.map(({ time }) => time));
  // Minutes are whole numbers, so an ambiguous `.` or `,` is read as a thousands separator, unless only zeros follow it in every
  // row.
  const isGrouping = typeof mark !== 'string' && !rows.every(({ time }) => /[.,]000$/.test(time));
  const decimal = typeof mark === 'string' ? mark : mark.ambiguous.includes(',') === isGrouping ? '.' : ',';
  const values = rows.map((row) => {
    const value = parseCellNumber(row.time, decimal);
    if (value === undefined) throw notATime(row, 'a number of minutes');
    return value;
  });
  const typical = values[Math.floor(values.length / 2)] ?? 0;
  const unix = UNIX_UNITS.find(([from]) => typical >= from);
  if (unix !== undefined) return { times: values.map((value) => Math.round(value * unix[1])), assumed: [] };
  const unit = /\b(?:s|secs?|seconds?)\b/i.test(timeName)
    ? 1_000
    : /^(?:h|hours?)$/i.test(timeName)
      ? 3_600_000
      : 60_000;
  const broken = rows[values.findIndex((value) => !Number.isInteger(value))];
  if (broken !== undefined && unit === 60_000) {
    if (typical > 25_000 && typical < 80_000)
      return inZone(
        values.map((value) => SERIAL_EPOCH + Math.round((value * DAY_MS) / 1000) * 1000),
        timeZone,
      );
    throw new LoadFileError(
      `${quotedValue(broken.time)} is not a whole minute; the first column is the time, and the second the load`,
      broken.line,
    );
  }
  return {
    times: values.map((value) => UNDATED_LOAD_START + Math.round(value * unit)),
    assumed: ['it has no dates, so minute 0 was taken as a Monday, 00:00 UTC'],
  };
};
