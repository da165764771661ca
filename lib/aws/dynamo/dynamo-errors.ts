import { HoldfastError, NewerSchemaError, ThrottledError, UnansweredError } from '../../core/base/errors.js';
import { isThrottling } from '../is-throttling.js';
import { isOutcomeUnknownError } from '../lost-answer.js';

export const isConditionFailure = (error: unknown): boolean =>
  error instanceof Error && error.name === 'ConditionalCheckFailedException';

/** Translates a DynamoDB error to the port's errors. Other errors are returned unchanged. */
export function translateDynamoError(error: unknown): unknown {
  if (!(error instanceof Error)) return error;
  if (isThrottling(error))
    return new ThrottledError(`the table is throttled: ${error.message}`, { cause: error });
  if (isOutcomeUnknownError(error)) {
    return new UnansweredError(`the table did not answer: ${error.name}: ${error.message}`, { cause: error });
  }
  return error;
}

/** Returns an error that names the table if DynamoDB reports it as missing. DynamoDB's own message does not name it. */
export const missingTableError = (error: unknown, table: string): HoldfastError | undefined =>
  error instanceof Error && error.name === 'ResourceNotFoundException'
    ? new HoldfastError(
        'Internal',
        `the DynamoDB table "${table}" does not exist or is not active, so no group is managed: follow "Restore the control plane" in docs/reference/runbooks.md`,
        { cause: error },
      )
    : undefined;

export const newerSchemaError = (what: string, version: unknown, known: number): NewerSchemaError =>
  new NewerSchemaError(
    `${what} has schema version ${String(version)}, this code knows ${known}: deploy the newer release`,
  );
