import { InvokeCommand, type LambdaClient } from '@aws-sdk/client-lambda';
import { NotFoundError, RefusedError, ThrottledError, UnansweredError } from '../../core/base/errors.js';
import { isJsonObject, type Json } from '../../core/base/json.js';
import { sanitizedLine } from '../../core/text/plain-text.js';
import { isThrottling } from '../is-throttling.js';

export interface PluginCallLimits {
  readonly ms: number;
  readonly signal: AbortSignal;
  /** The maximum size of the response. */
  readonly bytes: number;
}

/** Invokes a plugin's function once with a JSON-RPC request, and returns its response. */
export const invokePlugin = async (
  client: LambdaClient,
  plugin: string,
  arn: string,
  request: object,
  { ms, signal, bytes }: PluginCallLimits,
): Promise<Json> => {
  const answer = await client
    .send(new InvokeCommand({ FunctionName: arn, Payload: Buffer.from(JSON.stringify(request)) }), {
      abortSignal: signal,
    })
    .catch((error: unknown) => {
      if (signal.aborted) throw new UnansweredError(`${plugin} did not answer within ${ms / 1000} s`);
      throw translated(plugin, error);
    });
  const { Payload: payload = new Uint8Array(), FunctionError: failed } = answer;
  if (failed === undefined && payload.length > bytes)
    throw new UnansweredError(`${plugin} answered with ${payload.length} bytes, of at most ${bytes}`);
  const said = parsed(payload);
  if (failed !== undefined) throw new UnansweredError(`${plugin} failed: ${whyFailed(said)}`);
  if (said === undefined) throw new UnansweredError(`${plugin} answered with no JSON`);
  return said;
};

const parsed = (payload: Uint8Array): Json | undefined => {
  try {
    return JSON.parse(Buffer.from(payload).toString('utf8')) as Json;
  } catch {
    return undefined;
  }
};

/** Returns the reason in Lambda's error payload. */
const whyFailed = (said: Json | undefined): string => {
  const { errorType, errorMessage } = isJsonObject(said) ? said : {};
  return (
    sanitizedLine([errorType, errorMessage].filter((it) => typeof it === 'string').join(': ')) || 'no reason'
  );
};

const translated = (plugin: string, error: unknown): Error => {
  const [kind, words] = error instanceof Error ? [error.name, error.message] : ['', String(error)];
  const options = { cause: error };
  if (kind === 'ResourceNotFoundException') return new NotFoundError(`the function of ${plugin} is gone`);
  if (kind === 'AccessDeniedException')
    return new RefusedError(`the function of ${plugin} may not be called`, options);
  if (isThrottling(error)) return new ThrottledError(`${plugin} was called too often`, options);
  return new UnansweredError(`${plugin} was not reached: ${kind}: ${words}`, options);
};
