import type { GroupDetail } from '../../protocol.js';
import { offers } from '../format/offers.js';
import { actAndTell } from '../state/act.js';
import { ask, openDialog } from '../state/dialogs.js';
import { editSpec } from '../state/draft.js';
import { askPlanned } from '../state/planned.js';
import { readOnly } from '../state/store.js';

/** The actions on a whole group. */
export const GroupActions = ({ group }: { readonly group: GroupDetail }) => {
  const isOff = readOnly.value !== undefined;
  return (
    <div class="buttons">
      {offers(group, 'scale') ? (
        <button type="button" class="button" disabled={isOff} onClick={() => openDialog({ scale: group.id })}>
          Scale…
        </button>
      ) : null}
      <button type="button" class="button" onClick={() => editSpec(group.id)}>
        Edit spec…
      </button>
      {offers(group, 'restart') ? (
        <button type="button" class="button" disabled={isOff} onClick={() => askRestart(group.id)}>
          Restart…
        </button>
      ) : null}
      {group.freeze === undefined ? (
        <button type="button" class="button" disabled={isOff} onClick={() => askFreeze(group.id)}>
          Freeze…
        </button>
      ) : null}
      {offers(group, 'restart') && !offers(group, 'scale') ? (
        <span class="soft plan-word">To scale it, edit its LogicalIDs.</span>
      ) : null}
    </div>
  );
};

const askRestart = (group: string): Promise<void> =>
  askPlanned(
    { kind: 'restart', group },
    {
      title: `Restart ${group}?`,
      lines: ['Replaces every instance in a rolling update, with the same spec and within the budget.'],
      verb: 'Restart',
    },
  );

const askFreeze = (group: string): void =>
  ask({
    title: `Freeze ${group}`,
    lines: [
      'No instance is launched or terminated until you thaw the group. Health checks and alarms continue.',
    ],
    verb: 'Freeze',
    fields: [{ label: 'Reason', value: '', hint: 'Shown to everyone who sees the freeze' }],
    run: ([reason = '']) => actAndTell({ kind: 'freeze', group, reason }),
  });
