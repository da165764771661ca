import { batch, effect, signal } from '@preact/signals';
import { readVisibly } from './act.js';
import { dialog, openDialog } from './dialogs.js';
import { setting } from './setting.js';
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

/** The document in the plan dialog. Each subject's draft is kept until it is committed or cancelled. */
export const draft = signal('');
export const subject = signal<Subject>(ANY);
/** The stack that the document is for, if there are several. It has no default. */
export const stack = signal<string | undefined>(undefined);
let typedTexts = new Map<string, string>();

const keepTyped = (): void => {
  const { key, base } = subject.value;
  if (draft.value === base) typedTexts.delete(key);
  else typedTexts.set(key, draft.value);
};

/** Opens the plan dialog with `text`, or else with the subject's earlier draft, which is not planned unasked. */
export const openPlan = (next: Subject = ANY, text?: string): void => {
  const kept = text === undefined ? typedTexts.get(next.key) : undefined;
  batch(() => {
    // A spec that was not edited is shown as it is committed now.
    draft.value = text ?? kept ?? next.base;
    subject.value = next;
    openDialog({ editor: { plansAtOnce: kept === undefined } });
  });
};

/** Opens the plan dialog with a group's committed spec. */
export const editSpec = async (group: string): Promise<void> => {
  const result = await readVisibly({ kind: 'spec', group });
  if (result?.kind !== 'spec') return;
  stack.value = stackOf(group);
  openPlan({ key: `group ${group}`, base: result.text, edited: true });
};

/** Discards the draft after its commit, or when the user cancels. */
export const dropDraft = (): void => {
  draft.value = subject.peek().base;
};

interface Saved {
  readonly texts?: readonly [string, string][];
  readonly open?: { readonly subject: Subject; readonly stack?: string | undefined };
}

/** Restores this tab's drafts, and saves them from now on: the page reloads when Holdfast restarts. */
export const keepDrafts = (): void => {
  const saved = setting('holdfast-drafts', () => sessionStorage);
  const { texts = [], open }: Saved = JSON.parse(saved.read() ?? '{}');
  typedTexts = new Map(texts);
  if (open !== undefined && typedTexts.has(open.subject.key)) {
    stack.value = open.stack;
    openPlan(open.subject);
  } else draft.value = typedTexts.get(ANY.key) ?? '';
  effect(() => {
    keepTyped();
    const isOpen = typeof dialog.value === 'object' && 'editor' in dialog.value;
    const now: Saved = {
      texts: [...typedTexts],
      ...(isOpen && { open: { subject: subject.value, stack: stack.value } }),
    };
    saved.keep(JSON.stringify(now));
  });
};
