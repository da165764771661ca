import type { GroupDetail, ProblemCard } from '../../protocol.js';
import { statusBadgeOf } from '../format/group-status.js';
import { timeUntilText, twoUnitDurationText } from '../format/time.js';
import { runActionAndReport } from '../state/act.js';
import { openConfirmation } from '../state/dialogs.js';
import { dataLossRisksOf, endFreezeOrPause, thawRisksOf } from '../state/holds.js';
import { attentionItems, controlPlaneTime, readOnlyReason, stackOfGroup } from '../state/store.js';
import { AttentionList } from './attention-list.js';
import { MessageText } from './message-text.js';
import { NextSteps } from './next-steps.js';
import { ProblemText } from './problem-text.js';
import { CancelRestoreButtons } from './restores-panel.js';
import { StatusLabel } from './status.js';
import { PendingWorkList } from './waits.js';

/** The top of a group's page: its problems, evacuations, its freeze, and how it differs from its spec. */
export const GroupProblemsSection = ({ group }: { readonly group: GroupDetail }) => (
  <>
    {group.problems
      .filter(({ name }) => name !== 'frozen' || group.freeze === undefined)
      .map((problem) => (
        <ProblemPanel key={problem.name} group={group} problem={problem} />
      ))}
    <AttentionList
      items={attentionItems.value.filter((item) =>
        item.name === 'unwatched'
          ? item.group === group.id
          : item.zone !== undefined && item.stack === stackOfGroup(group.id),
      )}
    />
    {group.freeze === undefined ? null : <Frozen group={group} freeze={group.freeze} />}
    <Reasons group={group} />
    <PendingWorkList waits={group.waits} />
  </>
);

const ProblemPanel = ({ group, problem }: { readonly group: GroupDetail; readonly problem: ProblemCard }) => {
  const look = statusBadgeOf(problem.name, problem.level);
  return (
    <section class={`alarm is-${look.tone}`} aria-label={problem.name}>
      <StatusLabel {...look} />
      <ProblemText problem={problem} />
      <NextSteps next={problem.next} />
      {problem.isOpenRestore ? <CancelRestoreButtons group={group} /> : null}
      {problem.name === 'breaker open' && !problem.next.every(({ wait }) => wait) ? (
        <Override group={group} />
      ) : null}
    </section>
  );
};

const Override = ({ group }: { readonly group: GroupDetail }) => {
  const { id, breaker, cells, healthy, declared } = group;
  const { since = controlPlaneTime.value, overrideUntil } = breaker;
  if (overrideUntil !== undefined && overrideUntil > controlPlaneTime.value)
    return (
      <p>
        Repair continues until the override expires {timeUntilText(overrideUntil, controlPlaneTime.value)}.
      </p>
    );
  return (
    <>
      <p>
        Repair has been paused for {twoUnitDurationText(controlPlaneTime.value - since)}.{' '}
        {cells.some(({ standIn }) => standIn === 'stand-in')
          ? 'Each stand-in that stays healthy for ten minutes replaces a failed instance.'
          : 'Failed instances keep running, and terminated ones are replaced a few at a time.'}
      </p>
      <button
        type="button"
        class={healthy < declared ? 'button danger' : 'button'}
        disabled={readOnlyReason.value !== undefined}
        onClick={() => askOverride(id, dataLossRisksOf(group.problems, '--override-breaker'))}
      >
        Override…
      </button>
    </>
  );
};

const askOverride = (group: string, risks: readonly string[]): void =>
  openConfirmation({
    title: `Override the breaker of ${group}?`,
    lines: [
      'Repair resumes for this time, although many instances failed at once. It terminates and replaces unhealthy instances, within the budget.',
    ],
    risks,
    verb: 'Override',
    typed: group,
    fields: [{ label: 'Duration', value: '30m', hint: 'For example 30m or 2h' }],
    run: ([duration = '']) => runActionAndReport({ kind: 'override-breaker', group, for: duration }),
  });

interface FrozenProps {
  readonly group: GroupDetail;
  readonly freeze: NonNullable<GroupDetail['freeze']>;
}

const Frozen = ({ group, freeze: { reason, until, fleet, observes } }: FrozenProps) => (
  <section class="alarm is-busy" aria-label="Freeze">
    <StatusLabel
      sign="frost"
      tone="busy"
      word={`${fleet ? 'The fleet is frozen' : 'Frozen'}: no instance is launched or terminated`}
    />
    <p>
      <bdi>{reason}</bdi>
      {until === undefined ? '' : `; thaws ${timeUntilText(until, controlPlaneTime.value)}`}
    </p>
    {group.problems
      .filter(({ name }) => name === 'frozen')
      .map((problem) => (
        <ProblemText key={problem.name} problem={problem} />
      ))}
    {observes ? null : (
      <button
        type="button"
        class="button"
        disabled={readOnlyReason.value !== undefined}
        onClick={() =>
          endFreezeOrPause(
            { kind: 'thaw', ...(fleet ? ofStack(group.id) : { group: group.id }) },
            'Thaw',
            thawRisksOf([
              ...group.problems,
              ...(fleet ? attentionItems.value.filter(({ stack }) => stack === stackOfGroup(group.id)) : []),
            ]),
          )
        }
      >
        Thaw{fleet ? ' the fleet' : ''}
      </button>
    )}
  </section>
);

/** Returns the stack of a group, which selects the fleet that an action applies to. */
const ofStack = (group: string) => {
  const stack = stackOfGroup(group);
  return stack === undefined ? {} : { stack };
};

const Reasons = ({ group }: { readonly group: GroupDetail }) => {
  const { reasons, divergentSince } = group;
  if (reasons.length === 0) return null;
  return (
    <ul class="reasons">
      {reasons.map((reason) => (
        <li key={reason}>
          <MessageText text={reason} />
        </li>
      ))}
      {divergentSince === undefined ? null : (
        <li class="soft">Not converged for {twoUnitDurationText(controlPlaneTime.value - divergentSince)}</li>
      )}
    </ul>
  );
};
