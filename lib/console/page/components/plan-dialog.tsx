import { useSignal } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';
import type { Answer, PlanView } from '../../protocol.js';
import { changeText } from '../format/plans.js';
import { act, plansOf } from '../state/act.js';
import { closeAfter, closeDialog } from '../state/dialogs.js';
import { draft, dropDraft, openPlan, stack, subject } from '../state/draft.js';
import { runPlanned } from '../state/planned.js';
import { hello, readOnly } from '../state/store.js';
import { Dialog } from './dialog.js';
import { Issues } from './issues.js';
import { Plan } from './plan.js';

/** Shows a config's changes and plan before it is committed. */
export const PlanDialog = ({ plansAtOnce }: { readonly plansAtOnce: boolean }) => {
  const answer = useSignal<Answer | undefined>(undefined);
  const planned = useSignal({ text: '', stack: stack.value });
  const work = useSignal<'Planning…' | 'Committing…' | undefined>(undefined);
  const buttons = useRef<HTMLDivElement>(null);
  const plan = async () => {
    const asked = { text: draft.value, stack: stack.value };
    if (asked.text.trim() === '' || work.value || !isStackChosen()) return;
    work.value = 'Planning…';
    answer.value = await act({ kind: 'plan', ...documentOf(asked) });
    planned.value = asked;
    work.value = undefined;
  };
  useEffect(() => {
    if (plansAtOnce) plan();
  }, []);
  const plans = plansOf(answer.value);
  const isEdited = draft.value !== subject.value.base;
  // The plan is below the editor.
  useEffect(() => {
    if (answer.value !== undefined && isEdited) buttons.current?.scrollIntoView({ block: 'start' });
  }, [answer.value]);
  const isCurrent =
    plans !== undefined && planned.value.text === draft.value && planned.value.stack === stack.value;
  const canCommit = isCurrent && plans.some(({ changed }) => changed) && readOnly.value === undefined;
  const statusText = () => {
    if (work.value !== undefined) return work.value;
    if (plans === undefined) return !plansAtOnce && isEdited && !answer.value ? 'your earlier draft' : '';
    return isCurrent ? changeText(plans) : 'edited since the last plan';
  };
  const submit = async () => {
    work.value = 'Committing…';
    await closeAfter(() => commit(planned.value, plans ?? []));
    work.value = undefined;
  };
  return (
    <Dialog title="Plan a config" isWide>
      <div class="dialog-body">
        <StackChoice onChoose={plan} />
        <Source onPlan={plan} />
        <div ref={buttons} class="buttons plan-buttons">
          <button
            type="button"
            class="button"
            disabled={draft.value.trim() === '' || !isStackChosen() || work.value !== undefined}
            onClick={plan}
          >
            Plan
          </button>
          <button
            type="button"
            class="button main"
            disabled={!canCommit || work.value !== undefined}
            onClick={submit}
          >
            Commit
          </button>
          {isEdited ? (
            <button type="button" class="button" onClick={dropDraft}>
              Discard edits
            </button>
          ) : null}
          <button
            type="button"
            class="button"
            onClick={() => {
              dropDraft();
              closeDialog();
            }}
          >
            Cancel
          </button>
          <span class="soft plan-word" role="status">
            {statusText()}
          </span>
        </div>
        {readOnly.value === undefined ? null : <p class="soft">{readOnly.value}</p>}
        {answer.value === undefined || answer.value.ok ? null : (
          <Issues error={answer.value.error} text={planned.value.text} />
        )}
        {plans?.map((it) => (
          <Plan key={it.group} plan={it} />
        ))}
      </div>
    </Dialog>
  );
};

interface Asked {
  readonly text: string;
  readonly stack: string | undefined;
}

const documentOf = ({ text, stack: of }: Asked) => ({
  text,
  ...(of === undefined ? {} : { stack: of }),
  ...(subject.peek().edited && { edited: true }),
});

const isStackChosen = (): boolean => hello.value?.stacks === undefined || stack.value !== undefined;

/** Which of several stacks the document is for. */
const StackChoice = ({ onChoose }: { readonly onChoose: () => Promise<void> }) => {
  const stacks = hello.value?.stacks;
  if (stacks === undefined) return null;
  return (
    <label class="labelled">
      <span>Stack</span>
      <select
        class="field"
        value={stack.value ?? ''}
        onChange={({ currentTarget }) => {
          stack.value = currentTarget.value;
          onChoose();
        }}
      >
        <option value="" disabled>
          Choose a stack
        </option>
        {stacks.map((label) => (
          <option key={label} value={label}>
            {label}
          </option>
        ))}
      </select>
    </label>
  );
};

const Source = ({ onPlan }: { readonly onPlan: () => Promise<void> }) => (
  <label class="labelled">
    <span>
      JSON or YAML: paste it, drop a file, or{' '}
      <input
        type="file"
        class="file"
        accept=".json,.yaml,.yml"
        aria-label="Choose a config file"
        onChange={async ({ currentTarget }) => {
          const file = currentTarget.files?.[0];
          if (file === undefined) return;
          openPlan({ key: `file ${file.name}`, base: '' }, await file.text());
        }}
      />
    </span>
    <textarea
      class="field code source"
      spellcheck={false}
      placeholder={'{"groups": {"web": {"Properties": {…}}}}'}
      value={draft.value}
      onInput={({ currentTarget }) => {
        draft.value = currentTarget.value;
      }}
      onPaste={() => setTimeout(onPlan)}
      onKeyDown={(event) => {
        if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) onPlan();
      }}
    />
  </label>
);

const commit = (asked: Asked, plans: readonly PlanView[]): Promise<boolean> =>
  runPlanned(
    { kind: 'commit', ...documentOf(asked) },
    {
      plans,
      verb: 'Commit',
      planAgain: () => openPlan(subject.peek(), asked.text),
      onDone: dropDraft,
      onCancel: dropDraft,
    },
  );
