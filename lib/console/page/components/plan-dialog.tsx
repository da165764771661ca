import { useSignal } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';
import type { ActionResponse, PlanView } from '../../protocol.js';
import { planSummaryText } from '../format/plans.js';
import { plansInAnswer, postAction } from '../state/act.js';
import { closeDialog, closeDialogOnSuccess } from '../state/dialogs.js';
import {
  draftSubject,
  draftText,
  dropDraft,
  openConfigFile,
  openPlanDialog,
  stackSelectedForDraft,
} from '../state/draft.js';
import { runPlannedAction } from '../state/planned.js';
import { readOnlyReason, serverHello } from '../state/store.js';
import { Dialog } from './dialog.js';
import { ConfigIssues } from './issues.js';
import { PlanSection } from './plan.js';

/** Shows a config's changes and plan before it is committed. */
export const PlanDialog = ({ plansAtOnce }: { readonly plansAtOnce: boolean }) => {
  const answer = useSignal<ActionResponse | undefined>(undefined);
  const planned = useSignal({ text: '', stack: stackSelectedForDraft.value });
  const work = useSignal<'Planning…' | 'Committing…' | undefined>(undefined);
  const buttons = useRef<HTMLDivElement>(null);
  const plan = async () => {
    const asked = { text: draftText.value, stack: stackSelectedForDraft.value };
    if (asked.text.trim() === '' || work.value || !isStackChosen()) return;
    work.value = 'Planning…';
    answer.value = await postAction({ kind: 'plan', ...documentOf(asked) });
    planned.value = asked;
    work.value = undefined;
  };
  useEffect(() => {
    if (plansAtOnce) plan();
  }, []);
  const plans = plansInAnswer(answer.value);
  const isEdited = draftText.value !== draftSubject.value.base;
  // Scrolls to the plan, which is below the editor.
  useEffect(() => {
    if (answer.value !== undefined && isEdited) buttons.current?.scrollIntoView({ block: 'start' });
  }, [answer.value]);
  const isCurrent =
    plans !== undefined &&
    planned.value.text === draftText.value &&
    planned.value.stack === stackSelectedForDraft.value;
  const canCommit = isCurrent && plans.some(({ changed }) => changed) && readOnlyReason.value === undefined;
  const statusText = () => {
    if (work.value !== undefined) return work.value;
    if (plans === undefined) return !plansAtOnce && isEdited && !answer.value ? 'your earlier draft' : '';
    return isCurrent ? planSummaryText(plans) : 'edited since the last plan';
  };
  // A busy button is not `disabled`, because it would lose the focus.
  const isBusy = work.value !== undefined;
  const submit = async () => {
    if (isBusy) return;
    work.value = 'Committing…';
    await closeDialogOnSuccess(() => commit(planned.value, plans ?? []));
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
            disabled={draftText.value.trim() === '' || !isStackChosen()}
            aria-disabled={isBusy}
            onClick={plan}
          >
            Plan
          </button>
          <button
            type="button"
            class="button main"
            disabled={!canCommit}
            aria-disabled={isBusy}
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
        {readOnlyReason.value === undefined ? null : <p class="soft">{readOnlyReason.value}</p>}
        {answer.value === undefined || answer.value.ok ? null : (
          <ConfigIssues error={answer.value.error} text={planned.value.text} />
        )}
        {plans?.map((it) => (
          <PlanSection key={it.group} plan={it} />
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
  ...(draftSubject.peek().edited && { edited: true }),
});

const isStackChosen = (): boolean =>
  serverHello.value?.stacks === undefined || stackSelectedForDraft.value !== undefined;

/** Lets the user choose which of several stacks the document is for. */
const StackChoice = ({ onChoose }: { readonly onChoose: () => Promise<void> }) => {
  const stacks = serverHello.value?.stacks;
  if (stacks === undefined) return null;
  return (
    <label class="labelled">
      <span>Stack</span>
      <select
        class="field"
        value={stackSelectedForDraft.value ?? ''}
        onChange={({ currentTarget }) => {
          stackSelectedForDraft.value = currentTarget.value;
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
        onChange={({ currentTarget }) => {
          const file = currentTarget.files?.[0];
          if (file !== undefined) void openConfigFile(file);
        }}
      />
    </span>
    <textarea
      class="field code source"
      spellcheck={false}
      placeholder={'{"groups": {"web": {"Properties": {…}}}}'}
      value={draftText.value}
      onInput={({ currentTarget }) => {
        draftText.value = currentTarget.value;
      }}
      onPaste={() => setTimeout(onPlan)}
      onKeyDown={(event) => {
        if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) onPlan();
      }}
    />
  </label>
);

const commit = (asked: Asked, plans: readonly PlanView[]): Promise<boolean> =>
  runPlannedAction(
    { kind: 'commit', ...documentOf(asked) },
    {
      plans,
      verb: 'Commit',
      planAgain: () => openPlanDialog(draftSubject.peek(), asked.text),
      onDone: dropDraft,
      onCancel: dropDraft,
    },
  );
