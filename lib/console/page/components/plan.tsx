import { type DiffLine, diffLines } from '../../../cli/diff-lines.js';
import { plural } from '../../../core/text/plural.js';
import type { PlanView } from '../../protocol.js';
import { MessageText } from './message-text.js';
import { StatusLabel } from './status.js';

/** Shows one group's plan: the control plane's text, then the diff of the spec. */
export const PlanSection = ({
  plan: { group, plan, changed, destroys, warnings, before = '', after = '' },
}: {
  readonly plan: PlanView;
}) => {
  const [first = '', ...more] = plan.split('\n');
  return (
    <section class="plan" aria-label={`Plan of ${group}`}>
      <h3>
        {group} {before === '' && after !== '' ? <span class="chip busy">new</span> : null}
      </h3>
      <p class="plan-first">
        {changed ? (
          <MessageText text={first} />
        ) : (
          <StatusLabel sign="check" tone="good" word={`${first}: nothing changes`} />
        )}
      </p>
      {more.map((line) => (
        <p key={line} class="soft">
          <MessageText text={line} />
        </p>
      ))}
      {destroys > 0 ? (
        <p>
          <StatusLabel
            sign="alert"
            tone="bad"
            word={`Terminates ${plural(destroys, 'instance')} at once, beyond the budget`}
          />
        </p>
      ) : null}
      {warnings.map((warning) => (
        <p key={warning}>
          <StatusLabel sign="alert" tone="doubt" word={<MessageText text={warning} />} />
        </p>
      ))}
      {before === after ? null : <LineDiff lines={diffLines(before, after)} />}
    </section>
  );
};

const SIGNS = { same: ' ', added: '+', removed: '−' } as const;
const WORDS = { same: '', added: 'added: ', removed: 'removed: ' } as const;

/** Shows a diff: the removed and added lines, with their context. */
export const LineDiff = ({ lines }: { readonly lines: readonly DiffLine[] }) => (
  <ol class="diff code">
    {numbered(lines).map(({ line, number }) =>
      line.kind === 'skip' ? (
        <li key={number} class="diff-skip">
          {plural(line.count, 'line')} unchanged
        </li>
      ) : (
        <li key={number} class={`diff-${line.kind}`}>
          <span class="diff-sign" aria-hidden="true">
            {SIGNS[line.kind]}
          </span>
          <span class="unseen">{WORDS[line.kind]}</span>
          {line.text}
        </li>
      ),
    )}
  </ol>
);

const numbered = (lines: readonly DiffLine[]) => lines.map((line, number) => ({ line, number }));
