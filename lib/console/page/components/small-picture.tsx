import { computed } from '@preact/signals';
import type { CellStatusesInZone, GroupSummary, InstanceCellStatus } from '../../protocol.js';
import { formatCellStatusCounts, nonZeroStatusCounts, tallyCellStatuses } from '../format/bucket.js';
import { cellSize, zoneLabel } from '../format/zones.js';
import { attentionItems, sortedGroups, stackOfGroup } from '../state/store.js';
import { CellMark } from './cell-mark.js';

interface SmallPictureProps {
  readonly group: GroupSummary;
  readonly zones: readonly CellStatusesInZone[];
  /** Whether the grid is in a narrow list, where cells are small and zone names are omitted. */
  readonly isTight?: boolean;
}

/** Draws a group's instances as a small grid of squares that takes no input. */
export const CompactCellGrid = ({ group, zones, isTight = false }: SmallPictureProps) => {
  const cells = zones.flatMap((zone) => zone.cells);
  // The count that decides the cell size. It is doubled because a list has less space, and has a minimum so that all small groups
  // get the same size.
  const shown = Math.max(FEWEST_SHOWN, cells.length * 2);
  const size = isTight ? 'tiny' : cellSize(shown);
  if (isTight && cells.length > MAX_COMPACT_CELLS) return <Shares group={group} cells={cells} />;
  const isEvacuated = (name: string) =>
    attentionItems.value.some(({ zone, stack }) => zone === name && stack === stackOfGroup(group.id));
  return (
    <div
      class={`picture ${size}`}
      data-unchecked={group.unchecked}
      role="img"
      aria-label={formatCellStatusCounts(tallyCellStatuses(cells), group)}
    >
      {zones.map(({ zone, cells: inZone, spot }) => (
        <div
          key={zone}
          class={isEvacuated(zone) ? 'zone is-evacuated' : 'zone'}
          style={isTight ? {} : { '--column': columnOf(zone) }}
        >
          {isTight ? null : (
            <span class="zone-name">
              {zoneLabel(zone, zones.length)}
              {isEvacuated(zone) ? ', evacuating' : ''}
            </span>
          )}
          <div class="cells">
            {placed(inZone, new Set(spot)).map(({ bucket, position, isSpot }) => (
              <span key={position} class={`cell is-${bucket}${isSpot ? ' is-spot' : ''}`}>
                {isTight ? null : <CellMark bucket={bucket} />}
              </span>
            ))}
          </div>
        </div>
      ))}
    </div>
  );
};

const fleetZones = computed(() =>
  [
    ...new Set(sortedGroups.value.flatMap(({ picture = [] }) => picture.flatMap(({ zone }) => zone || []))),
  ].sort(),
);

/** Returns a zone's grid column. The zones of a region have the same column in every group. */
const columnOf = (zone: string): string => {
  const inRegion = fleetZones.value.filter((it) => it.slice(0, -1) === zone.slice(0, -1));
  return zone === '' ? 'auto' : String(inRegion.indexOf(zone) + 1);
};

/** The smallest count for which `cellSize` is not `huge`. */
const FEWEST_SHOWN = 13;

/** The most cells that are drawn in a narrow list. A larger group is drawn as a bar. */
const MAX_COMPACT_CELLS = 64;

/** A bar that shows the share of a group's instances in each status. */
const Shares = ({
  group,
  cells,
}: {
  readonly group: GroupSummary;
  readonly cells: readonly InstanceCellStatus[];
}) => {
  const counts = tallyCellStatuses(cells);
  return (
    <div
      class="shares"
      role="img"
      aria-label={formatCellStatusCounts(counts, group)}
      data-unchecked={group.unchecked}
    >
      {nonZeroStatusCounts(counts).map(([bucket, count]) => (
        <span key={bucket} class={`cell is-${bucket}`} style={{ flexGrow: count }} />
      ))}
    </div>
  );
};

/** Gives each cell its position, which is its key, because these cells have no IDs. */
const placed = (cells: readonly InstanceCellStatus[], spot: ReadonlySet<number>) =>
  cells.map((bucket, position) => ({ bucket, position, isSpot: spot.has(position) }));
