import type { GroupDetail, Problem } from '../../protocol.js';
import { statusLook } from '../format/group-status.js';
import { lengthText, untilText } from '../format/time.js';
import { actAndTell } from '../state/act.js';
import { ask } from '../state/dialogs.js';
import { endHold, risksOf } from '../state/holds.js';
import { attention, now, readOnly, stackOf } from '../state/store.js';
import { AttentionList } from './attention-list.js';
import { MessageText } from './message-text.js';
import { NextSteps } from './next-steps.js';
import { ProblemText } from './problem-text.js';
import { Status } from './status.js';
import { Waits } from './waits.js';

/** The top of a group's page: its problems, evacuations, its freeze, and how it differs from its spec. */
export const Attention = ({ group }: { readonly group: GroupDetail }) => (
  <>
    {group.problems
      .filter(({ name }) => name !== 'frozen' || group.freeze === undefined)
      .map((problem) => (
        <ProblemPanel key={problem.name} group={group} problem={problem} />
      ))}
    <AttentionList
      items={attention.value.filter(({ zone, stack }) => zone !== undefined && stack === stackOf(group.id))}
    />
    {group.freeze === undefined ? null : <Frozen group={group} freeze={group.freeze} />}
    <Reasons group={group} />
    <Waits waits={group.waits} />
  </>
);

const ProblemPanel = ({ group, problem }: { readonly group: GroupDetail; readonly problem: Problem }) => {
  const look = statusLook(problem.name, problem.level);
  return (
    <section class={`alarm is-${look.tone}`} aria-label={problem.name}>
      <Status {...look} />
      <ProblemText problem={problem} />
      <NextSteps next={problem.next} />
      {problem.name === 'breaker open' ? <Override group={group} /> : null}
    </section>
  );
};

const Override = ({ group }: { readonly group: GroupDetail }) => {
  const { id, breaker, cells, healthy, declared } = group;
  const { since = now.value, overrideUntil } = breaker;
  if (overrideUntil !== undefined && overrideUntil > now.value)
    return <p>Repair continues until the override expires {untilText(overrideUntil, now.value)}.</p>;
  return (
    <>
      <p>
        Repair has been paused for {lengthText(now.value - since)}.{' '}
        {cells.some(({ standIn }) => standIn === 'stand-in')
          ? 'Each stand-in that stays healthy for ten minutes replaces a failed instance.'
          : 'Failed instances keep running, and terminated ones are replaced a few at a time.'}
      </p>
      <button
        type="button"
        class={healthy < declared ? 'button danger' : 'button'}
        disabled={readOnly.value !== undefined}
        onClick={() => askOverride(id, risksOf(group.problems, '--override-breaker'))}
      >
        Override…
      </button>
    </>
  );
};

const askOverride = (group: string, risks: readonly string[]): void =>
  ask({
    title: `Override the breaker of ${group}?`,
    lines: [
      'Repair resumes for this time, although many instances failed at once. It terminates and replaces unhealthy instances, within the budget.',
    ],
    risks,
    verb: 'Override',
    typed: group,
    fields: [{ label: 'Duration', value: '30m', hint: 'For example 30m or 2h' }],
    run: ([duration = '']) => actAndTell({ kind: 'override-breaker', group, for: duration }),
  });

interface FrozenProps {
  readonly group: GroupDetail;
  readonly freeze: NonNullable<GroupDetail['freeze']>;
}

const Frozen = ({ group, freeze: { reason, until, fleet, observes } }: FrozenProps) => (
  <section class="alarm is-busy" aria-label="Freeze">
    <Status
      sign="frost"
      tone="busy"
      word={`${fleet ? 'The fleet is frozen' : 'Frozen'}: no instance is launched or terminated`}
    />
    <p>
      <bdi>{reason}</bdi>
      {until === undefined ? '' : `; thaws ${untilText(until, now.value)}`}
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
        disabled={readOnly.value !== undefined}
        onClick={() =>
          endHold(
            { kind: 'thaw', ...(fleet ? ofStack(group.id) : { group: group.id }) },
            'Thaw',
            risksOf([...group.problems, ...(fleet ? attention.value : [])], 'thaw'),
          )
        }
      >
        Thaw{fleet ? ' the fleet' : ''}
      </button>
    )}
  </section>
);

/** The fleet of a group is that of its stack. */
const ofStack = (group: string) => {
  const stack = stackOf(group);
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
        <li class="soft">Not converged for {lengthText(now.value - divergentSince)}</li>
      )}
    </ul>
  );
};
