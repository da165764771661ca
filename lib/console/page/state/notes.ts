import { signal } from '@preact/signals';

/** An action that is under way, or its outcome. */
export interface Note {
  readonly id: number;
  readonly kind: 'pending' | 'done' | 'failed';
  readonly text: string;
}

export const notes = signal<readonly Note[]>([]);

const NOTE_MS = 6_000;
/** The time to read one character. */
const CHARACTER_MS = 60;
let lastId = 0;

export const dismiss = (id: number): void => {
  notes.value = notes.value.filter((note) => note.id !== id);
};

const show = (kind: Note['kind'], text: string): number => {
  lastId += 1;
  notes.value = [...notes.value.filter((note) => note.kind !== 'done'), { id: lastId, kind, text }];
  return lastId;
};

/** Shows a message for a few seconds. An error stays until the user dismisses it or begins something else. */
export const tell = (text: string, isBad = false): void => {
  const id = show(isBad ? 'failed' : 'done', text);
  if (!isBad) setTimeout(() => dismiss(id), Math.max(NOTE_MS, text.length * CHARACTER_MS));
};

export const dismissOutcomes = (): void => {
  notes.value = notes.value.filter(({ kind }) => kind === 'pending');
};

/** Shows that the work is under way, until it ends. */
export const whilePending = async <T>(work: Promise<T>): Promise<T> => {
  dismissOutcomes();
  const id = show('pending', 'Waiting for the control plane…');
  try {
    return await work;
  } finally {
    dismiss(id);
  }
};
