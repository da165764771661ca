import type { GroupDetail, RevisionView } from '../../protocol.js';
import { rolloutBadgeOf, rolloutReasonText } from '../format/rollout.js';
import { dateAndTimeText } from '../format/time.js';
import { openDialog } from '../state/dialogs.js';
import { confirmRollback } from '../state/planned.js';
import { readOnlyReason } from '../state/store.js';
import { ChangeAuthor } from './by.js';
import { ChangeList } from './change-list.js';
import { CommitMessage } from './commit-message.js';
import { MessageText } from './message-text.js';
import { StatusLabel } from './status.js';

/** The stored revisions, each with its changes and a rollback button. */
export const RevisionList = ({ group }: { readonly group: GroupDetail }) => (
  <ol class="revisions">
    {group.revisions.map((revision, index) => (
      <Revision
        key={revision.revision}
        group={group.id}
        revision={revision}
        before={group.revisions[index + 1]?.revision}
      />
    ))}
  </ol>
);

interface RevisionProps {
  readonly group: string;
  readonly revision: RevisionView;
  /** The previous revision, if it is still stored. */
  readonly before: number | undefined;
}

const Revision = ({
  group,
  before,
  revision: {
    revision,
    configHash,
    at,
    origin,
    by,
    message,
    signedBy,
    isEmergency,
    isRollbackTarget,
    current,
    steady,
    untried,
    failure,
    changes,
    rollout,
  },
}: RevisionProps) => {
  // An upload's author is not shown, because that is the file's name, which the revision's origin already has.
  const person = by?.kind === 'upload' ? undefined : by;
  return (
    <li class="revision">
      <div>
        <p class="entry-head">
          <strong>Revision {revision}</strong>
          {current ? <span class="chip busy">current</span> : null}
          {steady ? (
            <span class="chip good" title="The last revision under which the group converged">
              last converged
            </span>
          ) : null}
          {untried && failure === undefined ? (
            <span class="chip" title="No instance of this revision has been healthy yet">
              untried
            </span>
          ) : null}
          {isEmergency ? (
            <span class="chip bad" title="Committed during an emergency">
              not signed
            </span>
          ) : null}
        </p>
        <CommitMessage text={message} />
        <p class="soft">
          {dateAndTimeText(at)} · {person === undefined ? `by ${origin}` : origin} ·{' '}
          <span class="whole">
            config <span class="code">{configHash.slice(0, 8)}</span>
          </span>
        </p>
        <ChangeAuthor by={person} />
        {signedBy === undefined ? null : (
          <p class="soft">
            signed by <bdi>{signedBy.join(', ')}</bdi>
          </p>
        )}
        {changes === undefined ? null : <ChangeList changes={changes} />}
        {failure === undefined ? null : (
          <p>
            <StatusLabel {...rolloutBadgeOf('failed')} /> <MessageText text={failure} />
          </p>
        )}
        {rollout === undefined || failure !== undefined ? null : (
          <p>
            <StatusLabel {...rolloutBadgeOf(rollout.status)} />{' '}
            <span class="soft">
              <MessageText text={rolloutReasonText(rollout.status, rollout.reason)} />
            </span>
          </p>
        )}
      </div>
      <div class="revision-buttons">
        {before === undefined ? null : (
          <button
            type="button"
            class="button"
            aria-label={`Diff of revision ${revision}`}
            onClick={() => {
              openDialog({ compare: { group, from: before, to: revision } });
            }}
          >
            Diff
          </button>
        )}
        {current ? null : (
          <button
            type="button"
            class={failure === undefined ? 'button' : 'button danger'}
            disabled={readOnlyReason.value !== undefined}
            aria-label={
              failure === undefined
                ? `Roll back to revision ${revision}`
                : `Redeploy failed revision ${revision}`
            }
            // The default target is rolled back to without its number, because only such a rollback keeps the changes that were
            // made after the failed release.
            onClick={() => confirmRollback(group, isRollbackTarget ? undefined : revision)}
          >
            {failure === undefined ? 'Roll back…' : 'Redeploy…'}
          </button>
        )}
      </div>
    </li>
  );
};
