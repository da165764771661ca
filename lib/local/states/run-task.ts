import { LOCAL_REGION } from '../place.js';
import type { AslRetrier, TaskState } from './definition.js';
import { evaluateJsonataTemplate } from './expressions.js';
import { sleepUnlessAborted, waitUnlessAborted } from './interruptible.js';
import {
  checkStateDataSize,
  matchesErrorEquals,
  queryEvaluationError,
  StateFailedError,
} from './state-failed.js';
import { TASK_INTEGRATIONS } from './tasks.js';
import { evaluateStateResult, jsonataBindingsOf, type StateResult, type StateVisit } from './visit.js';

/**
 * Runs a task with its retriers, and then its catchers.
 * @throws {StateFailedError}
 */
export async function runTaskState(state: TaskState, visit: StateVisit): Promise<StateResult> {
  const { clock, signal, tasks } = visit.world;
  const used = new Map<AslRetrier, number>();
  for (let retries = 0; ; retries += 1) {
    try {
      const result = await attempt(state, visit, retries);
      return await evaluateStateResult(
        state,
        visit,
        jsonataBindingsOf(visit, state.name, { result, retries }),
        result,
      );
    } catch (error) {
      if (!(error instanceof StateFailedError)) throw error;
      const retrier = state.retry.find(({ errors }) => matchesErrorEquals(errors, error.error));
      const times = retrier ? (used.get(retrier) ?? 0) : 0;
      if (!retrier || times >= retrier.maxAttempts) return caught(state, visit, error);
      used.set(retrier, times + 1);
      await sleepUnlessAborted(clock, signal, retrierDelayMs(retrier, times, tasks.random.fraction()));
    }
  }
}

async function caught(state: TaskState, visit: StateVisit, failed: StateFailedError): Promise<StateResult> {
  const catcher = state.catch.find(({ errors }) => matchesErrorEquals(errors, failed.error));
  if (!catcher) throw failed;
  const errorOutput = { Error: failed.error, Cause: failed.explanation };
  return evaluateStateResult(
    catcher,
    visit,
    jsonataBindingsOf(visit, state.name, { errorOutput }),
    errorOutput,
  );
}

/** The delay before the next attempt, after `times` retries by this retrier. */
export function retrierDelayMs(retrier: AslRetrier, times: number, fraction: number): number {
  const { intervalSeconds, backoffRate, maxDelaySeconds, jitter } = retrier;
  const seconds = Math.min(intervalSeconds * backoffRate ** times, maxDelaySeconds);
  return Math.round(1000 * seconds * (jitter === 'FULL' ? fraction : 1));
}

async function attempt(state: TaskState, visit: StateVisit, retries: number): Promise<unknown> {
  const { history } = visit.world;
  const bindings = jsonataBindingsOf(visit, state.name, { retries });
  const given: Readonly<Record<string, unknown>> = Object(
    await evaluateJsonataTemplate(state.arguments, bindings),
  );
  const seconds =
    state.timeoutSeconds === undefined
      ? undefined
      : await evaluateJsonataTemplate(state.timeoutSeconds, bindings);
  if (seconds !== undefined && !(typeof seconds === 'number' && seconds > 0)) {
    throw queryEvaluationError(`TimeoutSeconds is ${JSON.stringify(seconds)}, not a number above 0`);
  }
  const about = nameOfResource(state.resource);
  history.record('TaskScheduled', {
    taskScheduledEventDetails: {
      ...about,
      region: LOCAL_REGION,
      parameters: JSON.stringify(given),
      ...(seconds !== undefined && { timeoutInSeconds: seconds }),
    },
  });
  history.record('TaskStarted', { taskStartedEventDetails: about });
  const submission = { done: false };
  try {
    const result = await attend(state, visit, given, seconds, submission);
    checkStateDataSize('the result', result);
    history.record('TaskSucceeded', {
      taskSucceededEventDetails: { ...about, output: JSON.stringify(result) },
    });
    return result;
  } catch (error) {
    if (!(error instanceof StateFailedError)) throw error;
    const details = { ...about, error: error.error, cause: error.explanation };
    if (error.error === 'States.Timeout')
      history.record('TaskTimedOut', { taskTimedOutEventDetails: details });
    else if (submission.done || !state.resource.includes('.sync')) {
      history.record('TaskFailed', { taskFailedEventDetails: details });
    } else history.record('TaskSubmitFailed', { taskSubmitFailedEventDetails: details });
    throw error;
  }
}

/** Runs a task against its timeout. Work that it has submitted is stopped when its result is no longer needed. */
async function attend(
  state: TaskState,
  visit: StateVisit,
  given: Readonly<Record<string, unknown>>,
  seconds: number | undefined,
  submission: { done: boolean },
): Promise<unknown> {
  const { clock, history, signal, spawn, tasks } = visit.world;
  const about = nameOfResource(state.resource);
  let isWanted = true;
  let stop: (() => Promise<void>) | undefined;
  const abandon = () => {
    isWanted = false;
    if (stop) void spawn(stop, `stop of ${state.name}`).catch(() => undefined);
  };
  const submitted = (answer: unknown, end: () => Promise<void>) => {
    stop = end;
    if (!isWanted) return abandon();
    submission.done = true;
    history.record('TaskSubmitted', {
      taskSubmittedEventDetails: { ...about, output: JSON.stringify(answer) },
    });
  };
  const run = async (): Promise<unknown> => {
    const result = await TASK_INTEGRATIONS[state.resource]?.run(given, tasks, { submitted });
    stop = undefined;
    return result;
  };
  const work = spawn(run, state.name).catch((error: unknown) => {
    if (error instanceof StateFailedError) stop = undefined;
    throw error;
  });
  work.catch(() => undefined);
  try {
    return await waitUnlessAborted<unknown>(clock, signal, ({ resolve, reject }) => {
      work.then(resolve, reject);
      if (seconds === undefined) return () => {};
      const late = () => reject(new StateFailedError('States.Timeout', `no answer within ${seconds} s`));
      return clock.at(clock.now() + seconds * 1000, late).cancel;
    });
  } catch (error) {
    abandon();
    throw error;
  }
}

/** Splits an ARN as the history does: `arn:aws:states:::lambda:invoke` is the resource `invoke` of type `lambda`. */
function nameOfResource(arn: string): { readonly resourceType: string; readonly resource: string } {
  const [resourceType = '', ...rest] = arn.slice('arn:aws:states:::'.length).split(':');
  return { resourceType, resource: rest.join(':') };
}
