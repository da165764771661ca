import type { GroupDetail } from '../../protocol.js';
import { isActionOffered } from '../format/offers.js';
import { timeOrDateText } from '../format/time.js';
import { confirmRestore, confirmRestoreCancel } from '../state/snapshots.js';
import { controlPlaneTime, readOnlyReason } from '../state/store.js';
import { MessageText } from './message-text.js';
import { StatusLabel } from './status.js';

type Restore = NonNullable<GroupDetail['restores']>[number];

const STATES = {
  open: { sign: 'turn', tone: 'busy', word: 'restoring' },
  done: { sign: 'check', tone: 'good', word: 'restored' },
  failed: { sign: 'cross', tone: 'bad', word: 'failed' },
  cancelled: { sign: 'dash', tone: 'still', word: 'cancelled' },
  superseded: { sign: 'dash', tone: 'still', word: 'superseded' },
} as const;

const timeOf = (iso: string): string => timeOrDateText(Date.parse(iso), controlPlaneTime.peek());

/** A group's open and last restores, each with its source and its outcome. */
export const RestoresPanel = ({ group }: { readonly group: GroupDetail }) =>
  group.restores === undefined ? null : (
    <section class="block" aria-label="Restores">
      <h2>Restores</h2>
      <ul class="action-rows">
        {group.restores.map((restore) => (
          <Row
            key={`${restore.LogicalID} ${restore.RequestedAt} ${restore.RequestId}`}
            group={group}
            restore={restore}
          />
        ))}
      </ul>
    </section>
  );

interface RestoreProps {
  readonly group: GroupDetail;
  readonly restore: Restore;
}

const Row = ({ group, restore }: RestoreProps) => {
  const { LogicalID, State, From, DataAt, RequestedAt, EndedAt = RequestedAt, Reason, Starting } = restore;
  return (
    <li>
      <div>
        <p>
          <strong>{LogicalID}</strong> {timeOf(EndedAt)}{' '}
          <StatusLabel {...(Starting ? { ...STATES.open, word: 'restored, and starting' } : STATES[State])} />
        </p>
        <p class="soft">
          from <span class="code">{From.join(', ')}</span>
          {DataAt === undefined ? '' : `, with the data of ${timeOf(DataAt)}`}
        </p>
        {Reason === undefined ? null : (
          <p>
            <MessageText text={Reason} />
          </p>
        )}
      </div>
      <UndoButton group={group} restore={restore} />
    </li>
  );
};

/** Whether the first of a pet's done restores, which are newest first, has undone the one before it. */
const isUndo = ([last, ...earlier]: readonly Restore[]): boolean =>
  last?.From.every((id) => earlier[0]?.Replaced?.includes(id)) === true && !isUndo(earlier);

/** The button of a pet's last done restore, which returns the pet to the volumes that it had before. */
const UndoButton = ({ group, restore }: RestoreProps) => {
  const { LogicalID: pet, EndedAt = '', Replaced: from = [] } = restore;
  const ofPet = (group.restores ?? []).filter(({ LogicalID }) => LogicalID === pet);
  const done = ofPet.filter(({ State }) => State === 'done');
  const isKept = from.length > 0 && from.every((id) => group.volumes?.some((it) => it.id === id));
  if (restore !== done[0] || !isKept || ofPet[0]?.State === 'open' || !isActionOffered(group, 'restore'))
    return null;
  const verb = isUndo(done) ? 'Redo' : 'Undo';
  const title = `${verb}: return ${pet} to its data of ${timeOf(EndedAt)}?`;
  return (
    <button
      type="button"
      class="button"
      aria-label={`${verb} the restore of ${pet}`}
      disabled={readOnlyReason.value !== undefined}
      onClick={() => confirmRestore(group.id, pet, { from, only: true }, title)}
    >
      {verb}…
    </button>
  );
};

/** The buttons that cancel a group's open restores. */
export const CancelRestoreButtons = ({ group: { id, restores = [] } }: { readonly group: GroupDetail }) => (
  <div class="buttons">
    {restores.map(({ LogicalID, CancelWith }) =>
      CancelWith === undefined ? null : (
        <button
          key={LogicalID}
          type="button"
          class="button"
          disabled={readOnlyReason.value !== undefined}
          onClick={() => confirmRestoreCancel(id, LogicalID, CancelWith)}
        >
          Cancel the restore of {LogicalID}…
        </button>
      ),
    )}
  </div>
);
