import {
  type ActionResponse,
  type ActionResult,
  CONSOLE_ACTION_PATH,
  type ConsoleAction,
  type PlanView,
  TOKEN_HEADER,
} from '../../protocol.js';
import { parseJsonEscapingBidi } from '../format/parse-visible.js';
import { showNotification, showProgressUntilSettled } from './notes.js';
import { serverHello } from './store.js';

const TIMEOUT_SECONDS = 90;

/** Sends an action to the server. It never throws: an unreachable server gives a failed answer. */
export const postAction = async (action: ConsoleAction): Promise<ActionResponse> => {
  const waiting = new AbortController();
  const timer = setTimeout(() => waiting.abort(), TIMEOUT_SECONDS * 1000);
  try {
    const response = await fetch(CONSOLE_ACTION_PATH, {
      method: 'POST',
      headers: { 'content-type': 'application/json', [TOKEN_HEADER]: serverHello.value?.token ?? '' },
      body: JSON.stringify(action),
      signal: waiting.signal,
    });
    const text = await response.text();
    return response.ok ? (parseJsonEscapingBidi(text) as ActionResponse) : failure('Refused', text.trim());
  } catch (error) {
    const why = waiting.signal.aborted ? ` within ${TIMEOUT_SECONDS} s` : ` (${Object(error).message})`;
    return failure('Unanswered', `the server did not respond${why}; a change may still take effect`);
  } finally {
    clearTimeout(timer);
  }
};

const failure = (code: string, message: string): ActionResponse => ({
  ok: false,
  error: { code, message, issues: [] },
});

export const plansInAnswer = (answer: ActionResponse | undefined): readonly PlanView[] | undefined =>
  answer?.ok && answer.result.kind === 'plans' ? answer.result.plans : undefined;

/** Formats an action's result. The user has seen each plan, so only its first line is repeated. */
const resultText = (result: ActionResult): string => {
  if (result.kind !== 'plans') return result.kind === 'done' ? result.message : 'done';
  return result.plans.map(({ group, plan }) => `${group}: ${plan.split('\n', 1)[0]}`).join('; ');
};

/** Shows an action's outcome. @returns whether it succeeded. */
export const showActionOutcome = (answer: ActionResponse): boolean => {
  showNotification(answer.ok ? resultText(answer.result) : answer.error.message, !answer.ok);
  return answer.ok;
};

/** Runs an action, and shows that it is pending and then its outcome. @returns whether it succeeded. */
export const runActionAndReport = async (action: ConsoleAction): Promise<boolean> =>
  showActionOutcome(await showProgressUntilSettled(postAction(action)));

/** Runs a read-only action, and shows the user a progress indicator and any error. */
export const readWithProgress = async (action: ConsoleAction): Promise<ActionResult | undefined> => {
  const answer = await showProgressUntilSettled(postAction(action));
  if (answer.ok) return answer.result;
  showActionOutcome(answer);
  return undefined;
};

/** Makes a double click on a button one click. The second would repeat the action, or hit the button that has taken its place. */
export const ignoreDoubleClicks = (): void =>
  addEventListener(
    'click',
    (event) => {
      if (
        event.detail < 2 ||
        !(event.target instanceof Element) ||
        !event.target.closest('.button:not(.plain)')
      )
        return;
      event.preventDefault();
      event.stopPropagation();
    },
    { capture: true },
  );
