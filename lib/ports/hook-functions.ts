/** The user's functions that are invoked when an instance waits for a hook. */
export interface HookFunctionInvoker {
  /**
   * Invokes a function asynchronously. It may receive the request twice.
   * @throws {NotFoundError} {RefusedError} {ThrottledError} {UnansweredError}
   */
  ask(function_: string, question: object): Promise<void>;
  /** A dry run of `ask`, which throws the same errors. */
  check(function_: string): Promise<void>;
}
