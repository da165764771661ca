import { identifyCaller } from '../lib/app/api/asked-by.js';
import { dispatchApiRequest, type ParsedRequest } from '../lib/app/api/dispatch.js';
import { isEmergencyDeclared } from '../lib/app/api/emergency.js';
import { invokedAlias, invokedTeam, neededAlias, signatureExemption } from '../lib/app/api-access.js';
import { type ApiMethod, type ApiParams, RPC_CODES, type RpcResponse } from '../lib/app/api-types.js';
import type { Runtime } from '../lib/app/runtime.js';
import type { EnvironmentVariables } from '../lib/aws/client-config.js';
import { snsAlarmTopic, snsClient } from '../lib/aws/sns-alarm-topic.js';
import { documentReader } from '../lib/config/document-reader.js';
import {
  API_PARAMS,
  apiMethodNames,
  paramsSchema,
  parseApiMethod,
} from '../lib/config/requests/api-params.js';
import { rpcSchema } from '../lib/config/requests/lambda-events.js';
import { issueText } from '../lib/core/base/issue.js';
import type { Json } from '../lib/core/base/json.js';
import { ENVIRONMENT_VARIABLES } from '../lib/core/deployment.js';
import { pathText, truncateText } from '../lib/core/text/issue-path.js';
import { nearestSpelling } from '../lib/core/text/nearest.js';
import { schemaMistakes } from '../lib/core/text/schema-issues.js';
import { type LambdaContext, once } from './once.js';
import { watched } from './recorded.js';
import { awsRuntime } from './runtime.js';

/** The annotation makes the compiler check that each schema parses to its method's parameters. */
const PARSERS: { readonly [M in ApiMethod]: Parser<ApiParams<M>> } = API_PARAMS;

interface Parser<T> {
  safeParse(
    given: unknown,
  ):
    | { readonly success: true; readonly data: T }
    | { readonly success: false; readonly error: { readonly issues: Issues } };
}
type Issues = Parameters<typeof schemaMistakes>[0];

/** The most parameter errors that one response reports. */
const MOST_ISSUES = 100;

/** The group API. Each invocation is one JSON-RPC request, and the invoked alias decides which methods are allowed. */
export const task = (runtime: Runtime) =>
  watched(runtime, async (input: unknown, { invokedFunctionArn }: LambdaContext): Promise<RpcResponse> => {
    const request = parseRequest(input);
    const door = runtime.signers && signatureExemption(invokedFunctionArn, runtime.teams);
    const team = door?.team ?? invokedTeam(invokedFunctionArn, runtime.teams);
    const isOpen =
      door?.unsigned === 'template' || (door !== undefined && (await isEmergencyDeclared(runtime)));
    const by = await changedBy(runtime, input, request, invokedFunctionArn);
    const asked = {
      ...runtime,
      readDocument: documentReader(runtime.flavors),
      ...(team === undefined ? {} : { team }),
      ...(by === undefined ? {} : { by }),
      ...(door !== undefined && isOpen ? { unsigned: door.unsigned } : {}),
    };
    const isCommitter = team !== undefined || door?.unsigned === 'template';
    const alias = isCommitter ? 'commit' : (door?.unsigned ?? invokedAlias(invokedFunctionArn));
    return dispatchApiRequest(asked, request, alias);
  });

/** The caller of a request that changes something. Callers of reads are not identified. */
const changedBy = async (runtime: Runtime, input: unknown, parsed: ParsedRequest, functionArn: string) => {
  if (!parsed.ok || neededAlias(parsed.method, parsed.params) === 'read') return undefined;
  const { id, method, params, caller } = rpcSchema.parse(input);
  return identifyCaller(runtime, { id, method, params, caller }, functionArn);
};

const parseRequest = (input: unknown): ParsedRequest => {
  const request = rpcSchema.safeParse(input);
  if (!request.success) return refuse(null, 'InvalidRequest', 'not a JSON-RPC 2.0 request');
  const id = request.data.id ?? null;
  const method = parseApiMethod(request.data.method);
  if (method === undefined) return refuse(id, 'MethodNotFound', unknownMethod(request.data.method));
  const params = PARSERS[method].safeParse(request.data.params ?? {});
  if (params.success) return { ok: true, id, method: method satisfies ApiMethod, params: params.data };
  const given = (request.data.params ?? {}) as Json;
  const issues = schemaMistakes(params.error.issues.slice(0, MOST_ISSUES), given, () =>
    paramsSchema(method),
  ).map(({ path, message }) => ({ path: pathText(path), message: truncateText(message, 300) }));
  return {
    ok: false,
    id,
    error: {
      code: RPC_CODES.InvalidParams ?? 0,
      message: truncateText(`parameters of "${method}": ${issues.map(issueText).join('; ')}`, 1_000),
      data: { name: 'InvalidParams', issues },
    },
  };
};

const refuse = (id: string | number | null, name: string, message: string): ParsedRequest => ({
  ok: false,
  id,
  error: { code: RPC_CODES[name] ?? 0, message, data: { name } },
});

const unknownMethod = (name: string): string => {
  if (name === 'Handshake.Implements' || name === 'Handshake.Hello')
    return `no method "${name}": InfraKit's CLI is not a client of Holdfast; use the holdfast command`;
  const near = nearestSpelling(name, apiMethodNames);
  return `no method "${name.slice(0, 100)}"${near ? `; did you mean "${near}"?` : ''}`;
};

/** Adds the reader of the alarm topic, which the local cloud's API lacks. */
export const withAlarmTopic = (
  runtime: Runtime,
  environment: EnvironmentVariables,
  client = snsClient(environment),
): Runtime => ({
  ...runtime,
  alarmTopic: snsAlarmTopic(client, environment[ENVIRONMENT_VARIABLES.topic] ?? ''),
});

export const handler = once(() => task(withAlarmTopic(awsRuntime(process.env), process.env)));
