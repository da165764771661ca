import { signal } from '@preact/signals';

/** An action that is under way, or its outcome. */
export interface ActionNotification {
  readonly id: number;
  readonly kind: 'pending' | 'done' | 'failed';
  readonly text: string;
}

export const actionNotifications = signal<readonly ActionNotification[]>([]);

const NOTE_MS = 6_000;
/** The time to read one character. */
const CHARACTER_MS = 60;
let lastId = 0;

export const dismissNotification = (id: number): void => {
  actionNotifications.value = actionNotifications.value.filter((note) => note.id !== id);
};

const show = (kind: ActionNotification['kind'], text: string): number => {
  lastId += 1;
  actionNotifications.value = [
    ...actionNotifications.value.filter((note) => note.kind !== 'done'),
    { id: lastId, kind, text },
  ];
  return lastId;
};

/** Shows a message for a few seconds. An error stays until the user dismisses it or begins something else. */
export const showNotification = (text: string, isBad = false): void => {
  const id = show(isBad ? 'failed' : 'done', text);
  if (!isBad) setTimeout(() => dismissNotification(id), Math.max(NOTE_MS, text.length * CHARACTER_MS));
};

export const dismissFinishedNotifications = (): void => {
  actionNotifications.value = actionNotifications.value.filter(({ kind }) => kind === 'pending');
};

/** Shows that the work is under way, until it ends. */
export const showProgressUntilSettled = async <T>(
  work: Promise<T>,
  text = 'Waiting for the control plane…',
): Promise<T> => {
  dismissFinishedNotifications();
  const id = show('pending', text);
  try {
    return await work;
  } finally {
    dismissNotification(id);
  }
};
