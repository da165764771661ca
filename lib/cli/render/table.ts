import type { Colorizer } from './paint.js';
import { renderRowsAsBlocks } from './stanza.js';
import {
  type TableCell,
  type TableColumn,
  type TableRow,
  tableCellStyle,
  tableCellText,
} from './table-cell.js';
import { wrapText } from './wrap.js';

const GAP = 2;
/** The length up to which a word is never broken. An instance ID has 19 characters. */
const UNBROKEN = 24;
const NOTE_INDENT = '  ';

/**
 * Renders a table with columns as wide as their content. If that exceeds `width`, the widest columns are wrapped at spaces; if that
 * is not enough, each row becomes a block of lines. Nothing is cut off. In a pipe each row stays one line, for `grep` and `awk`.
 */
export function renderTable(
  columns: readonly TableColumn[],
  rows: readonly TableRow[],
  { width, paint, piped }: { readonly width: number; readonly paint: Colorizer; readonly piped?: boolean },
): string {
  const each = (measure: (text: string) => number): readonly number[] =>
    columns.map(({ header }, index) =>
      Math.max(measure(header), ...rows.map(({ cells }) => measure(tableCellText(cells[index])))),
    );
  const widths = narrowed(
    each((text) => text.length),
    each(longestWord),
    piped ? Number.POSITIVE_INFINITY : width - GAP * (columns.length - 1),
  );
  if (widths === undefined) return renderRowsAsBlocks(columns, rows, { width, paint });
  const line = (cells: readonly TableCell[]): string => {
    const wrapped = columns.map((_, index) => wrapText(tableCellText(cells[index]), widths[index] ?? 1));
    const height = Math.max(...wrapped.map((lines) => lines.length));
    const lines = Array.from({ length: height }, (_, at) =>
      columns
        .map(({ align }, index) => {
          const text = wrapped[index]?.[at] ?? '';
          const room = widths[index] ?? 1;
          const padding = ' '.repeat(Math.max(0, room - text.length));
          const painted = text === '' ? '' : paint(tableCellStyle(cells[index]), text);
          if (align === 'right') return padding + painted;
          return index === columns.length - 1 ? painted : painted + padding;
        })
        .join(' '.repeat(GAP))
        .trimEnd(),
    );
    return lines.join('\n');
  };
  const notes = (row: TableRow) =>
    (row.notes ?? []).flatMap((note) =>
      wrapText(note, width - NOTE_INDENT.length).map((text) => NOTE_INDENT + text),
    );
  return [
    line(columns.map(({ header }) => ({ text: header, style: 'heading' }))),
    ...rows.flatMap((row) => [line(row.cells), ...notes(row)]),
  ].join('\n');
}

const longestWord = (text: string): number =>
  Math.min(UNBROKEN, Math.max(...text.split(/\s+/).map((word) => word.length)));

/**
 * Narrows the widest column that can shrink, one character at a time, until all fit. It returns `undefined` if they
 * cannot.
 */
function narrowed(
  wanted: readonly number[],
  least: readonly number[],
  room: number,
): readonly number[] | undefined {
  const widths = [...wanted];
  let excess = widths.reduce((sum, width) => sum + width, 0) - room;
  for (; excess > 0; excess -= 1) {
    const giving = widths.map((width, index) => (width > (least[index] ?? 0) ? width : 0));
    const widest = Math.max(...giving);
    if (widest === 0) return undefined;
    widths[giving.indexOf(widest)] = widest - 1;
  }
  return widths;
}
