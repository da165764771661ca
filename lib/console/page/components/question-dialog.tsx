import { useSignal } from '@preact/signals';
import type { ConfirmationPrompt } from '../state/dialogs.js';
import { closeDialogOnSuccess } from '../state/dialogs.js';
import { Dialog } from './dialog.js';
import { DialogFooter } from './dialog-foot.js';
import { MessageText } from './message-text.js';
import { PlanSection } from './plan.js';

/** Confirms an action. One that terminates or replaces instances needs the group's name typed. */
export const ConfirmationDialog = ({ question }: { readonly question: ConfirmationPrompt }) => {
  const { title, lines, risks = [], plans, verb, typed, fields = [], run, onCancel } = question;
  const name = useSignal('');
  const texts = useSignal(fields.map(({ value }) => value));
  const values = texts.value.map((text) => text.trim());
  const isBusy = useSignal(false);
  const isNoop = plans?.every(({ changed }) => !changed) ?? false;
  const isReady = !isNoop && (typed === undefined || name.value.trim() === typed) && !values.includes('');
  const submit = async (event: Event) => {
    event.preventDefault();
    if (!isReady || isBusy.value) return;
    isBusy.value = true;
    await closeDialogOnSuccess(() => run(values));
    isBusy.value = false;
  };
  return (
    <Dialog title={title}>
      <form class="dialog-body" onSubmit={submit}>
        {lines.map((line) => (
          <p key={line}>
            <MessageText text={line} />
          </p>
        ))}
        {plans?.map((plan) => (
          <PlanSection key={plan.group} plan={plan} />
        ))}
        {risks.map((risk) => (
          <p key={risk}>
            <span class="chip bad">can lose data</span> <MessageText text={risk} />
          </p>
        ))}
        {fields.map(({ label, hint }, index) => (
          <label key={label} class="labelled">
            <span>{label}</span>
            <input
              class="field"
              value={texts.value[index]}
              onInput={({ currentTarget }) => {
                texts.value = texts.value.map((text, at) => (at === index ? currentTarget.value : text));
              }}
            />
            <span class="soft">{hint}</span>
          </label>
        ))}
        {typed === undefined || isNoop ? null : (
          <label class="labelled">
            <span>
              Type <code>{typed}</code> to confirm
            </span>
            <input
              class="field code"
              autocomplete="off"
              spellcheck={false}
              value={name.value}
              onInput={({ currentTarget }) => {
                name.value = currentTarget.value;
              }}
            />
          </label>
        )}
        <DialogFooter
          verb={verb}
          isReady={isReady && !isBusy.value}
          isDanger={typed !== undefined}
          onCancel={onCancel}
        />
      </form>
    </Dialog>
  );
};
