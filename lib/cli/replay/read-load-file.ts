import type { Instant } from '../../core/base/ids.js';
import type { MetricPoints } from '../../core/scaling/read-points.js';
import { plural } from '../../core/text/plural.js';
import { quotedValue } from '../../core/text/schema-issues.js';
import { usageError } from '../failure.js';
import { type DecimalMark, decimalMarkOf, isMissingValue, parseCellNumber } from './csv-numbers.js';
import { decodeCsvText } from './csv-rows.js';
import { parseCellQuantity } from './csv-units.js';
import { distinctSamples, type LoadFileSample, sampleLineNumberText } from './distinct-samples.js';
import { parseJsonLoadTable } from './json-table.js';
import { LoadFileError } from './load-file-error.js';
import { type MetricColumnInfo, parseCsvLoadTable, type TableOfLoadMetrics } from './load-table.js';
import { parseTimeColumn } from './load-times.js';

export const MAX_LOAD_METRICS_FILE_BYTES = 16 * 1024 * 1024;
const MAX_DAYS = 366;
const MAX_ROW_STEP_MINUTES = 60;
const MINUTE_MS = 60_000;

export interface LoadMetricsFileOptions {
  /** The number of loads to read. */
  readonly count: number;
  readonly columns?: readonly string[];
  readonly decimal?: DecimalMark | undefined;
  readonly timeZone?: string | undefined;
}

export interface ParsedLoadMetricsFile {
  readonly startsAt: Instant;
  /** For each load metric, its value in each minute. A row's value is repeated until the next row is due. */
  readonly loads: readonly MetricPoints[];
  /** Where each load was read, and the unit of its cells, which may be empty. */
  readonly columns: readonly (MetricColumnInfo & { readonly unit: string })[];
  /** The usual time between two rows. */
  readonly stepSeconds: number;
  readonly notes: readonly string[];
  /** Notes on what was assumed about the file's dates and time zone. */
  readonly assumed: readonly string[];
}

/** Reads CSV with a time and a load in each row, or a metric's JSON. @throws {Failure} that names the file, the line and the cause. */
export function parseLoadMetricsFile(
  file: string,
  bytes: Uint8Array,
  options: LoadMetricsFileOptions,
): ParsedLoadMetricsFile {
  try {
    const text = textOf(bytes);
    const table = (looksLikeJson(text) ? parseJsonLoadTable : parseCsvLoadTable)(
      text,
      options.count,
      options.columns ?? [],
    );
    const { times, assumed } = parseTimeColumn(table, options.timeZone);
    const columns = table.columns.map((column, index) => ({ ...column, unit: unitOf(table, index) }));
    const loads = columns.map((_, index) => valuesOf(table, index, options.decimal));
    const samples = table.rows.map(({ line, time }, row) => ({
      line,
      time,
      at: times[row] ?? 0,
      values: loads.map((values) => values[row]),
    }));
    const { sorted, conflicts } = distinctSamples(samples, table.hasDates && options.timeZone === undefined);
    const counters = columns
      .filter((_, index) => isCounter(sorted.flatMap(({ values }) => values[index] ?? [])))
      .map(
        ({ name }) =>
          `${name} looks like a cumulative counter, but was replayed as a load; if it is one, export its increase per minute`,
      );
    return { ...byMinute(sorted), columns, notes: [...counters, ...conflicts, ...table.notes], assumed };
  } catch (error) {
    if (!(error instanceof LoadFileError)) throw error;
    throw usageError(`${file}${error.line === undefined ? '' : `:${error.line}`}: ${error.message}`);
  }
}

/** Whether a file looks like JSON. An object below a comment or a code fence counts too, so that the error names the cause. */
const looksLikeJson = (text: string): boolean => /^[[{]|\n\{\s{0,40}"/.test(text.trimStart().slice(0, 400));

const textOf = (bytes: Uint8Array): string => {
  if (bytes.length > MAX_LOAD_METRICS_FILE_BYTES)
    throw new LoadFileError(
      `the file is larger than ${MAX_LOAD_METRICS_FILE_BYTES / 1024 / 1024} MiB; export a shorter time, or one row a minute`,
    );
  const text = decodeCsvText(bytes);
  if (text.slice(0, 4_096).includes('\0'))
    throw new LoadFileError('the file is not text; unpack it, or save the sheet as CSV UTF-8');
  return text;
};

/** The unit that all cells of a column share. A zero needs none. */
const unitOf = ({ rows }: TableOfLoadMetrics, index: number): string => {
  const first = rows.find(({ loads }) => parseCellQuantity(loads[index] ?? '')?.unit)?.loads[index];
  const unit = parseCellQuantity(first ?? '')?.unit ?? '';
  for (const { line, loads } of first === undefined ? [] : rows) {
    const cell = loads[index] ?? '';
    if (/[1-9]/.test(cell) && parseCellQuantity(cell)?.unit !== unit)
      throw new LoadFileError(
        `the load ${quotedValue(cell)} has another unit than ${quotedValue(first ?? '')}; export the numbers without formatting`,
        line,
      );
  }
  return unit;
};

/**
 * Whether a series looks like a cumulative counter, which rises most of the time and falls only at a rare reset. A steady ramp
 * looks the same, so the file is not refused.
 */
const isCounter = (values: readonly number[]): boolean => {
  const count = (test: (value: number, before: number) => boolean): number =>
    values.filter((value, index) => test(value, values[index - 1] ?? value)).length;
  const rises = count((value, before) => value > before);
  const falls = count((value, before) => value < before);
  return rises >= Math.max(10, values.length / 4, 50 * falls);
};

const valuesOf = (
  { rows, separator }: TableOfLoadMetrics,
  index: number,
  chosen: DecimalMark | undefined,
): MetricPoints => {
  const written = rows.map(({ loads }) => loads[index] ?? '');
  const cells = written.map((cell) => parseCellQuantity(cell)?.digits ?? cell);
  // Programs that group thousands with points do not separate cells with commas.
  const hasPoints = separator === ',' && !cells.some((cell) => cell.includes(','));
  // Only cells with a `.` or `,` are compared, because the size of a plain `987` says nothing about the mark in `1,234 K`.
  const scaled = cells.filter(
    (cell, row) => /[.,]/.test(cell) && (parseCellQuantity(written[row] ?? '')?.factor ?? 1) > 1,
  );
  const found = chosen ?? (hasPoints ? '.' : decimalMarkOf(scaled.length > 0 ? scaled : cells));
  if (typeof found !== 'string' && (found.ambiguous.includes(',') || separator === ';'))
    throw new LoadFileError(
      `${quotedValue(found.ambiguous)} can have a decimal mark or a thousands separator; say which with --decimal point or --decimal comma`,
      rows[cells.indexOf(found.ambiguous)]?.line,
    );
  const decimal = typeof found === 'string' ? found : '.';
  return cells.map((cell, row) => {
    if (isMissingValue(cell)) return undefined;
    const value = parseCellNumber(cell, decimal);
    const factor = parseCellQuantity(written[row] ?? '')?.factor ?? 1;
    // The value is rounded, because in floating point 16.1 K would be slightly more than 16100.
    if (value !== undefined && value >= 0)
      return factor === 1 ? value : Number((value * factor).toPrecision(15));
    const why =
      value === undefined
        ? `is not a number with a decimal ${decimal === '.' ? 'point' : 'comma'}`
        : 'is negative';
    throw new LoadFileError(
      `the load ${quotedValue(written[row] ?? '')} ${why}; correct it, or leave the cell empty`,
      rows[row]?.line,
    );
  });
};

/** Returns the usual time between two rows. It is the tenth percentile, so that gaps do not count. */
const stepOf = (samples: readonly LoadFileSample[]): number => {
  const steps = samples.slice(1).map(({ at }, index) => at - (samples[index]?.at ?? 0));
  return steps.sort((a, b) => a - b)[Math.floor(steps.length / 10)] ?? MINUTE_MS;
};

const byMinute = (
  samples: readonly LoadFileSample[],
): Pick<ParsedLoadMetricsFile, 'startsAt' | 'loads' | 'stepSeconds'> => {
  const [first, last] = [samples[0], samples.at(-1)];
  if (first === undefined || last === undefined || first === last)
    throw new LoadFileError('the file has only one time; give a row for each minute');
  if (
    !(
      last.at - first.at < MAX_DAYS * 1_440 * MINUTE_MS &&
      first.at > 7 * 1_440 * MINUTE_MS &&
      last.at < Date.UTC(9_000, 0)
    )
  )
    throw new LoadFileError(
      `its times run from ${quotedValue(first.time)}${sampleLineNumberText(first)} to ${quotedValue(last.time)}${sampleLineNumberText(last)}; at most ${MAX_DAYS} days since 1970 can be replayed`,
    );
  const step = stepOf(samples);
  const held = Math.max(1, Math.round(step / MINUTE_MS));
  if (held > MAX_ROW_STEP_MINUTES)
    throw new LoadFileError(
      `its rows are ${plural(held, 'minute')} apart; export it with a period of an hour or less, best of one minute`,
    );
  // Rows that are about a minute apart may be a few seconds early or late. Rows within one minute are averaged.
  const isDense = step < 0.75 * MINUTE_MS;
  const startsAt = Math.floor(first.at / MINUTE_MS) * MINUTE_MS;
  const minuteOf = (at: Instant): number =>
    isDense ? Math.floor((at - startsAt) / MINUTE_MS) : Math.round((at - first.at) / MINUTE_MS);
  const length = minuteOf(last.at) + held;
  const loads = first.values.map((_, column) => {
    const [sums, counts] = [new Float64Array(length), new Float64Array(length)];
    for (const [index, { at, values }] of samples.entries()) {
      const [from, value] = [minuteOf(at), values[column]];
      const until = Math.max(
        from + 1,
        Math.min(from + held, minuteOf(samples[index + 1]?.at ?? Number.POSITIVE_INFINITY)),
      );
      for (let minute = from; value !== undefined && minute < until; minute += 1) {
        sums[minute] = (sums[minute] ?? 0) + value;
        counts[minute] = (counts[minute] ?? 0) + 1;
      }
    }
    return Array.from(counts, (count, minute) => (count === 0 ? undefined : (sums[minute] ?? 0) / count));
  });
  return { startsAt, loads, stepSeconds: isDense ? Math.round(step / 1000) : held * 60 };
};
