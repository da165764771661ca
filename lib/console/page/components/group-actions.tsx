import type { GroupDetail } from '../../protocol.js';
import { isActionOffered } from '../format/offers.js';
import { runActionAndReport } from '../state/act.js';
import { openConfirmation, openDialog } from '../state/dialogs.js';
import { editSpec } from '../state/draft.js';
import { confirmPlannedAction } from '../state/planned.js';
import { readOnlyReason } from '../state/store.js';

/** The actions on a whole group. */
export const GroupActions = ({ group }: { readonly group: GroupDetail }) => {
  const isOff = readOnlyReason.value !== undefined;
  return (
    <div class="buttons">
      {isActionOffered(group, 'scale') ? (
        <button type="button" class="button" disabled={isOff} onClick={() => openDialog({ scale: group.id })}>
          Scale…
        </button>
      ) : null}
      <button type="button" class="button" onClick={() => editSpec(group.id)}>
        Edit spec…
      </button>
      {isActionOffered(group, 'restart') ? (
        <button type="button" class="button" disabled={isOff} onClick={() => askRestart(group.id)}>
          Restart…
        </button>
      ) : null}
      {group.freeze === undefined ? (
        <button type="button" class="button" disabled={isOff} onClick={() => askFreeze(group.id)}>
          Freeze…
        </button>
      ) : null}
      {isActionOffered(group, 'restart') && !isActionOffered(group, 'scale') ? (
        <span class="soft plan-word">To scale it, edit its LogicalIDs.</span>
      ) : null}
    </div>
  );
};

const askRestart = (group: string): Promise<void> =>
  confirmPlannedAction(
    { kind: 'restart', group },
    {
      title: `Restart ${group}?`,
      lines: ['Replaces every instance in a rolling update, with the same spec and within the budget.'],
      verb: 'Restart',
    },
  );

const askFreeze = (group: string): void =>
  openConfirmation({
    title: `Freeze ${group}`,
    lines: [
      'No instance is launched or terminated until you thaw the group. Health checks and alarms continue.',
    ],
    verb: 'Freeze',
    fields: [{ label: 'Reason', value: '', hint: 'Shown to everyone who sees the freeze' }],
    run: ([reason = '']) => runActionAndReport({ kind: 'freeze', group, reason }),
  });
