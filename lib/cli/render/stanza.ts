import type { Colorizer } from './paint.js';
import {
  type TableCell,
  type TableColumn,
  type TableRow,
  tableCellStyle,
  tableCellText,
} from './table-cell.js';
import { wrapText } from './wrap.js';

const GAP = 2;

/** Renders each row as a block with a line for each cell, for terminals that are too narrow for the table. */
export function renderRowsAsBlocks(
  columns: readonly TableColumn[],
  rows: readonly TableRow[],
  { width, paint }: { readonly width: number; readonly paint: Colorizer },
): string {
  const label = Math.max(...columns.map(({ header }) => header.length)) + GAP;
  const room = Math.max(1, width - label);
  const lines = (cell: TableCell | undefined, header: string): readonly string[] =>
    tableCellText(cell) === ''
      ? []
      : wrapText(tableCellText(cell), room).map((text, index) => {
          const before =
            index === 0 ? paint('heading', header) + ' '.repeat(label - header.length) : ' '.repeat(label);
          return before + paint(tableCellStyle(cell), text);
        });
  return rows
    .map(({ cells, notes }) =>
      [
        ...columns.flatMap(({ header }, index) => lines(cells[index], header)),
        ...(notes ?? []).flatMap((note) =>
          wrapText(note, Math.max(1, width - GAP)).map((text) => `  ${text}`),
        ),
      ].join('\n'),
    )
    .join('\n\n');
}
