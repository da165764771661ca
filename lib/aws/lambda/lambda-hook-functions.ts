import { InvokeCommand, type LambdaClient } from '@aws-sdk/client-lambda';
import { NotFoundError, RefusedError, ThrottledError, UnansweredError } from '../../core/base/errors.js';
import type { HookFunctionInvoker } from '../../ports/hook-functions.js';
import { isThrottling } from '../is-throttling.js';

/**
 * Invokes the Lambda functions of hooks asynchronously, so that Lambda queues the request and retries a failed function. A dry run
 * checks the permission (API Reference, "Invoke").
 */
export const lambdaHookFunctions = (client: LambdaClient): HookFunctionInvoker => ({
  ask: (name, question) =>
    invoke(client, name, { InvocationType: 'Event', Payload: Buffer.from(JSON.stringify(question)) }),
  check: (name) => invoke(client, name, { InvocationType: 'DryRun' }),
});

const invoke = async (
  client: LambdaClient,
  name: string,
  how: { readonly InvocationType: 'Event' | 'DryRun'; readonly Payload?: Uint8Array },
): Promise<void> => {
  try {
    await client.send(new InvokeCommand({ FunctionName: name, ...how }));
  } catch (error) {
    throw translated(name, error);
  }
};

const translated = (name: string, error: unknown): Error => {
  const [kind, words] = error instanceof Error ? [error.name, error.message] : ['', String(error)];
  const options = { cause: error };
  if (kind === 'ResourceNotFoundException') return new NotFoundError(`no function "${name}"`);
  if (kind === 'AccessDeniedException')
    return new RefusedError(`function "${name}" may not be called`, options);
  if (isThrottling(error)) return new ThrottledError(`function "${name}" was called too often`, options);
  return new UnansweredError(`function "${name}" was not reached: ${kind}: ${words}`, options);
};
