export type DecimalMark = '.' | ',';

const MAX_NUMBER_CELL_LENGTH = 40;
const NO_VALUE = new Set([
  '',
  '-',
  '--',
  '–',
  '—',
  'na',
  'n/a',
  '#n/a',
  'nan',
  'null',
  'none',
  'undefined',
  'no data',
]);

/** Whether a cell is empty, or has a placeholder such as `n/a`. */
export const isMissingValue = (cell: string): boolean => NO_VALUE.has(cell.toLowerCase());

const WITH_POINT =
  /^[+-]?(?:(?:\d{1,30}|[1-9]\d{0,2}(?:,\d{2}){0,6}(?:,\d{3}){1,6})(?:\.\d{0,30})?|\.\d{1,30})(?:e[+-]?\d{1,3})?$/i;

/** The number in a cell, if it is one with this decimal mark. Spaces and apostrophes group digits, and a per cent sign is ignored. */
export const parseCellNumber = (cell: string, decimal: DecimalMark): number | undefined => {
  if (cell.length > MAX_NUMBER_CELL_LENGTH) return undefined;
  const bare = cell.replace(/[\s'’](?=\d{3}(?!\d))|^'|\s?%$/g, '').replace('−', '-');
  const text = decimal === '.' ? bare : bare.replace(/[.,]/g, (mark) => (mark === ',' ? '.' : ','));
  const value = WITH_POINT.test(text) ? Number(text.replaceAll(',', '')) : Number.NaN;
  return Number.isFinite(value) ? value : undefined;
};

export const isNumericCell = (cell: string): boolean =>
  (parseCellNumber(cell, '.') ?? parseCellNumber(cell, ',')) !== undefined;

/**
 * Detects the decimal mark of a column. Most cells fit only one mark. If all cells with a mark fit both, as `1,234` does, the cells
 * without a mark decide. Failing that, it returns one of the ambiguous cells.
 */
export const decimalMarkOf = (cells: readonly string[]): DecimalMark | { readonly ambiguous: string } => {
  const votes = { '.': 0, ',': 0 };
  const [bare, leading]: [number[], number[]] = [[], []];
  let ambiguous: string | undefined;
  for (const cell of cells) {
    const [point, comma] = [parseCellNumber(cell, '.'), parseCellNumber(cell, ',')];
    if (point === undefined || comma === undefined) {
      if (point !== comma) votes[point === undefined ? ',' : '.'] += 1;
    } else if (point === comma) bare.push(point);
    else {
      ambiguous ??= cell;
      leading.push(Math.min(point, comma));
    }
  }
  if (votes['.'] + votes[','] > 0 || ambiguous === undefined) return votes[','] > votes['.'] ? ',' : '.';
  const [mark, other] = ambiguous.includes(',') ? ([',', '.'] as const) : (['.', ','] as const);
  // The ambiguous mark is a decimal mark if a number of 1,000 or more has no separator, because a program that groups digits would
  // have grouped it.
  if (bare.some((value) => value >= 1_000)) return mark;
  // Two signs show that the mark groups thousands. A program that writes `12` would not write a fraction with a trailing zero, as
  // in `3,950`; and beside `987`, `1,234` is more likely 1234 than 1.234.
  const keepsZeros = bare.length > 0 && cells.some((cell) => cell.includes(mark) && cell.endsWith('0'));
  return keepsZeros || medianOf(bare) >= Math.max(100, 10 * medianOf(leading)) ? other : { ambiguous };
};

const medianOf = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0;
