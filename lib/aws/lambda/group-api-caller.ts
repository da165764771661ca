import { randomUUID } from 'node:crypto';
import { InvokeCommand, LambdaClient } from '@aws-sdk/client-lambda';
import { requestDigest } from '../../core/access/caller-proof.js';
import {
  HoldfastError,
  NOT_PROPAGATED_ERROR_NAME,
  ThrottledError,
  UnansweredError,
} from '../../core/base/errors.js';
import { LAMBDA_TIMEOUTS } from '../../core/base/patience.js';
import { type ApiAlias, FUNCTION_SETTINGS } from '../../core/deployment.js';
import { awsClientConfig } from '../client-config.js';
import { isThrottling } from '../is-throttling.js';
import { signCallerIdentityProof } from '../prove-caller.js';

/** The group API of a deployed control plane. */
export interface GroupApiCaller {
  /**
   * Sends one JSON-RPC request.
   * @throws {HoldfastError} with the API's error name, and all issues in its message.
   * @throws {UnansweredError} when there was no response; the request may have taken effect.
   */
  call(alias: ApiAlias, method: string, params: object): Promise<unknown>;
}

/** With these errors the function did not run, and a retry helps only after an operator's change. */
const CLOSED: ReadonlySet<string> = new Set(['AccessDeniedException', 'ResourceNotFoundException']);

/** The longest wait for one call: the API's timeout, and time for its cold start and its response. */
export const GROUP_API_TIMEOUT_MS = (FUNCTION_SETTINGS['group-api'].timeoutSeconds + 5) * 1000;

/** Creates a Lambda client without retries, because an unanswered call may still be running. */
export const groupApiClient = (): LambdaClient =>
  new LambdaClient(awsClientConfig({}, { ...LAMBDA_TIMEOUTS, answerMs: GROUP_API_TIMEOUT_MS }));

export const groupApiCaller = (options: {
  readonly client: LambdaClient;
  readonly functionName: string;
  /** The Lambda alias to invoke instead of `commit`, for a caller that may commit only as a team. */
  readonly commitAlias?: string | undefined;
}): GroupApiCaller => ({
  call: async (alias, method, params) => {
    const qualifier = alias === 'commit' ? (options.commitAlias ?? alias) : alias;
    const request = { id: randomUUID(), method, params };
    const caller = alias === 'read' ? {} : { caller: await callerOf(options, request) };
    const answer = await invoke(options, qualifier, { jsonrpc: '2.0', ...request, ...caller });
    if (Object.hasOwn(answer, 'error')) throw errorFromRpcFailure(Object(answer).error);
    return Object(answer).result;
  },
});

const callerOf = async (
  { client, functionName }: { readonly client: LambdaClient; readonly functionName: string },
  request: Parameters<typeof requestDigest>[1],
) => ({
  Stated: 'CloudFormation',
  Proof: await signCallerIdentityProof(client, requestDigest(functionName, request), process.env).catch(
    () => undefined,
  ),
});

const invoke = async (
  { client, functionName }: { readonly client: LambdaClient; readonly functionName: string },
  alias: string,
  request: object,
): Promise<object> => {
  const sent = new InvokeCommand({
    FunctionName: functionName,
    Qualifier: alias,
    Payload: JSON.stringify(request),
  });
  const answer = await client.send(sent).catch((error: unknown) => {
    const words = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
    if (isThrottling(error)) throw new ThrottledError(words, { cause: error });
    if (error instanceof Error && CLOSED.has(error.name)) {
      throw new HoldfastError(error.name, words, { cause: error });
    }
    throw new UnansweredError(`the group API was not reached: ${words}`, { cause: error });
  });
  const text = answer.Payload?.transformToString() ?? '';
  if (answer.FunctionError !== undefined) throw new UnansweredError(`the group API failed: ${text}`);
  const parsed: unknown = JSON.parse(text);
  if (typeof parsed === 'object' && parsed !== null) return parsed;
  throw new UnansweredError(`the group API answered ${text}`);
};

/** The error of a JSON-RPC failure. The issues replace the message, which repeats one of them. */
export const errorFromRpcFailure = (failure: unknown): HoldfastError => {
  const { message, data } = Object(failure);
  const { name, issues, transient } = Object(data);
  const mistakes: readonly string[] = (Array.isArray(issues) ? issues : []).map(
    (issue) => `${issue.path ? `${issue.path}: ` : ''}${issue.message}`,
  );
  return new HoldfastError(
    transient === true ? NOT_PROPAGATED_ERROR_NAME : String(name),
    mistakes.length > 0 ? mistakes.join('; ') : String(message),
  );
};

/** Starts a function and does not wait for it. */
export const invokeAsynchronously = async (
  client: LambdaClient,
  functionArn: string,
  event: object,
): Promise<void> => {
  await client.send(
    new InvokeCommand({
      FunctionName: functionArn,
      InvocationType: 'Event',
      Payload: JSON.stringify(event),
    }),
  );
};
