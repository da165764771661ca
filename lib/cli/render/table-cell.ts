import type { TextStyle } from './paint.js';
import { escapeToOneLine } from './terminal-text.js';

export interface TableColumn {
  readonly header: string;
  readonly align?: 'right';
}

export type TableCell = string | { readonly text: string; readonly style: TextStyle | undefined };

export interface TableRow {
  readonly cells: readonly TableCell[];
  /** Lines below the row, indented. */
  readonly notes?: readonly string[];
}

export const tableCellText = (cell: TableCell | undefined): string =>
  cell === undefined ? '' : escapeToOneLine(typeof cell === 'string' ? cell : cell.text);

export const tableCellStyle = (cell: TableCell | undefined): TextStyle | undefined =>
  typeof cell === 'object' ? cell.style : undefined;
