/** An SDK client's timeouts per attempt, and its number of attempts. Clients of the local AWS simulation use the same values. */
export interface ClientTimeouts {
  readonly connectMs: number;
  readonly answerMs: number;
  readonly attempts: number;
}

/** DynamoDB responds in milliseconds, so a slow response is treated as lost. Every write is safe to retry. */
export const DYNAMODB_TIMEOUTS: ClientTimeouts = { connectMs: 1000, answerMs: 2500, attempts: 4 };
/**
 * RunInstances takes seconds for a hundred instances. Two attempts fit into the 20 s that a pass reserves for a call.
 */
export const EC2_TIMEOUTS: ClientTimeouts = { connectMs: 1000, answerMs: 8000, attempts: 2 };
export const DEFAULT_CLIENT_TIMEOUTS: ClientTimeouts = { connectMs: 1500, answerMs: 5000, attempts: 3 };
/** An invoked pass runs for up to a minute. An unanswered call is not retried, because it may still be running. */
export const LAMBDA_TIMEOUTS: ClientTimeouts = { connectMs: 1500, answerMs: 65_000, attempts: 1 };
