import { signal, useComputed, useSignal } from '@preact/signals';
import type { GroupDetail } from '../../protocol.js';
import { CELL_STATUS_STYLES, cellStatusLabel } from '../format/bucket.js';
import {
  type InstanceOrder,
  type InstanceSortColumn,
  marketLabelOf,
  type OccupiedCell,
  sortedInstances,
} from '../format/instance-order.js';
import { dateAndTimeText, oneUnitDurationText } from '../format/time.js';
import { controlPlaneTime, selectedCellKey } from '../state/store.js';

const HEADINGS: readonly (readonly [InstanceSortColumn, string])[] = [
  ['id', 'Instance'],
  ['health', 'Health'],
  ['logicalId', 'Logical ID'],
  ['type', 'Type'],
  ['zone', 'Zone'],
  ['address', 'Address'],
  ['market', 'Market'],
  ['age', 'Age'],
];

/** The number of rows that the table shows until the reader asks for all. */
const FIRST_ROWS = 15;

/** The table's sort order, which stays when the reader opens another group. */
const order = signal<InstanceOrder>({ by: 'health', isDescending: false });

/** The instances of a group as a sortable table. An id opens the instance's panel. */
export const InstanceTable = ({ group }: { readonly group: GroupDetail }) => {
  const showsAll = useSignal(false);
  const instances = sortedInstances(group.cells, order.value);
  if (instances.length === 0) return null;
  // A logical ID that is the instance's address needs no column of its own.
  const hasNames = instances.some(
    ({ logicalId, privateIp }) => logicalId !== undefined && logicalId !== privateIp,
  );
  return (
    <section class="block instances" aria-labelledby="instances">
      <h2 id="instances">Instances</h2>
      <div class="table-scroll">
        <table class="table" aria-labelledby="instances">
          <thead>
            <tr>
              {HEADINGS.filter(([column]) => hasNames || column !== 'logicalId').map(([column, label]) => (
                <Heading key={column} column={column} label={label} />
              ))}
            </tr>
          </thead>
          <tbody>
            {(showsAll.value ? instances : instances.slice(0, FIRST_ROWS)).map((cell) => (
              <Row key={cell.instance} cell={cell} hasNames={hasNames} />
            ))}
          </tbody>
        </table>
      </div>
      {instances.length <= FIRST_ROWS ? null : (
        <p>
          <button type="button" class="button" onClick={() => (showsAll.value = !showsAll.value)}>
            {showsAll.value ? `Show the first ${FIRST_ROWS}` : `Show all ${instances.length}`}
          </button>
        </p>
      )}
    </section>
  );
};

const Heading = ({ column, label }: { readonly column: InstanceSortColumn; readonly label: string }) => {
  const { by, isDescending } = order.value;
  const direction = isDescending ? 'descending' : 'ascending';
  return (
    <th scope="col" aria-sort={by === column ? direction : undefined}>
      <button
        type="button"
        class="sort"
        onClick={() => (order.value = { by: column, isDescending: by === column && !isDescending })}
      >
        {label}
      </button>
    </th>
  );
};

const Row = ({ cell, hasNames }: { readonly cell: OccupiedCell; readonly hasNames: boolean }) => {
  const { instance, bucket, aside = [] } = cell;
  return (
    <tr class={selectedCellKey.value === instance ? 'is-open' : undefined}>
      <th scope="row">
        <button type="button" class="link code" onClick={() => (selectedCellKey.value = instance)}>
          {instance}
        </button>
      </th>
      <td title={cell.reason}>
        <span class={CELL_STATUS_STYLES[bucket].tone}>{cellStatusLabel(cell)}</span>
        {cell.standIn === undefined ? null : <span class="chip still">{cell.standIn}</span>}
        {aside.some(({ as }) => as === 'protected') ? <span class="chip still">protected</span> : null}
      </td>
      {hasNames ? <td class="code">{cell.logicalId}</td> : null}
      <td>{cell.type}</td>
      <td>{cell.zone}</td>
      <td class="code">{cell.privateIp}</td>
      <td>{marketLabelOf(cell)}</td>
      <td>{cell.launchedAt === undefined ? null : <Age launchedAt={cell.launchedAt} />}</td>
    </tr>
  );
};

/** Shows an instance's age. It renders a signal, so the clock updates only the texts that change. */
const Age = ({ launchedAt }: { readonly launchedAt: number }) => {
  const text = useComputed(() => oneUnitDurationText(controlPlaneTime.value - launchedAt));
  return <span title={`Launched ${dateAndTimeText(launchedAt)}`}>{text}</span>;
};
