import type { AslDefinition, AslState, ChoiceState } from './definition.js';
import { evaluateJsonataTemplate } from './expressions.js';
import { sleepUnlessAborted } from './interruptible.js';
import { runTaskState } from './run-task.js';
import { checkStateDataSize, queryEvaluationError, StateFailedError } from './state-failed.js';
import {
  type ExecutionContext,
  evaluateStateResult,
  jsonataBindingsOf,
  type StateResult,
  type StateVisit,
} from './visit.js';

/**
 * Runs a state machine from its first state to its last.
 * @returns the output of the last.
 * @throws {StateFailedError} when a state failed and no catcher matched.
 * @throws {HistoryFullError}
 * @throws {InterruptedError}
 */
export async function interpretStateMachine(
  definition: AslDefinition,
  input: unknown,
  world: ExecutionContext,
): Promise<unknown> {
  let at: StateResult = { output: input, variables: {}, next: definition.startAt };
  while (at.next !== undefined) {
    const state = definition.states.get(at.next);
    if (!state) throw new StateFailedError('States.Runtime', `there is no state "${at.next}"`);
    const { name, type } = state;
    world.history.record(`${type}StateEntered`, {
      stateEnteredEventDetails: { name, input: JSON.stringify(at.output) },
    });
    const enteredTime = new Date(world.clock.now()).toISOString();
    const visit: StateVisit = { world, input: at.output, variables: at.variables, enteredTime };
    if (state.type === 'Fail') throw await failure(state, visit);
    at = await visited(state, visit);
    world.history.record(`${state.type}StateExited`, {
      stateExitedEventDetails: { name, output: JSON.stringify(at.output) },
    });
  }
  return at.output;
}

async function visited(state: Exclude<AslState, { type: 'Fail' }>, visit: StateVisit): Promise<StateResult> {
  switch (state.type) {
    case 'Pass':
    case 'Succeed':
      return evaluateStateResult(state, visit, jsonataBindingsOf(visit, state.name), visit.input);
    case 'Task':
      return runTaskState(state, visit);
    case 'Choice':
      return choose(state, visit);
    case 'Wait': {
      const bindings = jsonataBindingsOf(visit, state.name);
      const seconds = await evaluateJsonataTemplate(state.seconds, bindings);
      if (
        typeof seconds !== 'number' ||
        !Number.isInteger(seconds) ||
        seconds < 0 ||
        seconds > MAX_WAIT_STATE_SECONDS
      ) {
        throw queryEvaluationError(
          `Seconds is ${JSON.stringify(seconds)}, not an integer from 0 to ${MAX_WAIT_STATE_SECONDS}`,
        );
      }
      await sleepUnlessAborted(visit.world.clock, visit.world.signal, seconds * 1000);
      return evaluateStateResult(state, visit, bindings, visit.input);
    }
  }
}

const MAX_WAIT_STATE_SECONDS = 99_999_999;

/** Takes the first matching rule, with its Assign and Output. The state's own apply only to the default. */
async function choose(state: ChoiceState, visit: StateVisit): Promise<StateResult> {
  const bindings = jsonataBindingsOf(visit, state.name);
  for (const rule of state.choices) {
    const holds = await evaluateJsonataTemplate(rule.condition, bindings);
    if (typeof holds !== 'boolean') {
      throw queryEvaluationError(
        `a Condition of "${state.name}" is ${JSON.stringify(holds)}, neither true nor false`,
      );
    }
    if (holds) return evaluateStateResult(rule, visit, bindings, visit.input);
  }
  if (state.default === undefined) {
    throw new StateFailedError(
      'States.NoChoiceMatched',
      `no rule of "${state.name}" holds, and it has no Default`,
    );
  }
  return evaluateStateResult({ ...state, next: state.default }, visit, bindings, visit.input);
}

async function failure(
  state: Extract<AslState, { type: 'Fail' }>,
  visit: StateVisit,
): Promise<StateFailedError> {
  const bindings = jsonataBindingsOf(visit, state.name);
  const text = async (template: unknown): Promise<string> => {
    const value = template === undefined ? '' : await evaluateJsonataTemplate(template, bindings);
    if (typeof value === 'string') return value;
    throw queryEvaluationError(`Error or Cause of "${state.name}" is ${JSON.stringify(value)}, not a string`);
  };
  const cause = await text(state.cause);
  checkStateDataSize('the cause', cause);
  return new StateFailedError(await text(state.error), cause);
}
