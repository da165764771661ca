import type { GroupView } from '../../app/api-types.js';
import type { SnapshotSetView } from '../../app/views/snapshot-views.js';
import type { Instant } from '../../core/base/ids.js';
import { plural } from '../../core/text/plural.js';
import type { CommandContext } from '../command.js';
import { renderTable } from './table.js';
import { compactDurationText, elapsedSinceText, utcTimeText } from './time.js';

/** Renders a table with one row for each snapshot. Only the first row of a set has the time, reason and state. */
export const snapshotSetsText = (
  sets: readonly SnapshotSetView[],
  look: Pick<CommandContext, 'paint' | 'width'>,
): string => {
  const columns = [
    { header: 'SNAPSHOT' },
    { header: 'LOGICAL ID' },
    { header: 'NAME' },
    { header: 'SIZE', align: 'right' as const },
    { header: 'TIME (UTC)' },
    { header: 'REASON' },
    { header: 'STATE' },
  ];
  const rows = sets.flatMap(({ LogicalID, Time, Reason, State, Snapshots }) =>
    Snapshots.map(({ ID, Name = '-', SizeGiB }, index) => ({
      cells: [
        ID,
        LogicalID,
        Name,
        `${SizeGiB} GiB`,
        ...(index > 0
          ? ['same set', '', '']
          : [utcTimeText(Time), Reason, State === 'error' ? { text: State, style: 'bad' as const } : State]),
      ],
    })),
  );
  return renderTable(columns, rows, look);
};

/** The schedule, the age of the newest set, and the open restores. */
export const snapshotLines = (
  { Snapshots, Restores = [] }: Pick<GroupView, 'Snapshots' | 'Restores'>,
  now: Instant,
  paint: CommandContext['paint'],
): readonly string[] => {
  const restores = Restores.map(({ LogicalID, Step }) => `  restoring ${LogicalID}: ${Step}`);
  if (Snapshots === undefined) return restores;
  const { EverySeconds, Keep, Newest, Lacking, Failure } = Snapshots;
  const lacking = Lacking === undefined ? '' : `, ${plural(Lacking, 'pet')} without one`;
  const newest =
    Newest === undefined
      ? 'no snapshot yet'
      : `newest snapshot ${elapsedSinceText(Newest, now)} old${lacking}`;
  return [
    `  ${newest}; one every ${compactDurationText(EverySeconds * 1000)}, ${Keep} kept`,
    ...(Failure === undefined ? [] : [`  ${paint('bad', 'the last snapshot failed')} for ${Failure}`]),
    ...restores,
  ];
};
