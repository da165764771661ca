import { plural } from '../../../core/text/plural.js';
import type { GroupDetail, VolumeRowView } from '../../protocol.js';
import { timeOrDateText } from '../format/time.js';
import { confirmRestore } from '../state/snapshots.js';
import { controlPlaneTime, readOnlyReason } from '../state/store.js';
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
  former: { sign: 'dot', tone: 'still', word: 'kept for undo' },
  restoring: { sign: 'turn', tone: 'busy', word: 'restoring' },
} as const;

interface VolumesProps extends Pick<GroupDetail, 'volumes'> {
  /** The group's ID, if its pets can be restored. */
  readonly restorable?: string | undefined;
}

/** A group's persistent volumes, with their instances, prices, data and any required action. */
export const VolumesPanel = ({ volumes, restorable }: VolumesProps) => {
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
            <th scope="col">Volume and its data</th>
          </tr>
        </thead>
        <tbody>
          {volumes.map((volume) => (
            <Row key={volume.id} volume={volume} />
          ))}
        </tbody>
      </ScrollableTable>
      <ul class="action-rows">
        {volumes
          .filter(({ why, remove, replaced }) => why ?? remove ?? replaced)
          .map((volume) => (
            <li key={volume.id}>
              <Remark volume={volume} />
              {volume.replaced && restorable ? (
                <ReturnButton group={restorable} volume={volume} all={volumes} />
              ) : null}
            </li>
          ))}
      </ul>
    </section>
  );
};

/** Says where a volume's data comes from, and until when its pet wrote to it. */
const dataText = ({ origin, replaced }: VolumeRowView): string => {
  const timeOf = (at: number) => timeOrDateText(at, controlPlaneTime.peek());
  const start =
    origin === undefined
      ? 'original'
      : `from ${origin.snapshot}${origin.at ? ` of ${timeOf(origin.at)}` : ''}`;
  return replaced?.until === undefined ? start : `${start}, with the writes until ${timeOf(replaced.until)}`;
};

const Remark = ({ volume }: { readonly volume: VolumeRowView }) => (
  <p class="soft">
    {volume.why === undefined ? (
      <>
        <span class="code whole">{volume.id}</span> ({dataText(volume)}){' '}
        {volume.state === 'former'
          ? 'is needed to undo the last restore.'
          : 'may have the only copy of its data.'}
        {volume.remove === undefined ? null : (
          <>
            {' '}
            To delete it: <code>{volume.remove}</code>
          </>
        )}
      </>
    ) : (
      <MessageText text={volume.why} />
    )}
  </p>
);

interface ReturnProps {
  readonly group: string;
  readonly volume: VolumeRowView;
  readonly all: readonly VolumeRowView[];
}

/** Returns a pet to a volume that a restore has replaced, and to those that were replaced with it. */
const ReturnButton = ({ group, volume: { id, slot, replaced }, all }: ReturnProps) => {
  const isOfSet = (it: VolumeRowView) =>
    it.id === id ||
    (it.slot === slot && it.replaced?.until !== undefined && it.replaced.until === replaced?.until);
  return (
    <button
      type="button"
      class="button"
      aria-label={`Return ${slot} to ${id}`}
      disabled={readOnlyReason.value !== undefined}
      onClick={() =>
        confirmRestore(group, slot, { from: all.filter(isOfSet).map((it) => it.id), only: true })
      }
    >
      Return…
    </button>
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
    <td>
      <span class="code whole">{volume.id}</span>
      <p class="soft volume-data">{dataText(volume)}</p>
    </td>
  </tr>
);

const dollars = (amount: number): string => `$${amount.toFixed(2)}`;
