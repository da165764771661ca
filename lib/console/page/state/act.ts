import { signal } from '@preact/signals';
import { ACT_PATH, type Action, type Answer, type Result, TOKEN_HEADER } from '../../protocol.js';
import { parseVisible } from '../format/parse-visible.js';
import { hello } from './store.js';

/** A message at the bottom of the page. */
export interface Note {
  readonly text: string;
  readonly isBad: boolean;
}

export const note = signal<Note | undefined>(undefined);

const NOTE_MS = 6_000;
let vanishing: ReturnType<typeof setTimeout> | undefined;

/** Shows a message for a few seconds. An error stays until it is dismissed. */
export const tell = (text: string, isBad = false): void => {
  clearTimeout(vanishing);
  note.value = { text, isBad };
  if (!isBad) vanishing = setTimeout(() => (note.value = undefined), NOTE_MS);
};

/** Asks the server to do something. Never throws: a server that cannot be reached is an answer too. */
export const act = async (action: Action): Promise<Answer> => {
  try {
    const response = await fetch(ACT_PATH, {
      method: 'POST',
      headers: { 'content-type': 'application/json', [TOKEN_HEADER]: hello.value?.token ?? '' },
      body: JSON.stringify(action),
    });
    return parseVisible(await response.text()) as Answer;
  } catch (error) {
    return failure(
      'Unanswered',
      `the server did not respond: ${error instanceof Error ? error.message : String(error)}`,
    );
  }
};

const failure = (code: string, message: string): Answer => ({
  ok: false,
  error: { code, message, issues: [] },
});

export const resultText = (result: Result): string => {
  if (result.kind === 'plans')
    return result.plans.map(({ group, plan }) => `${group}: ${plan.split('\n')[0]}`).join('; ');
  return result.kind === 'done' ? result.message : 'done';
};

/** Runs an action and shows its outcome. @returns whether it succeeded. */
export const actAndTell = async (action: Action): Promise<boolean> => {
  const answer = await act(action);
  tell(answer.ok ? resultText(answer.result) : answer.error.message, !answer.ok);
  return answer.ok;
};
