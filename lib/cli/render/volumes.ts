import type { VolumeView } from '../../app/api-types.js';
import type { Instant } from '../../core/base/ids.js';
import type { CommandContext } from '../command.js';
import { renderTable } from './table.js';
import { elapsedSinceText, utcTimeText } from './time.js';

const price = (dollars: number): string => `$${dollars.toFixed(2)}`;

const stateCell = ({ Used, State, CopyOf, ReplacedBy, Restoring }: VolumeView) => {
  if (Restoring) return 'restoring';
  if (ReplacedBy !== undefined) return 'replaced';
  if (CopyOf !== undefined) return 'copy';
  return Used && State !== 'missing' ? State : { text: Used ? State : 'unused', style: 'bad' as const };
};

const originNotes = ({
  CreatedFrom,
  CreatedFromAt,
  ReplacedAt,
  ReplacedBy,
  UndoesRestore,
}: VolumeView): readonly string[] => {
  const origin = `it began as ${CreatedFrom}${CreatedFromAt ? ` of ${utcTimeText(CreatedFromAt)} UTC` : ''}`;
  const writes = ReplacedAt ? `it has the writes until ${utcTimeText(ReplacedAt)} UTC, and ` : '';
  return [
    ...(CreatedFrom === undefined ? [] : [origin]),
    ...(ReplacedBy === undefined ? [] : [`${writes}its pet has ${ReplacedBy} instead`]),
    ...(UndoesRestore ? ['the undo of the last restore needs it'] : []),
  ];
};

const ONLY_COPY =
  'After a restore or a destroy, an unused volume may have the only copy of its data: take a snapshot before you delete it';

/** One row for each volume. An unused volume is followed by the command that deletes it. */
export const volumeListText = (
  volumes: readonly VolumeView[],
  look: Pick<CommandContext, 'paint' | 'width'>,
  now?: Instant,
): string => {
  if (volumes.length === 0) return 'no volumes';
  const hasSnapshots = now !== undefined && volumes.some(({ SnapshotAt }) => SnapshotAt !== undefined);
  const columns = [
    { header: 'VOLUME' },
    { header: 'GROUP' },
    { header: 'LOGICAL ID' },
    { header: 'NAME' },
    { header: 'SIZE', align: 'right' as const },
    { header: 'A MONTH', align: 'right' as const },
    { header: 'STATE' },
    { header: 'INSTANCE' },
    ...(hasSnapshots ? [{ header: 'SNAPSHOT' }] : []),
  ];
  const rows = volumes.map((volume) => ({
    cells: [
      volume.ID,
      volume.Group,
      volume.LogicalID,
      volume.Name,
      volume.SizeGiB === undefined ? '' : `${volume.SizeGiB} GiB ${volume.Type}`,
      volume.MonthlyUSD === undefined ? '' : price(volume.MonthlyUSD),
      stateCell(volume),
      volume.Instance ?? '',
      ...(hasSnapshots ? [volume.SnapshotAt ? `${elapsedSinceText(volume.SnapshotAt, now)} old` : ''] : []),
    ],
    notes: [
      ...(volume.CopyOf === undefined
        ? []
        : [`has the tags of ${volume.CopyOf}, which is on record; this copy is not used`]),
      ...originNotes(volume),
      ...(volume.Unfinished ? ['it is left from a restore that has not finished'] : []),
      ...(volume.Delete === undefined || volume.UndoesRestore ? [] : [volume.Delete]),
    ],
  }));
  const unused = volumes.filter(({ Used }) => !Used);
  const sum = unused.reduce((all, { MonthlyUSD = 0 }) => all + MonthlyUSD, 0);
  const table = renderTable(columns, rows, look);
  return unused.length === 0
    ? table
    : `${table}\n${unused.length} unused, for about ${price(sum)} a month (prices of us-east-1)\n${ONLY_COPY}`;
};
