import { HoldfastError, InvalidInputError } from '../../core/base/errors.js';
import { API_ALIASES, HOOKS_ALIAS, TEAM_ALIAS_PREFIX } from '../../core/deployment.js';
import { aliasPermitsCall, type InvokedAlias, neededAlias } from '../api-access.js';
import { type ApiMethod, RPC_CODES, type RpcFailure, type RpcResponse } from '../api-types.js';
import { ConfirmationNeededError } from '../commit/require-planned.js';
import { errorForCaller } from '../failures/for-caller.js';
import { requireRequestOnTeamGroups } from '../require-team.js';
import type { Runtime } from '../runtime.js';
import { fitResponseToLimit } from './fit-response.js';
import { API_HANDLERS } from './methods.js';

/** One request whose parameters have been parsed for its method, or why they could not be. */
export type ParsedRequest =
  | {
      readonly ok: true;
      readonly id: string | number | null;
      readonly method: ApiMethod;
      readonly params: unknown;
    }
  | { readonly ok: false; readonly id: string | number | null; readonly error: RpcFailure };

/** Handles one JSON-RPC request, if the alias permits it. Never throws: errors are in the response. */
const respondToRequest = async (
  runtime: Runtime,
  request: ParsedRequest,
  alias: InvokedAlias | undefined,
): Promise<RpcResponse> => {
  if (!request.ok) return { jsonrpc: '2.0', id: request.id, error: request.error };
  const { id, method } = request;
  const refusal = refusalOf(method, request.params, alias);
  if (refusal !== undefined) {
    const error = { code: codeOf('NotAllowed'), message: refusal, data: { name: 'NotAllowed' } };
    return { jsonrpc: '2.0', id, error };
  }
  try {
    if (runtime.team !== undefined && neededAlias(method, request.params) !== 'read')
      requireRequestOnTeamGroups(runtime.team, method, request.params);
    const handler = API_HANDLERS[method] as (runtime: Runtime, params: unknown) => unknown;
    return fitResponseToLimit(method, { jsonrpc: '2.0', id, result: await handler(runtime, request.params) });
  } catch (error) {
    return fitResponseToLimit(method, {
      jsonrpc: '2.0',
      id,
      error: failureOf(runtime, method, errorForCaller(runtime, error)),
    });
  }
};

/** Handles one request. For a method that writes, it audits the request before running it, and the response afterwards. */
export const dispatchApiRequest = async (
  runtime: Runtime,
  request: ParsedRequest,
  alias: InvokedAlias | undefined,
): Promise<RpcResponse> => {
  const { audit, by, team } = runtime;
  if (audit === undefined || !request.ok || neededAlias(request.method, request.params) === 'read')
    return respondToRequest(runtime, request, alias);
  const { method, params } = request;
  const auditEntry = {
    command: runtime.random.id(),
    method,
    by,
    alias: team ? `${TEAM_ALIAS_PREFIX}${team.name}` : alias,
  };
  const { Token: _, ...kept } = Object(params);
  await audit.keep('commands', { ...auditEntry, params: kept });
  const { jsonrpc: __, id: ___, ...answer } = await respondToRequest(runtime, request, alias);
  await audit.keep('commands', { ...auditEntry, ...answer });
  return { jsonrpc: '2.0', id: request.id, ...answer } as RpcResponse;
};

const refusalOf = (
  method: ApiMethod,
  params: unknown,
  alias: InvokedAlias | undefined,
): string | undefined => {
  if (alias === undefined) {
    return `"${method}" is not allowed here: this alias allows no method; invoke ${API_ALIASES.join(', ')}`;
  }
  if (aliasPermitsCall(alias, method, params)) return undefined;
  if (alias === HOOKS_ALIAS)
    return `"${method}" is not allowed here: this alias allows only "Group.CompleteHook", with the Token of an instance that waits`;
  if (method === 'Group.DeclareEmergency')
    return `"${method}" is for the role that the control plane names for emergencies (signers.emergencyRole)`;
  return `"${method}" is not allowed here: this alias allows methods that ${alias === 'read' ? 'only read' : 'destroy nothing'}`;
};

const codeOf = (name: string): number => RPC_CODES[name] ?? RPC_CODES.Internal ?? -32603;

const failureOf = (runtime: Runtime, method: ApiMethod, error: unknown): RpcFailure => {
  if (!(error instanceof HoldfastError)) {
    runtime.log.error('method failed', {
      method,
      error: error instanceof Error ? `${error.name}: ${error.message}` : String(error),
    });
    const message = 'internal error; the function’s log says more';
    return { code: codeOf('Internal'), message, data: { name: 'Internal' } };
  }
  const issues =
    error instanceof InvalidInputError
      ? {
          issues: error.issues.map(({ path, message }) => ({ path, message })),
          ...(error.issues.length > 0 && error.issues.every((it) => it.transient) && { transient: true }),
        }
      : {};
  const plan = error instanceof ConfirmationNeededError && {
    ...error.plan,
    ...(error.issues.length > 0 && { issues: error.issues }),
  };
  return { code: codeOf(error.name), message: error.message, data: { name: error.name, ...issues, ...plan } };
};
