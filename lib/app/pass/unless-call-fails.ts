import { UnusableInstanceListError } from '../../core/base/errors.js';
import { isDynamoDbAction } from '../../core/state/failure.js';
import type { Runtime } from '../runtime.js';
import type { PassState } from './pass-state.js';

/**
 * Awaits an optional step of a reconcile pass, and only reports a failed AWS call (docs/internals/protocol/calls.md). A DynamoDB
 * error is rethrown, because the pass then no longer knows what is stored.
 * @returns `undefined` if a call to AWS has failed.
 */
export const undefinedIfAwsCallFails = async <T>(
  { runtime }: { readonly runtime: Pick<Runtime, 'failures' | 'log'> },
  step: Promise<T>,
): Promise<T | undefined> => {
  try {
    return await step;
  } catch (error) {
    const call = runtime.failures.callOf(error);
    if (call === undefined || isDynamoDbAction(call.action) || error instanceof UnusableInstanceListError)
      throw error;
    runtime.failures.report(error, { step: call.action });
    runtime.log.warn('a call failed, and the pass goes on', { action: call.action, error: call.message });
    return undefined;
  }
};

/**
 * Awaits an optional step of a reconcile pass, and schedules another pass soon if an AWS call fails. Use it for work that has no
 * timer of its own.
 * @returns whether the step succeeded.
 */
export const retryLaterIfCallFails = async (state: PassState, step: Promise<unknown>): Promise<boolean> => {
  const isDone = await undefinedIfAwsCallFails(
    state,
    step.then(() => true),
  );
  if (!isDone) state.retryAt ??= state.runtime.clock.now() + RETRY_MS;
  return isDone === true;
};

const RETRY_MS = 60_000;
