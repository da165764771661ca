import type { InstanceCell } from '../../protocol.js';
import { cellStatusSeverity } from './bucket.js';

/** A cell that has an instance. */
export type OccupiedCell = InstanceCell & { readonly instance: string };

export const marketLabelOf = ({ spot }: InstanceCell): string => (spot ? 'Spot' : 'on-demand');

/** The value that each column sorts by. Ascending, the youngest and the least healthy instances come first. */
const VALUES = {
  id: ({ instance }) => instance,
  logicalId: ({ logicalId }) => logicalId,
  type: ({ type }) => type,
  zone: ({ zone }) => zone,
  address: ({ privateIp }) => privateIp,
  market: marketLabelOf,
  age: ({ launchedAt }) => (launchedAt === undefined ? undefined : -launchedAt),
  health: ({ bucket }) => -cellStatusSeverity(bucket),
} as const satisfies Readonly<Record<string, (cell: OccupiedCell) => string | number | undefined>>;

export type InstanceSortColumn = keyof typeof VALUES;

export interface InstanceOrder {
  readonly by: InstanceSortColumn;
  readonly isDescending: boolean;
}

/** Compares numbers within text by value, so that 10.0.0.9 comes before 10.0.0.10. */
const natural = new Intl.Collator('en', { numeric: true }).compare;

/** The cells that have an instance, sorted. Unknown values come last in both directions, and ties keep the order of the squares. */
export const sortedInstances = (
  cells: readonly InstanceCell[],
  { by, isDescending }: InstanceOrder,
): readonly OccupiedCell[] => {
  const compare = (a: string | number, b: string | number): number => {
    if (typeof a === 'number' && typeof b === 'number') return a - b;
    // An id is hexadecimal, so its runs of digits are not numbers.
    return by === 'id' ? Number(a > b) - Number(a < b) : natural(String(a), String(b));
  };
  return cells
    .filter((cell): cell is OccupiedCell => cell.instance !== undefined)
    .sort((first, second) => {
      const [a, b] = [VALUES[by](first), VALUES[by](second)];
      if (a === undefined || b === undefined) return Number(a === undefined) - Number(b === undefined);
      return isDescending ? compare(b, a) : compare(a, b);
    });
};
