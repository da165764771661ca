import { useSignal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import type { Answer } from '../../protocol.js';
import { changeText, confirmationFor } from '../format/plans.js';
import { act, tell } from '../state/act.js';
import { ask, closeDialog } from '../state/dialogs.js';
import { draft, dropDraft, openPlan, stack, subject } from '../state/draft.js';
import { hello, readOnly } from '../state/store.js';
import { Dialog } from './dialog.js';
import { Issues } from './issues.js';
import { Plan } from './plan.js';

/** Shows a config's changes and plan before it is committed. */
export const PlanDialog = () => {
  const answer = useSignal<Answer | undefined>(undefined);
  const planned = useSignal({ text: '', stack: stack.value });
  const isBusy = useSignal(false);
  const plan = async () => {
    const asked = { text: draft.value, stack: stack.value };
    if (asked.text.trim() === '' || isBusy.value || !isStackChosen()) return;
    isBusy.value = true;
    answer.value = await act({ kind: 'plan', ...atStack(asked) });
    planned.value = asked;
    isBusy.value = false;
  };
  useEffect(() => {
    plan();
  }, []);
  const plans =
    answer.value?.ok && answer.value.result.kind === 'plans' ? answer.value.result.plans : undefined;
  const isCurrent =
    plans !== undefined && planned.value.text === draft.value && planned.value.stack === stack.value;
  const canCommit = isCurrent && plans.some(({ changed }) => changed) && readOnly.value === undefined;
  return (
    <Dialog title="Plan a config" isWide>
      <div class="dialog-body">
        <StackChoice onChoose={plan} />
        <Source onPlan={plan} />
        <div class="buttons">
          <button
            type="button"
            class="button"
            disabled={draft.value.trim() === '' || !isStackChosen() || isBusy.value}
            onClick={plan}
          >
            Plan
          </button>
          <button
            type="button"
            class="button main"
            disabled={!canCommit}
            onClick={() => commit(planned.value, plans ?? [])}
          >
            Commit
          </button>
          {subject.value.base !== '' && draft.value !== subject.value.base ? (
            <button
              type="button"
              class="button"
              onClick={() => {
                draft.value = subject.value.base;
              }}
            >
              Discard edits
            </button>
          ) : null}
          <span class="soft plan-word" role="status">
            {isBusy.value
              ? 'Planning…'
              : plans === undefined
                ? ''
                : isCurrent
                  ? changeText(plans)
                  : 'edited since the last plan'}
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

const atStack = ({ text, stack: of }: Asked) => ({ text, ...(of === undefined ? {} : { stack: of }) });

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
          await onPlan();
        }}
      />
    </span>
    <textarea
      class="field code source"
      rows={8}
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

/** Needs the group's name typed if the plan terminates more instances at once than the budget allows. */
const commit = async (asked: Asked, plans: Parameters<typeof confirmationFor>[0]): Promise<void> => {
  const confirmation = confirmationFor(plans);
  if (confirmation !== undefined) {
    ask({ ...confirmation, verb: 'Commit', run: () => commitNow(asked, true) });
    return;
  }
  await commitNow(asked, false);
};

const commitNow = async (asked: Asked, confirm: boolean): Promise<void> => {
  const answer = await act({
    kind: 'commit',
    ...atStack(asked),
    edited: subject.peek().edited,
    ...(confirm ? { confirm } : {}),
  });
  if (!answer.ok && answer.error.code === 'ConfirmationNeeded' && !confirm) {
    ask({
      title: 'Commit anyway?',
      lines: [answer.error.message],
      verb: 'Commit',
      run: () => commitNow(asked, true),
    });
    return;
  }
  if (!answer.ok) {
    tell(answer.error.message, true);
    return;
  }
  closeDialog();
  dropDraft();
  const plans = answer.result.kind === 'plans' ? answer.result.plans : [];
  tell(`Committed ${plans.map(({ group, plan }) => `${group}: ${plan.split('\n')[0]}`).join('; ')}`);
};
