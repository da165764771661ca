/** The user's functions that are invoked when an instance waits for a hook. */
export interface HookFunctionInvoker {
  /**
   * Invokes a function asynchronously. It may receive the request twice.
   * @throws {NotFoundError} {RefusedError} {ThrottledError} {UnansweredError}
   */
  ask(function_: string, question: object): Promise<void>;
  /** Checks with a dry run that the function can be invoked. Throws the same errors as a real invocation (`ask`). */
  check(function_: string): Promise<void>;
}
