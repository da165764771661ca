/** A state that failed, by its error name in Amazon States Language, such as `States.Timeout`. */
export class StateFailedError extends Error {
  readonly error: string;
  readonly explanation: string;

  constructor(error: string, explanation: string) {
    super(`${error}: ${explanation}`);
    this.name = 'StateFailed';
    this.error = error;
    this.explanation = explanation;
  }
}

export const queryEvaluationError = (explanation: string): StateFailedError =>
  new StateFailedError('States.QueryEvaluationError', explanation);

/** The errors that no wildcard catches (Developer Guide, "Handling errors in Step Functions workflows"). */
const NEVER_CAUGHT = new Set(['States.DataLimitExceeded', 'States.Runtime']);

/** Whether an `ErrorEquals` names the error, itself or by a wildcard. */
export const matchesErrorEquals = (wanted: readonly string[], error: string): boolean =>
  wanted.includes(error) ||
  (!NEVER_CAUGHT.has(error) &&
    (wanted.includes('States.ALL') || (wanted.includes('States.TaskFailed') && error !== 'States.Timeout')));

/** The size limit of an input, a result or an output (Step Functions quotas). */
const MAX_STATE_DATA_BYTES = 256 * 1024;

/** @throws {StateFailedError} when the value exceeds the size limit. */
export function checkStateDataSize(what: string, value: unknown): void {
  const bytes = Buffer.byteLength(JSON.stringify(value) ?? '');
  if (bytes <= MAX_STATE_DATA_BYTES) return;
  throw new StateFailedError(
    'States.DataLimitExceeded',
    `${what} has ${bytes} bytes, at most ${MAX_STATE_DATA_BYTES} are allowed`,
  );
}
