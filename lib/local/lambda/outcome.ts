/** How one invocation ended. */
export type InvocationOutcome =
  | { readonly kind: 'answered'; readonly payload: string }
  | { readonly kind: 'failed'; readonly payload: string; readonly error: unknown };

const failure = (
  errorType: string,
  errorMessage: string,
  error: unknown,
  trace?: readonly string[],
): InvocationOutcome => ({
  kind: 'failed',
  payload: JSON.stringify({ errorType, errorMessage, ...(trace && { trace }) }),
  error,
});

/** Lambda's limit on a response, 6 MiB and 100 bytes: the figure in Lambda's own error, as quoted in anomalyco/console issue 63. */
const MAX_LAMBDA_RESPONSE_BYTES = 6_291_556;

/**
 * The outcome of a function that has returned. Lambda passes results as JSON; `undefined` becomes null. A result that is too large
 * fails the invocation.
 */
export const returnedOutcome = (result: unknown): InvocationOutcome => {
  const payload = JSON.stringify(result ?? null);
  if (Buffer.byteLength(payload) <= MAX_LAMBDA_RESPONSE_BYTES) return { kind: 'answered', payload };
  const message = `Response payload size exceeded maximum allowed payload size (${MAX_LAMBDA_RESPONSE_BYTES} bytes).`;
  return failure('Function.ResponseSizeTooLarge', message, new Error(message));
};

/** The Node.js runtime's payload for a thrown error. */
export function thrownErrorOutcome(error: unknown): InvocationOutcome {
  if (!(error instanceof Error)) return failure(typeof error, String(error), error);
  return failure(error.name, error.message, error, (error.stack ?? '').split('\n').slice(0, 10));
}

/** Lambda's error for a timeout. */
export const timeoutOutcome = (requestId: string, seconds: number, at: Date): InvocationOutcome => {
  const message = `${at.toISOString()} ${requestId} Task timed out after ${seconds.toFixed(2)} seconds`;
  return failure('Sandbox.Timedout', message, new Error(message));
};

/** Lambda's error for a process that exited. */
export const processExitOutcome = (requestId: string): InvocationOutcome => {
  const message = `RequestId: ${requestId} Error: Runtime exited with error: exit status 1`;
  return failure('Runtime.ExitError', message, new Error(message));
};
