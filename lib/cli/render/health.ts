import type { ApiResult } from '../../app/api-types.js';
import { bytesText } from '../../core/text/bytes-text.js';
import type { CommandContext } from '../command.js';
import type { TextStyle } from './paint.js';
import { renderTable } from './table.js';

type Checked = ApiResult<'Flavor.Healthy'>['Instances'][number];

const HEALTH: Readonly<Record<string, TextStyle>> = {
  healthy: 'good',
  unhealthy: 'bad',
  unknown: 'doubtful',
};

/** Formats a disk's use. The percentage is that of `df`, which leaves out the blocks that are reserved for root. */
const diskText = ({ Mount, UsedBytes, FreeBytes }: NonNullable<Checked['Disks']>[number]): string =>
  `${Mount} ${Math.ceil((100 * UsedBytes) / Math.max(1, UsedBytes + FreeBytes))}% of ${bytesText(UsedBytes + FreeBytes)}`;

const gaugesRow = ({ ID, Synchronous, LagBytes, Disks = [] }: Checked) => ({
  cells: [
    ID,
    Synchronous ? 'synchronous' : LagBytes === undefined ? '-' : 'asynchronous',
    LagBytes === undefined ? '-' : bytesText(LagBytes),
    Disks.map(diskText).join(', '),
  ],
});

const columnsOf = (...headers: readonly string[]) => headers.map((header) => ({ header }));

/**
 * Formats the result of a health check as paragraphs. Figures such as disk usage are shown instead of the raw output that they were
 * parsed from.
 */
export function healthCheckParagraphs(
  instances: readonly Checked[],
  look: Pick<CommandContext, 'paint' | 'width'>,
): readonly string[] {
  if (instances.length === 0) return ['no instances'];
  const rows = instances.map(({ ID, Health, Reason }) => ({
    cells: [ID, { text: Health, style: HEALTH[Health] }, Reason],
  }));
  const gauges = instances.filter(({ Disks }) => Disks !== undefined).map(gaugesRow);
  return [
    renderTable(columnsOf('INSTANCE', 'HEALTH', 'REASON'), rows, look),
    ...(gauges.length === 0
      ? []
      : [renderTable(columnsOf('INSTANCE', 'STANDBY', 'LAG', 'DISKS'), gauges, look)]),
    ...instances.flatMap(({ ID, Output, Disks }) =>
      Output === undefined || Disks ? [] : `${ID} printed: ${Output}`,
    ),
  ];
}
