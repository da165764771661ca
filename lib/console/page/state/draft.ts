import { batch, effect, signal } from '@preact/signals';
import { readWithProgress } from './act.js';
import { currentDialog, openDialog } from './dialogs.js';
import { showNotification } from './notes.js';
import { storedSetting } from './setting.js';
import { stackOfGroup } from './store.js';

/** What the plan dialog is editing: a new document, a group's spec, or a file. */
interface Subject {
  readonly key: string;
  /** The initial text. */
  readonly base: string;
  /** The text began as a stored spec. */
  readonly edited?: true;
}

const ANY: Subject = { key: '', base: '' };

/** The document in the plan dialog. Each subject's draft is kept until it is committed or cancelled. */
export const draftText = signal('');
export const draftSubject = signal<Subject>(ANY);
/** The stack that the document is for, if there are several. It has no default. */
export const stackSelectedForDraft = signal<string | undefined>(undefined);
let typedTexts = new Map<string, string>();

const keepTyped = (): void => {
  const { key, base } = draftSubject.value;
  typedTexts.delete(key);
  if (draftText.value !== base) typedTexts.set(key, draftText.value);
};

/** The start of a file's key. The rest is the file's text, so that a changed file does not get the draft of its earlier content. */
const FILE_KEY = 'file ';

const fileSubject = (base: string): Subject => ({ key: `${FILE_KEY}${base}`, base });

/** Returns the subject of the newest draft that does not belong to a group. */
const newestDocument = (): Subject => {
  const key = [...typedTexts.keys()].findLast((it) => it === ANY.key || it.startsWith(FILE_KEY));
  return key ? fileSubject(key.slice(FILE_KEY.length)) : ANY;
};

/** Opens the plan dialog with `text`, or else with the subject's earlier draft. An earlier draft is planned only when the user asks. */
export const openPlanDialog = (next = newestDocument(), text?: string): void => {
  const kept = text === undefined ? typedTexts.get(next.key) : undefined;
  batch(() => {
    // The editor shows the given text, or else the user's saved draft, or else the spec as it is committed now.
    draftText.value = text ?? kept ?? next.base;
    draftSubject.value = next;
    openDialog({ editor: { plansAtOnce: kept === undefined } });
  });
};

/** The size limit of a file. A larger file is assumed not to be a config. */
const LARGEST_BYTES = 1_000_000;

/** Opens the plan dialog with a file that the user has dropped or chosen. */
export const openConfigFile = async (file: File): Promise<void> => {
  if (file.size > LARGEST_BYTES)
    return showNotification(`"${file.name}" is larger than 1 MB, the limit for a config`, true);
  const text = await file.text();
  if (text.trim() === '') showNotification(`"${file.name}" is empty`, true);
  else openPlanDialog(fileSubject(text));
};

/** Opens the plan dialog with a group's committed spec. */
export const editSpec = async (group: string): Promise<void> => {
  const result = await readWithProgress({ kind: 'spec', group });
  if (result?.kind !== 'spec') return;
  stackSelectedForDraft.value = stackOfGroup(group);
  openPlanDialog({ key: `group ${group}`, base: result.text, edited: true });
};

/** Discards the draft after its commit, or when the user cancels. */
export const dropDraft = (): void => {
  draftText.value = draftSubject.peek().base;
};

interface Saved {
  readonly texts?: readonly [string, string][];
  readonly open?: { readonly subject: Subject; readonly stack?: string | undefined };
}

/** Restores this tab's drafts, and saves them from now on: the page reloads when Holdfast restarts. */
export const persistDrafts = (): void => {
  const saved = storedSetting('holdfast-drafts', () => sessionStorage);
  const { texts = [], open }: Saved = JSON.parse(saved.read() ?? '{}');
  typedTexts = new Map(texts);
  if (open !== undefined && typedTexts.has(open.subject.key)) {
    stackSelectedForDraft.value = open.stack;
    openPlanDialog(open.subject);
  } else draftText.value = typedTexts.get(ANY.key) ?? '';
  effect(() => {
    keepTyped();
    const isOpen = typeof currentDialog.value === 'object' && 'editor' in currentDialog.value;
    const now: Saved = {
      texts: [...typedTexts],
      ...(isOpen && { open: { subject: draftSubject.value, stack: stackSelectedForDraft.value } }),
    };
    saved.keep(JSON.stringify(now));
  });
};
