/** JSON in which strings of the form `{% … %}` are JSONata. */
export type JsonataTemplate = unknown;

export interface AslRetrier {
  readonly errors: readonly string[];
  readonly intervalSeconds: number;
  /** Retries, not counting the first attempt. */
  readonly maxAttempts: number;
  readonly backoffRate: number;
  readonly maxDelaySeconds: number;
  /** `FULL` picks a random delay between zero and the computed one. */
  readonly jitter: 'NONE' | 'FULL';
}

/** The next state, with optional assignments and output. */
export interface StateTransition {
  readonly next: string;
  readonly assign?: JsonataTemplate;
  readonly output?: JsonataTemplate;
}

export interface AslCatcher extends StateTransition {
  readonly errors: readonly string[];
}

export interface ChoiceRule extends StateTransition {
  readonly condition: JsonataTemplate;
}

interface Common {
  readonly name: string;
  readonly assign?: JsonataTemplate;
  readonly output?: JsonataTemplate;
}

/** `next` is absent in a state that ends the execution. */
interface Flowing extends Common {
  readonly next?: string;
}

export interface TaskState extends Flowing {
  readonly type: 'Task';
  readonly resource: string;
  readonly arguments: JsonataTemplate;
  readonly timeoutSeconds?: JsonataTemplate;
  readonly retry: readonly AslRetrier[];
  readonly catch: readonly AslCatcher[];
}

export interface ChoiceState extends Common {
  readonly type: 'Choice';
  readonly choices: readonly ChoiceRule[];
  readonly default?: string;
}

export interface FailState {
  readonly type: 'Fail';
  readonly name: string;
  readonly error?: JsonataTemplate;
  readonly cause?: JsonataTemplate;
}

export type AslState =
  | (Flowing & { readonly type: 'Pass' })
  | TaskState
  | (Flowing & { readonly type: 'Wait'; readonly seconds: JsonataTemplate })
  | ChoiceState
  | (Common & { readonly type: 'Succeed' })
  | FailState;

/** A state machine in Amazon States Language, as far as it is interpreted here. */
export interface AslDefinition {
  readonly startAt: string;
  readonly timeoutSeconds?: number;
  readonly states: ReadonlyMap<string, AslState>;
}
