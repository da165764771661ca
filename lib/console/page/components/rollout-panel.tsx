import { containsMessage } from '../../../core/text/repeats.js';
import type { GroupDetail, RolloutView } from '../../protocol.js';
import type { ColorTone } from '../format/bucket.js';
import { statusBadgeOf } from '../format/group-status.js';
import {
  rolloutBadgeOf,
  rolloutCompletedShare,
  rolloutFactsText,
  rolloutReasonText,
} from '../format/rollout.js';
import { timeAgoText, timeUntilText, twoUnitDurationText } from '../format/time.js';
import { runActionAndReport } from '../state/act.js';
import { dataLossRisksOf, endFreezeOrPause } from '../state/holds.js';
import { confirmRollback } from '../state/planned.js';
import { controlPlaneTime, readOnlyReason } from '../state/store.js';
import { ChangeList } from './change-list.js';
import { CommitMessage } from './commit-message.js';
import { MessageText } from './message-text.js';
import { NextSteps } from './next-steps.js';
import { RolloutSteps } from './rollout-steps.js';
import { StatusLabel } from './status.js';

/** Whether the group's rollout needs a decision. Its panel is then shown above the squares. */
export const rolloutNeedsDecision = ({ rollout }: GroupDetail): boolean => rollout?.problem !== undefined;

/** The current rollout, or the outcome of the last one. */
export const RolloutPanel = ({ group }: { readonly group: GroupDetail }) => {
  const { rollout } = group;
  if (rollout === undefined) return null;
  const { from, to, replaced, total, waitsFor, until, problem } = rollout;
  const isOver = rollout.endedAt !== undefined;
  const isOpen = !isOver || rollout.resumable;
  const look =
    problem === undefined ? rolloutBadgeOf(rollout.status) : statusBadgeOf(problem.name, problem.level);
  const sentence = problem?.cause ?? rolloutReasonText(rollout.status, rollout.reason);
  return (
    <section
      class={`block rollout${problem === undefined ? '' : ` is-paused is-${look.tone}`}`}
      aria-labelledby="rollout"
    >
      <h2 id="rollout">
        Rollout{' '}
        <span class="soft">
          revision {from} → {to}
        </span>
      </h2>
      <p class="rollout-line">
        <StatusLabel {...look} />
        {rollout.isWithdrawn && rollout.status === 'rolled-back' ? null : (
          <span>
            <b>{replaced}</b> of {total} done
          </span>
        )}
        <span class="soft">
          {[rolloutFactsText(rollout), timeText(rollout, controlPlaneTime.value)].filter(Boolean).join(' · ')}
        </span>
      </p>
      {isOpen ? <Track rollout={rollout} tone={look.tone} /> : null}
      {sentence === '' || rollout.approvable ? null : (
        <p>
          <MessageText text={sentence} />
        </p>
      )}
      <CommitMessage text={group.failedMessage} />
      <Controls group={group.id} rollout={rollout} />
      {problem === undefined ? null : <NextSteps next={problem.next} />}
      {rollout.isWithdrawn ? (
        <p>
          Revision {to} was withdrawn, and revision {group.revision} is in force.
        </p>
      ) : null}
      {rollout.changes === undefined ? null : <ChangeList changes={rollout.changes} />}
      {isOpen ? <RolloutSteps rollout={rollout} look={look} /> : null}
      {waitsFor === undefined ||
      isOver ||
      group.waits?.some(({ why }) => containsMessage(waitsFor, why)) ? null : (
        <p class="sentence">
          <MessageText text={waitsFor} />
          {until === undefined
            ? ''
            : ` (this wait ends ${timeUntilText(until, controlPlaneTime.value)} at the latest)`}
        </p>
      )}
    </section>
  );
};

const timeText = ({ startedAt, endedAt }: RolloutView, at: number): string =>
  endedAt === undefined
    ? `started ${timeAgoText(startedAt, at)}`
    : `took ${twoUnitDurationText(endedAt - startedAt)}, ended ${timeAgoText(endedAt, at)}`;

const Track = ({ rollout, tone }: { readonly rollout: RolloutView; readonly tone: ColorTone }) => (
  <div
    class={`track-bar tone-${tone}`}
    role="progressbar"
    aria-label="Instances replaced"
    aria-valuemin={0}
    aria-valuemax={rollout.total}
    aria-valuenow={rollout.replaced}
  >
    <span class="track-done" style={{ width: `${rolloutCompletedShare(rollout) * 100}%` }} />
  </div>
);

interface ControlsProps {
  readonly group: string;
  readonly rollout: RolloutView;
}

/** The buttons of a rollout. The main one is the recommended step: a rollback after a failure, an approval at a checkpoint. */
const Controls = ({ group: id, rollout }: ControlsProps) => {
  const isOff = readOnlyReason.value !== undefined;
  const { approvable, resumable, stoppable, canRollBack, problem, to, checkpoint } = rollout;
  if (!resumable && !approvable && !stoppable) return null;
  const hasFailed = problem?.name === 'rollout failed';
  const verb = approvable ? 'Approve' : hasFailed ? 'Try again' : 'Resume';
  const risks = dataLossRisksOf(problem ? [problem] : [], approvable ? 'approve' : 'resume');
  const isBackBest = hasFailed && canRollBack;
  const back = !canRollBack ? null : (
    <button
      type="button"
      class={isBackBest ? 'button main danger' : 'button danger'}
      disabled={isOff}
      onClick={() => confirmRollback(id)}
    >
      Roll back…
    </button>
  );
  return (
    <div class="buttons">
      {isBackBest ? back : null}
      {approvable || resumable ? (
        <button
          type="button"
          class={hasFailed ? 'button' : 'button main'}
          disabled={isOff}
          onClick={() =>
            endFreezeOrPause({ kind: 'resume', group: id, revision: to, checkpoint }, verb, risks)
          }
        >
          {verb}
        </button>
      ) : null}
      {stoppable ? (
        <button
          type="button"
          class="button"
          disabled={isOff}
          onClick={() => runActionAndReport({ kind: 'stop-update', group: id })}
        >
          Stop rollout
        </button>
      ) : null}
      {isBackBest ? null : back}
    </div>
  );
};
