import { plural } from '../../../core/text/plural.js';
import type { GroupDetail, VolumeRowView } from '../../protocol.js';
import { MessageText } from './message-text.js';
import { StatusLabel } from './status.js';
import { ScrollableTable } from './table-scroll.js';

const STATES = {
  attached: { sign: 'check', tone: 'good', word: 'attached' },
  kept: { sign: 'dot', tone: 'still', word: 'kept' },
  blocked: { sign: 'cross', tone: 'bad', word: 'blocked' },
  missing: { sign: 'cross', tone: 'bad', word: 'missing' },
  error: { sign: 'cross', tone: 'bad', word: 'error' },
  unused: { sign: 'question', tone: 'doubt', word: 'unused' },
} as const;

/** A group's persistent volumes, with their instances, prices and any required action. */
export const VolumesPanel = ({ group: { volumes } }: { readonly group: GroupDetail }) => {
  if (volumes === undefined) return null;
  const price = volumes.reduce((sum, { monthly = 0 }) => sum + monthly, 0);
  return (
    <section class="block" aria-label="Volumes">
      <h2>
        Volumes{' '}
        <span class="soft">
          {plural(volumes.length, 'volume')}, about {dollars(price)} a month
        </span>
      </h2>
      <ScrollableTable label="Volumes">
        <thead>
          <tr>
            <th scope="col">Logical ID</th>
            <th scope="col">Name</th>
            <th scope="col">State</th>
            <th scope="col">Size</th>
            <th scope="col">Monthly</th>
            <th scope="col">Volume</th>
          </tr>
        </thead>
        <tbody>
          {volumes.map((volume) => (
            <Row key={volume.id} volume={volume} />
          ))}
        </tbody>
      </ScrollableTable>
      {volumes.map(({ id, why, remove }) =>
        why === undefined && remove === undefined ? null : (
          <p key={id} class="soft">
            {why === undefined ? (
              <>
                <span class="code whole">{id}</span> is unused, but may have the only copy of its data. To
                delete it: <code>{remove}</code>
              </>
            ) : (
              <MessageText text={why} />
            )}
          </p>
        ),
      )}
    </section>
  );
};

const Row = ({ volume }: { readonly volume: VolumeRowView }) => (
  <tr>
    <td class="code">{volume.slot}</td>
    <td>{volume.name}</td>
    <td>
      <StatusLabel {...STATES[volume.state]} />
      {volume.instance === undefined ? null : <span class="soft code whole"> {volume.instance}</span>}
    </td>
    <td class="whole">{volume.size}</td>
    <td>{volume.monthly === undefined ? null : dollars(volume.monthly)}</td>
    <td class="code">{volume.id}</td>
  </tr>
);

const dollars = (amount: number): string => `$${amount.toFixed(2)}`;
