import { batch, signal } from '@preact/signals';
import type { PlanView } from '../../protocol.js';
import { dismissFinishedNotifications } from './notes.js';

/** A confirmation dialog. */
export interface ConfirmationPrompt {
  readonly title: string;
  /** The consequences of the action, one paragraph for each entry. */
  readonly lines: readonly string[];
  /** The control plane's warnings of a loss of data. */
  readonly risks?: readonly string[];
  /** The control plane's plan. If it changes nothing, it cannot be submitted. */
  readonly plans?: readonly PlanView[];
  /** The label of the submit button. */
  readonly verb: string;
  /** Text that the user must type first, because the action terminates or replaces instances. */
  readonly typed?: string;
  /** The inputs that the user must fill in. */
  readonly fields?: readonly PromptField[];
  /** Receives the values of the fields. @returns whether the action succeeded. */
  readonly run: (values: readonly string[]) => Promise<boolean>;
  readonly onCancel?: (() => void) | undefined;
}

export interface PromptField {
  readonly label: string;
  readonly value: string;
  readonly hint: string;
}

export type ActiveDialogState =
  | 'help'
  /** The editor of a config. With `plansAtOnce`, it opens with the plan. */
  | { readonly editor: { readonly plansAtOnce: boolean } }
  | { readonly question: ConfirmationPrompt }
  /** Asks for the size of a group, and says what that would do. */
  | { readonly scale: string; readonly size?: number }
  /** Compares two revisions of a group. */
  | { readonly compare: { readonly group: string; readonly from: number; readonly to: number } };

/** The dialog that is open; one at a time. */
export const currentDialog = signal<ActiveDialogState | undefined>(undefined);

/** Counts the openings, so that a dialog which is opened again begins without its earlier input. */
export const dialogOpenCount = signal(0);

export const openDialog = (next: ActiveDialogState): void =>
  batch(() => {
    dismissFinishedNotifications();
    dialogOpenCount.value += 1;
    currentDialog.value = next;
  });

export const openConfirmation = (question: ConfirmationPrompt): void => openDialog({ question });

export const closeDialog = (): void => {
  currentDialog.value = undefined;
};

/** Runs the action of the open dialog. The dialog stays, with its input, until the action has succeeded. */
export const closeDialogOnSuccess = async (run: () => Promise<boolean>): Promise<void> => {
  const own = dialogOpenCount.peek();
  if ((await run()) && dialogOpenCount.peek() === own) closeDialog();
};
