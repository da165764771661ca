import { useSignal } from '@preact/signals';
import { plural } from '../../../core/text/plural.js';
import type { GroupDetail } from '../../protocol.js';
import { isActionOffered } from '../format/offers.js';
import { timeOrDateText, twoUnitDurationText } from '../format/time.js';
import { confirmRestore, confirmSnapshot } from '../state/snapshots.js';
import { controlPlaneTime, readOnlyReason } from '../state/store.js';
import { StatusLabel } from './status.js';

type Snapshots = NonNullable<GroupDetail['snapshots']>;

/** The number of snapshot sets that are shown until the reader asks for all. */
const FIRST_SETS = 5;

/** The snapshots of a group's pets, newest first. */
export const SnapshotsPanel = ({ group }: { readonly group: GroupDetail }) => {
  const showsAll = useSignal(false);
  if (group.snapshots === undefined) return null;
  const { sets, older, schedule, error } = group.snapshots;
  const shown = showsAll.value ? sets : sets.slice(0, FIRST_SETS);
  return (
    <section class="block" aria-label="Snapshots">
      <h2>
        Snapshots{' '}
        <span class="soft">
          {schedule
            ? `one every ${twoUnitDurationText(schedule.EverySeconds * 1000)}, ${schedule.Keep} kept`
            : 'no schedule'}
        </span>
      </h2>
      {group.snapshots.isOfCluster ? (
        <p>No snapshot of a cluster can be restored. Only its Backup can.</p>
      ) : null}
      {schedule?.Failure === undefined ? null : (
        <p>
          <StatusLabel sign="cross" tone="bad" word={`the last snapshot failed for ${schedule.Failure}`} />
        </p>
      )}
      {error === undefined ? null : (
        <p>
          <StatusLabel sign="alert" tone="doubt" word={`the list could not be read: ${error}`} />
        </p>
      )}
      {sets.length === 0 ? (
        error === undefined && <p class="soft">No snapshot yet.</p>
      ) : (
        <ul class="action-rows snapshot-sets">
          {shown.map((set) => (
            <SetRow key={set.Snapshots[0]?.ID} group={group} set={set} />
          ))}
        </ul>
      )}
      {older > 0 && showsAll.value ? (
        <p class="soft">
          <code>holdfast volume snapshots {group.id}</code> lists {plural(older, 'older set')}.
        </p>
      ) : null}
      <div class="buttons">
        {isActionOffered(group, 'snapshot') ? (
          <button
            type="button"
            class="button"
            disabled={readOnlyReason.value !== undefined}
            onClick={() => confirmSnapshot(group.id)}
          >
            Take snapshot…
          </button>
        ) : null}
        {shown.length === sets.length ? null : (
          <button type="button" class="button" onClick={() => (showsAll.value = true)}>
            Show all {sets.length}
          </button>
        )}
      </div>
    </section>
  );
};

const SetRow = ({ group, set }: { readonly group: GroupDetail; readonly set: Snapshots['sets'][number] }) => {
  const { LogicalID, Time, Reason, State, Snapshots: disks } = set;
  const time = timeOrDateText(Date.parse(Time), controlPlaneTime.peek());
  // A restore starts from the snapshot of any named volume, because only those can be restored in place, and restoring one snapshot
  // restores its whole set.
  const source = disks.find(({ Name }) => Name !== undefined)?.ID;
  return (
    <li>
      <div>
        <p>
          <strong>{LogicalID}</strong> {time} <span class="chip still">{Reason}</span>{' '}
          {State === 'completed' ? null : <span class={State === 'error' ? 'bad' : 'busy'}>{State}</span>}
        </p>
        {disks.map(({ ID, Name, SizeGiB }) => (
          <p key={ID} class="soft">
            <span class="code">{ID}</span> {Name ?? 'other disk'}, {SizeGiB} GiB
            {Name === undefined ? ', cannot be restored in place' : ''}
          </p>
        ))}
      </div>
      {source !== undefined && State === 'completed' && isActionOffered(group, 'restore') ? (
        <button
          type="button"
          class="button"
          aria-label={`Restore ${LogicalID} from ${source}`}
          disabled={readOnlyReason.value !== undefined}
          onClick={() => confirmRestore(group.id, LogicalID, { from: [source] })}
        >
          Restore…
        </button>
      ) : null}
    </li>
  );
};
