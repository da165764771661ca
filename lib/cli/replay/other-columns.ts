import { truncatedListText } from '../../core/text/first-of.js';
import { quotedValue } from '../../core/text/schema-issues.js';
import type { CsvRow } from './csv-rows.js';
import { LoadFileError } from './load-file-error.js';

/** A column that is neither the time nor a load. */
interface Column {
  readonly index: number;
  readonly name: string;
}

const SAMPLE_ROWS = 200;

/** Refuses a table with a row for each series and time, such as one for each host. @throws {LoadFileError} that names the series. */
export function requireOneSeries(
  rows: readonly CsvRow[],
  others: readonly Column[],
  timeOf: (row: CsvRow) => string,
): void {
  if (others.length === 0) return;
  const firstAt = new Map<string, CsvRow>();
  for (const row of rows) if (!firstAt.has(timeOf(row))) firstAt.set(timeOf(row), row);
  if (firstAt.size === rows.length) return;
  const firsts = rows.map((row) => firstAt.get(timeOf(row)));
  for (const { index, name } of others) {
    const differing = rows.filter(({ cells }, row) => cells[index] !== firsts[row]?.cells[index]);
    // The table is accepted if only a few times repeat, which also happens when exports overlap or the clocks go back.
    if (5 * differing.length < 2 * rows.length) continue;
    const labels = [...new Set(rows.map(({ cells }) => cells[index] ?? ''))];
    if (2 * labels.length <= rows.length)
      throw new LoadFileError(
        `the file has several series, which column ${name} tells apart: ${truncatedListText(
          labels.map((label) => quotedValue(label)),
          5,
        )}; export their sum, or only one`,
      );
  }
}

/** Names the unread columns that could be a load: their cells have digits, and vary. */
export function skippedColumnNotes(rows: readonly CsvRow[], others: readonly Column[]): readonly string[] {
  const skipped = others.flatMap(({ index, name }) => {
    const cells = rows.slice(0, SAMPLE_ROWS).map(({ cells }) => cells[index] ?? '');
    const [first = '', second] = new Set(cells.filter((cell) => /\d/.test(cell)));
    return second === undefined ? [] : [`column ${name} (such as ${quotedValue(first)})`];
  });
  return skipped.length === 0 ? [] : [`skipped ${truncatedListText(skipped, 3)}`];
}
