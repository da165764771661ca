import { useSignal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import type { ActionResponse } from '../../protocol.js';
import { plansInAnswer, postAction } from '../state/act.js';
import { closeDialogOnSuccess, openDialog } from '../state/dialogs.js';
import { runPlannedAction } from '../state/planned.js';
import { selectedGroupDetail } from '../state/store.js';
import { Dialog } from './dialog.js';
import { DialogFooter } from './dialog-foot.js';
import { PlanSection } from './plan.js';
import { StatusLabel } from './status.js';

/** The delay after the last keystroke, so that a half-typed number is not planned. */
const TYPING_MS = 250;

/** Asks for a size, and shows the plan before it can be submitted. */
export const ScaleDialog = ({ id, given }: { readonly id: string; readonly given: number | undefined }) => {
  const declared = selectedGroupDetail.value?.id === id ? selectedGroupDetail.value.declared : undefined;
  const text = useSignal(String(given ?? declared ?? ''));
  const isBusy = useSignal(false);
  const isEnterEarly = useSignal(false);
  const planned = useSignal<{ readonly size: string; readonly answer: ActionResponse } | undefined>(
    undefined,
  );
  const size = text.value.trim();
  const isNumber = /^\d{1,6}$/.test(size);
  useEffect(() => {
    if (!isNumber) return;
    let isOld = false;
    const timer = setTimeout(async () => {
      const answer = await postAction({ kind: 'scale', group: id, size: Number(size), pretend: true });
      if (!isOld) planned.value = { size, answer };
    }, TYPING_MS);
    return () => {
      isOld = true;
      clearTimeout(timer);
    };
  }, [size, isNumber]);
  const answer = planned.value?.size === size ? planned.value.answer : undefined;
  const plans = plansInAnswer(answer) ?? [];
  const isReady = !isBusy.value && plans.some(({ changed }) => changed);
  const submit = async (event: Event) => {
    event.preventDefault();
    if (!isReady) return;
    const action = { kind: 'scale', group: id, size: Number(size) } as const;
    const planAgain = () => openDialog({ scale: id, size: action.size });
    isBusy.value = true;
    await closeDialogOnSuccess(() => runPlannedAction(action, { plans, verb: 'Scale', planAgain }));
    isBusy.value = false;
  };
  return (
    <Dialog title={`Scale ${id}`}>
      <form class="dialog-body" onSubmit={submit}>
        <label class="labelled">
          <span>Instances{declared === undefined ? '' : ` (currently ${declared})`}</span>
          <input
            class="field"
            inputMode="numeric"
            autocomplete="off"
            value={text.value}
            onInput={({ currentTarget }) => {
              text.value = currentTarget.value;
              isEnterEarly.value = false;
            }}
            onKeyDown={({ key }) => {
              if (key === 'Enter') isEnterEarly.value = isNumber && answer === undefined;
            }}
          />
        </label>
        <div class="scale-plan" role="status">
          {!isNumber ? (
            <p class="soft">Enter a whole number.</p>
          ) : answer === undefined ? (
            <p class="soft">Planning…</p>
          ) : answer.ok ? (
            plans.map((plan) => <PlanSection key={plan.group} plan={plan} />)
          ) : (
            <StatusLabel sign="cross" tone="bad" word={answer.error.message} />
          )}
          {isEnterEarly.value && (answer === undefined || isReady) ? (
            <p class="doubt">Nothing is scaled yet. Read the plan, and press Enter again.</p>
          ) : null}
        </div>
        <DialogFooter verb="Scale" isReady={isReady} />
      </form>
    </Dialog>
  );
};
