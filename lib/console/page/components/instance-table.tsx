import { signal, useComputed, useSignal } from '@preact/signals';
import type { GroupDetail } from '../../protocol.js';
import { BUCKETS, bucketText } from '../format/bucket.js';
import {
  type Column,
  type Instance,
  type InstanceOrder,
  marketOf,
  sortedInstances,
} from '../format/instance-order.js';
import { ageText, dateText } from '../format/time.js';
import { now, openCell } from '../state/store.js';

const HEADINGS: readonly (readonly [Column, string])[] = [
  ['id', 'Instance'],
  ['health', 'Health'],
  ['logicalId', 'Logical ID'],
  ['type', 'Type'],
  ['zone', 'Zone'],
  ['address', 'Address'],
  ['market', 'Market'],
  ['age', 'Age'],
];

/** A larger group shows this many rows until the reader asks for all. */
const FIRST_ROWS = 15;

/** The order stays when the reader opens another group. */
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

const Heading = ({ column, label }: { readonly column: Column; readonly label: string }) => {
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

const Row = ({ cell, hasNames }: { readonly cell: Instance; readonly hasNames: boolean }) => {
  const { instance, bucket, aside = [] } = cell;
  return (
    <tr class={openCell.value === instance ? 'is-open' : undefined}>
      <th scope="row">
        <button type="button" class="link code" onClick={() => (openCell.value = instance)}>
          {instance}
        </button>
      </th>
      <td title={cell.reason}>
        <span class={BUCKETS[bucket].tone}>{bucketText(bucket)}</span>
        {cell.standIn === undefined ? null : <span class="chip still">{cell.standIn}</span>}
        {aside.some(({ as }) => as === 'protected') ? <span class="chip still">protected</span> : null}
      </td>
      {hasNames ? <td class="code">{cell.logicalId}</td> : null}
      <td>{cell.type}</td>
      <td>{cell.zone}</td>
      <td class="code">{cell.privateIp}</td>
      <td>{marketOf(cell)}</td>
      <td>{cell.launchedAt === undefined ? null : <Age launchedAt={cell.launchedAt} />}</td>
    </tr>
  );
};

/** Renders a signal, so the clock updates only the texts that change. */
const Age = ({ launchedAt }: { readonly launchedAt: number }) => {
  const text = useComputed(() => ageText(now.value - launchedAt));
  return <span title={`Launched ${dateText(launchedAt)}`}>{text}</span>;
};
