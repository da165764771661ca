/** The network errors of Node and of the SDK's HTTP handler. The request may have taken effect. */
const WIRE: ReadonlySet<string> = new Set([
  'AbortError',
  'EAI_AGAIN',
  'ECONNABORTED',
  'ECONNREFUSED',
  'ECONNRESET',
  'ENOTFOUND',
  'EPIPE',
  'ETIMEDOUT',
  'NetworkingError',
  'RequestTimeout',
  'RequestTimeoutException',
  'TimeoutError',
]);

/** Whether a failure leaves the outcome unknown: a network error, a timeout or a 5xx status. */
export function isOutcomeUnknownError(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  if (WIRE.has(error.name) || ('code' in error && typeof error.code === 'string' && WIRE.has(error.code))) {
    return true;
  }
  const status = httpStatus(error);
  return status !== undefined && status >= 500;
}

const httpStatus = (error: Error): number | undefined => {
  if (!('$metadata' in error) || typeof error.$metadata !== 'object' || error.$metadata === null)
    return undefined;
  const { $metadata } = error;
  return 'httpStatusCode' in $metadata && typeof $metadata.httpStatusCode === 'number'
    ? $metadata.httpStatusCode
    : undefined;
};
