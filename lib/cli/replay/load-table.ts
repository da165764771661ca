import { plural } from '../../core/text/plural.js';
import { quotedValue } from '../../core/text/schema-issues.js';
import { isTimeOfDay, parseCellTimestamp } from './csv-dates.js';
import { isNumericCell } from './csv-numbers.js';
import { CSV_SEPARATORS, type CsvRow, parseCsvRows } from './csv-rows.js';
import { isDurationCell, isQuantityCell, parseCellQuantity, ratePeriodSeconds } from './csv-units.js';
import { LoadFileError } from './load-file-error.js';
import { requireOneSeries, skippedColumnNotes } from './other-columns.js';

/** A column or series that is read as a load. */
export interface MetricColumnInfo {
  /** The name in messages, such as `column 2 "requests"`. */
  readonly name: string;
  /** The kind of value, according to the file: a sum over each period, another statistic of CloudWatch, or the result of a PromQL query. */
  readonly kind?: 'sum' | 'statistic' | 'promql';
}

/** The rows of data in a file, as text. */
export interface TableOfLoadMetrics {
  readonly separator: string;
  /** The heading of the time column; empty if there is none. */
  readonly timeName: string;
  readonly hasDates: boolean;
  readonly columns: readonly MetricColumnInfo[];
  readonly rows: readonly {
    /** The row's line in the file; absent for JSON. */
    readonly line?: number;
    readonly time: string;
    readonly loads: readonly string[];
  }[];
  readonly notes: readonly string[];
}

const SAMPLE_CHARACTERS = 65_536;
const SAMPLE_ROWS = 200;
const MAX_LOAD_COLUMNS = 200;
const TIME_NAME = /^(?:minutes?|min|time|timestamp|ts|date|datetime|epoch)\b/i;

const isDate = (cell: string): boolean => parseCellTimestamp(cell) !== undefined;
const isValue = (cell: string): boolean => isNumericCell(cell) || isDate(cell);
const hasData = ({ cells }: CsvRow): boolean =>
  cells.length <= MAX_LOAD_COLUMNS &&
  cells.filter(isValue).length + (cells.some(isQuantityCell) ? 1 : 0) >= 2;

/**
 * Finds the separator, the heading, the time column and `count` columns of load. `chosen` names these by heading or by number.
 * @throws {LoadFileError}
 */
export function parseCsvLoadTable(
  text: string,
  count: number,
  chosen: readonly string[],
): TableOfLoadMetrics {
  const separator = separatorOf(text);
  const all = parseCsvRows(text, separator);
  const { first, dated, hasClock, numeric, withUnits, unlikely, columns } = layoutOf(all);
  const isTime = dated === undefined ? isNumericCell : isDate;
  const heading =
    all.slice(0, first).findLast(({ cells }) => cells.length > 1 && !cells.some(isValue))?.cells ?? [];
  const time = dated ?? numeric.find((column) => TIME_NAME.test(heading[column] ?? '')) ?? numeric[0] ?? 0;
  const timeOf = ({ cells }: CsvRow): string =>
    `${cells[time] ?? ''}${hasClock ? ` ${cells[time + 1] ?? ''}` : ''}`;
  // The first data row may lie before the first valid one, if the rows at the top have a missing or malformed value.
  let start = first;
  for (let row = all[start - 1]; row !== undefined && isTime(timeOf(row)); row = all[start - 1]) start -= 1;
  const end = all.findLastIndex((row) => isTime(timeOf(row))) + 1;
  const body = all
    .slice(start, end)
    .filter(({ cells }) => cells[time] !== heading[time] || cells[time] === undefined);
  if (separator === ',' && heading.length > 0) requireNoSplitNumbers(body, heading);
  const loads = loadColumns(
    {
      numeric: columns.filter(
        (column) => column !== time && (numeric.includes(column) || withUnits.includes(column)),
      ),
      unlikely,
      time,
      heading,
    },
    count,
    chosen,
  );
  const others = columns
    .filter((column) => column !== time && !(hasClock && column === time + 1) && !loads.includes(column))
    .map((index) => ({ index, name: nameOf(index, heading) }));
  requireOneSeries(body, others, timeOf);
  const rows = body.map((row) => ({
    line: row.line,
    time: timeOf(row),
    loads: loads.map((column) =>
      separator === ' ' ? withMultiplier(row, column) : (row.cells[column] ?? ''),
    ),
  }));
  const rest = all[end];
  const notes =
    rest === undefined
      ? []
      : [
          `${plural(all.length - end, 'row')} without a time at the end, from line ${rest.line}, ${all.length - end === 1 ? 'was' : 'were'} left out`,
        ];
  return {
    separator,
    timeName: heading[time] ?? '',
    hasDates: dated !== undefined,
    columns: loads.map((column) => ({ name: `column ${nameOf(column, heading)}` })),
    rows,
    notes: [...notes, ...(chosen.length > 0 ? [] : skippedColumnNotes(body, others))],
  };
}

const nameOf = (column: number, heading: readonly string[]): string =>
  `${column + 1}${heading[column] ? ` ${quotedValue(heading[column])}` : ''}`;

/**
 * Joins a number with the multiplier in the next cell, because `1.2 K` is two cells where spaces separate them. Other words are
 * labels, unless they are a rate or bytes.
 */
const withMultiplier = ({ cells }: CsvRow, column: number): string => {
  const [cell = '', next = ''] = cells.slice(column);
  const { factor = 1, unit = '' } = parseCellQuantity(`${cell} ${next}`) ?? {};
  return factor > 1 || unit === 'B' || ratePeriodSeconds(unit) !== undefined ? `${cell} ${next}` : cell;
};

/** The first row of data, the column of dates if there is one, and the columns of numbers. Title rows may hold dates and numbers too. */
const layoutOf = (all: readonly CsvRow[]) => {
  const sampleFrom = (first: number): readonly CsvRow[] => {
    const stride = Math.ceil((all.length - first) / SAMPLE_ROWS);
    return all
      .slice(first)
      .filter((row, index) => (index < SAMPLE_ROWS || index % stride === 0) && hasData(row));
  };
  const firstWithData = all.findIndex(hasData);
  if (firstWithData < 0) throw new LoadFileError('no row has a time and a load; a quote may be left open');
  const rows = sampleFrom(firstWithData);
  const isMostly = (column: number, test: (cell: string) => boolean): boolean =>
    2 * rows.filter(({ cells }) => test(cells[column] ?? '')).length > rows.length;
  const columns = Array.from(
    { length: Math.max(...rows.map(({ cells }) => cells.length)) },
    (_, index) => index,
  );
  const dated = columns.find((column) => isMostly(column, isDate));
  const key = dated ?? columns.find((column) => isMostly(column, isNumericCell));
  const isKey = ({ cells }: CsvRow): boolean =>
    key === undefined || (dated === undefined ? isNumericCell : isDate)(cells[key] ?? '');
  const first = all.findIndex((row) => hasData(row) && isKey(row));
  const data = sampleFrom(first).filter(isKey);
  const cellsOf = (column: number) => data.map(({ cells }) => cells[column] ?? '');
  const numeric = columns.filter((column) => cellsOf(column).some(isNumericCell));
  const withUnits = columns.filter((column) => !numeric.includes(column) && isMostly(column, isQuantityCell));
  return {
    first,
    dated,
    hasClock: dated !== undefined && isMostly(dated + 1, isTimeOfDay),
    columns,
    numeric,
    withUnits,
    unlikely: withUnits.filter(
      (column) => isMostly(column, isDurationCell) || new Set(cellsOf(column)).size === 1,
    ),
  };
};

const separatorOf = (text: string): string => {
  const start = text.slice(0, SAMPLE_CHARACTERS);
  const counts = CSV_SEPARATORS.map(
    (separator) =>
      parseCsvRows(start, separator)
        .slice(0, 10 * SAMPLE_ROWS)
        .filter(hasData).length,
  );
  const most = Math.max(...counts);
  const separator = CSV_SEPARATORS[counts.indexOf(most)];
  if (most > 0 && separator !== undefined) return separator;
  const lines = start.split('\n').filter((line) => line.trim() !== '');
  if (lines.length === 0) throw new LoadFileError('the file is empty');
  const seen = lines[Math.min(lines.length - 1, 9)] ?? '';
  throw new LoadFileError(
    `no row has both a time and a load, as "0,120" or "2026-01-31T10:00:00Z,120" do; one row is ${quotedValue(seen.slice(0, 60))}`,
  );
};

/** Refuses a comma-separated file in which a decimal comma or a thousands separator has split a number into two cells. */
const requireNoSplitNumbers = (body: readonly CsvRow[], heading: readonly string[]): void => {
  const wide = body.find(
    ({ cells }) => cells.length > heading.length && isNumericCell(cells[heading.length] ?? ''),
  );
  if (wide !== undefined)
    throw new LoadFileError(
      `${quotedValue(wide.cells.join(','))} has more cells than the heading; if a number has a comma, put it in quotes or separate the cells with semicolons`,
      wide.line,
    );
};

interface Columns {
  readonly numeric: readonly number[];
  /** The columns of latencies, and of constants with a unit. They count as a load only if there is no other. */
  readonly unlikely: readonly number[];
  readonly time: number;
  readonly heading: readonly string[];
}

const loadColumns = (
  { numeric, unlikely, time, heading }: Columns,
  count: number,
  chosen: readonly string[],
): readonly number[] => {
  const listed = numeric
    .slice(0, 10)
    .map((column) => nameOf(column, heading))
    .join(', ');
  const named = (name: string) =>
    numeric.find((column) => heading[column]?.toLowerCase() === name.toLowerCase());
  if (chosen.length > 0)
    return chosen.map((name) => {
      const column = named(name) ?? numeric.find((index) => String(index + 1) === name);
      if (column === undefined)
        throw new LoadFileError(`no column of numbers is ${quotedValue(name)}; there are: ${listed}`);
      return column;
    });
  // Picks the columns that probably hold the load. A numeric column before the time column is taken for a row number, unless it is
  // the only numeric one.
  const likely = numeric.filter((column) => !unlikely.includes(column));
  const candidates = likely.length >= count ? likely : numeric;
  const after = candidates.filter((column) => column > time);
  const found = after.length > 0 ? after : candidates;
  const load = count === 1 ? named('load') : undefined;
  if (load !== undefined) return [load];
  if (found.length === count) return found;
  throw new LoadFileError(
    found.length > count
      ? `several columns could be the load: ${listed}; choose with --column`
      : `the group tracks ${plural(count, 'load')}, and the file has ${plural(found.length, 'column')} of load; give one for each, in the order of Track`,
  );
};
