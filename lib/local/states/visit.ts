import type { LocalClock } from '../time/clock.js';
import type { StateTransition } from './definition.js';
import { evaluateJsonataTemplate, type JsonataBindings } from './expressions.js';
import type { ExecutionHistory } from './history.js';
import { checkStateDataSize } from './state-failed.js';
import type { TaskDependencies } from './task.js';

/** The context that all states of one execution share. */
export interface ExecutionContext {
  readonly clock: LocalClock;
  readonly history: ExecutionHistory;
  readonly tasks: TaskDependencies;
  /** The fixed parts of the context object. Each visit adds `State`. */
  readonly context: Readonly<Record<'Execution' | 'StateMachine', object>>;
  /** Aborts when the execution ends other than through its last state. */
  readonly signal: AbortSignal;
  /** Starts background work as its own process on the clock, outside any Lambda invocation. */
  readonly spawn: <T>(work: () => Promise<T>, name: string) => Promise<T>;
}

/** One entry of an execution into a state, with the input and variables that it has then. */
export interface StateVisit {
  readonly world: ExecutionContext;
  readonly input: unknown;
  readonly variables: JsonataBindings;
  /** When the state was entered, in ISO 8601. */
  readonly enteredTime: string;
}

/** The result of a state. `next` is absent at the end of the execution. */
export interface StateResult {
  readonly output: unknown;
  readonly variables: JsonataBindings;
  readonly next?: string;
}

/** The bindings for a state's expressions. `more` adds `result` or `errorOutput`. */
export const jsonataBindingsOf = (
  { world, input, variables, enteredTime }: StateVisit,
  name: string,
  more: { readonly result?: unknown; readonly errorOutput?: unknown; readonly retries?: number } = {},
): JsonataBindings => {
  const { retries = 0, ...outcome } = more;
  const State = { EnteredTime: enteredTime, Name: name, RetryCount: retries };
  return { ...variables, states: { input, ...outcome, context: { ...world.context, State } } };
};

/** Evaluates Assign and Output independently of each other. `otherwise` is the default output. */
export async function evaluateStateResult(
  { assign, output, next }: Partial<StateTransition>,
  visit: StateVisit,
  bindings: JsonataBindings,
  otherwise: unknown,
): Promise<StateResult> {
  const assigned = assign === undefined ? {} : Object(await evaluateJsonataTemplate(assign, bindings));
  const passedOn = output === undefined ? otherwise : await evaluateJsonataTemplate(output, bindings);
  checkStateDataSize('the output', passedOn);
  return {
    output: passedOn,
    variables: { ...visit.variables, ...assigned },
    ...(next !== undefined && { next }),
  };
}
