interface SdkCommand {
  readonly middlewareStack: { add(middleware: unknown, options: object): void };
}

/**
 * Keeps the SDK from retrying a command after a timeout, since the first attempt may have taken effect. The SDK retries errors by
 * name and code, and `AbortError` is not among them (`isTransientError` in `@smithy/core`).
 */
export const disableRetryAfterTimeout = <Command extends SdkCommand>(command: Command): Command => {
  command.middlewareStack.add(
    (next: (called: unknown) => Promise<unknown>) => (called: unknown) =>
      next(called).catch((error: unknown) => {
        if (!(error instanceof Error) || error.name !== 'TimeoutError') throw error;
        throw Object.assign(new Error(error.message), { name: 'AbortError' });
      }),
    { step: 'finalizeRequest', priority: 'low', name: 'holdfastSentOnce' },
  );
  return command;
};
