import {
  ACT_PATH,
  type Action,
  type Answer,
  type PlanView,
  type Result,
  TOKEN_HEADER,
} from '../../protocol.js';
import { parseVisible } from '../format/parse-visible.js';
import { tell, whilePending } from './notes.js';
import { hello } from './store.js';

const TIMEOUT_SECONDS = 90;

/** Asks the server to do something. Never throws: a server that cannot be reached is an answer too. */
export const act = async (action: Action): Promise<Answer> => {
  const waiting = new AbortController();
  const timer = setTimeout(() => waiting.abort(), TIMEOUT_SECONDS * 1000);
  try {
    const response = await fetch(ACT_PATH, {
      method: 'POST',
      headers: { 'content-type': 'application/json', [TOKEN_HEADER]: hello.value?.token ?? '' },
      body: JSON.stringify(action),
      signal: waiting.signal,
    });
    const text = await response.text();
    return response.ok ? (parseVisible(text) as Answer) : failure('Refused', text.trim());
  } catch (error) {
    const why = waiting.signal.aborted ? ` within ${TIMEOUT_SECONDS} s` : ` (${Object(error).message})`;
    return failure('Unanswered', `the server did not respond${why}; a change may still take effect`);
  } finally {
    clearTimeout(timer);
  }
};

const failure = (code: string, message: string): Answer => ({
  ok: false,
  error: { code, message, issues: [] },
});

export const plansOf = (answer: Answer | undefined): readonly PlanView[] | undefined =>
  answer?.ok && answer.result.kind === 'plans' ? answer.result.plans : undefined;

/** A plan's later lines may say that it waits, so a single plan is shown whole. */
const resultText = (result: Result): string => {
  if (result.kind !== 'plans') return result.kind === 'done' ? result.message : 'done';
  const lines = result.plans.length === 1 ? undefined : 1;
  return result.plans.map(({ group, plan }) => `${group}: ${plan.split('\n', lines).join('; ')}`).join('; ');
};

/** Shows an action's outcome. @returns whether it succeeded. */
export const tellOutcome = (answer: Answer): boolean => {
  tell(answer.ok ? resultText(answer.result) : answer.error.message, !answer.ok);
  return answer.ok;
};

/** Runs an action, and shows that it is pending and then its outcome. @returns whether it succeeded. */
export const actAndTell = async (action: Action): Promise<boolean> =>
  tellOutcome(await whilePending(act(action)));

/** Reads something for the user, who sees that it is pending, and any error. */
export const readVisibly = async (action: Action): Promise<Result | undefined> => {
  const answer = await whilePending(act(action));
  if (answer.ok) return answer.result;
  tellOutcome(answer);
  return undefined;
};
