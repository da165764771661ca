import { assignCellsToSquares, type GridSquare } from '../../places.js';
import type { InstanceCell, InstanceCellStatus } from '../../protocol.js';
import { cellStatusLabel } from './bucket.js';
import { leaderLabel } from './cluster.js';

export interface ZoneCells {
  /** The zone's name; empty for cells that are in no zone yet. */
  readonly zone: string;
  readonly places: readonly (GridSquare & { readonly index: number })[];
}

/**
 * Groups the squares by zone, sorted by name, with those that have no zone last. `index` numbers all squares in that
 * order.
 */
export const squaresByZone = (all: readonly InstanceCell[], declared: number): readonly ZoneCells[] => {
  const places = assignCellsToSquares(all, declared);
  const cells = places.map(({ cell }) => cell);
  const zones = [...new Set(cells.map(({ zone = '' }) => zone))].sort((a, b) =>
    a === '' ? 1 : b === '' ? -1 : a < b ? -1 : 1,
  );
  let index = 0;
  return zones.map((zone) => ({
    zone,
    places: places
      .filter(({ cell }) => (cell.zone ?? '') === zone)
      .map((place) => {
        const placed = { ...place, index };
        index += 1;
        return placed;
      }),
  }));
};

/** How large a cell is drawn: many are drawn small, so that a group stays one picture. */
export const cellSize = (count: number): 'huge' | 'large' | 'medium' | 'small' =>
  count <= 12 ? 'huge' : count <= 30 ? 'large' : count <= 120 ? 'medium' : 'small';

/**
 * Returns a zone's `flex-grow`. In a large group, each zone's width is proportional to its instances. In a small one, it fits its
 * content.
 */
export const zoneFlexGrow = (inZone: number, inAll: number): number =>
  ['huge', 'large'].includes(cellSize(inAll)) ? 0 : inZone;

/** Returns a key that identifies a cell of the instance grid across updates from the server. */
export const cellKey = ({ instance, logicalId, zone = '' }: InstanceCell, index: number): string =>
  instance ?? (logicalId === undefined ? `${zone}/${index}` : `slot ${logicalId}`);

const NAMELESS: Readonly<Partial<Record<InstanceCellStatus, string>>> = {
  missing: 'missing instance',
  later: 'planned instance',
};

/** A cell's label for screen readers, starting with its name. */
export const cellAriaLabel = (cell: InstanceCell): string =>
  [
    cell.instance ?? NAMELESS[cell.bucket] ?? 'ordered instance',
    ...(cell.logicalId === undefined ? [] : [cell.logicalId]),
    ...(cell.spot ? ['Spot'] : []),
    ...(cell.leader ? [leaderLabel(cell.role)] : cell.role === undefined ? [] : [cell.role]),
    cellStatusLabel(cell),
    cell.reason,
  ].join(', ');

/** A square's label, including an instance that shares it. */
export const squareAriaLabel = ({ cell, beside }: GridSquare): string =>
  beside === undefined
    ? cellAriaLabel(cell)
    : `${cellAriaLabel(cell)}; shares its square with ${describeSecondInstanceInSquare(beside)}`;

/** Describes the other instance of a square, such as `i-0a1b2c3d, leaving`. */
export const describeSecondInstanceInSquare = (cell: InstanceCell): string =>
  `${cell.instance ?? 'an ordered instance'}, ${cellStatusLabel(cell)}`;

/** Returns the cell that this key names, with the cell that shares its square, if any. */
export const findSquareByKey = (
  all: readonly InstanceCell[],
  declared: number,
  key: string | undefined,
): GridSquare | undefined => {
  for (const { cell, beside, index } of squaresByZone(all, declared).flatMap(({ places }) => places)) {
    if (cellKey(cell, index) === key) return beside === undefined ? { cell } : { cell, beside };
    if (beside?.instance !== undefined && beside.instance === key) return { cell: beside, beside: cell };
  }
  return undefined;
};

/** Returns a zone's label. Cells without a zone get a general one, because the instances of a plugin never get a zone. */
export const zoneLabel = (zone: string, zones: number): string =>
  zone || (zones === 1 ? 'instances' : 'no zone yet');
