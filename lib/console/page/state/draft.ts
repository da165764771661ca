import { signal } from '@preact/signals';
import { act, tell } from './act.js';
import { dialog } from './dialogs.js';
import { stackOf } from './store.js';

/** The subject of the plan dialog: a new document, a group's spec, or a file. */
interface Subject {
  readonly key: string;
  /** The initial text. */
  readonly base: string;
  /** The text began as a stored spec. */
  readonly edited?: true;
}

const ANY: Subject = { key: '', base: '' };

/** The document in the plan dialog. Each subject's draft is kept until it is committed. */
export const draft = signal('');
export const subject = signal<Subject>(ANY);
/** The stack that the document is for, if there are several. It has no default. */
export const stack = signal<string | undefined>(undefined);
const typedTexts = new Map<string, string>();

/** Opens the plan dialog with `text`, or else with the previous draft. */
export const openPlan = (next: Subject = isTyped() ? subject.peek() : ANY, text?: string): void => {
  if (isTyped()) typedTexts.set(subject.peek().key, draft.peek());
  // A spec that was not edited is shown as it is committed now.
  draft.value = text ?? typedTexts.get(next.key) ?? next.base;
  subject.value = next;
  dialog.value = 'plan';
};

const isTyped = (): boolean => draft.peek() !== subject.peek().base;

/** Opens the plan dialog with a group's committed spec. */
export const editSpec = async (group: string): Promise<void> => {
  const answer = await act({ kind: 'spec', group });
  if (!answer.ok) tell(answer.error.message, true);
  else if (answer.result.kind === 'spec') {
    stack.value = stackOf(group);
    openPlan({ key: `group ${group}`, base: answer.result.text, edited: true });
  }
};

/** Discards the draft after its commit. */
export const dropDraft = (): void => {
  typedTexts.delete(subject.peek().key);
  subject.value = ANY;
  draft.value = typedTexts.get(ANY.key) ?? '';
};
