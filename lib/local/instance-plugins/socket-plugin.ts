import { request } from 'node:http';
import { json } from 'node:stream/consumers';
import type { PLUGIN_ERROR_KINDS } from '../../core/spec/instance-rpc.js';
import type { LambdaHandler } from '../lambda/invoke-function.js';

export interface PluginSocket {
  /** The plugin's name in documents. */
  readonly name: string;
  readonly socket: string;
  /** InfraKit's `Type`, which selects one of several plugins behind the socket. */
  readonly type?: string;
}

/** The error codes which mean that the call was never delivered. */
const UNREACHED: ReadonlySet<unknown> = new Set(['ENOENT', 'ECONNREFUSED', 'EACCES', 'ENOTSOCK']);

/**
 * The error codes of a plugin that closes the connection at an HTTP request. InfraKit's plugins before v0.1.0 do, because they take
 * JSON-RPC 1.0 without HTTP.
 */
const CLOSED: ReadonlySet<unknown> = new Set(['ECONNRESET', 'EPIPE']);

/** The socket's idle timeout. It is longer than the control plane waits for any call. */
const IDLE_MS = 30_000;

/**
 * A plugin that listens on a Unix socket, as InfraKit's do: each JSON-RPC request is a POST to `/`. The type cannot be derived from the
 * name, because a plugin without types refuses every `Type` but the empty one (InfraKit, `getPlugin` in pkg/rpc/instance/service.go).
 */
export const socketPlugin =
  ({ name, socket, type = '' }: PluginSocket): LambdaHandler =>
  async (event) => {
    const { params, ...call } = Object(event);
    const answer = await post(socket, { ...call, params: { ...params, Type: type } });
    if (Object(answer).error?.message !== `no-plugin:${type}`) return answer;
    const advice =
      type === ''
        ? `it has types; add --instance-plugin-type ${name}=${name.split('/')[1] ?? 'TYPE'} to holdfast up`
        : 'it has no such type; correct or remove --instance-plugin-type of holdfast up';
    return failure('refused', `it answered "no-plugin:${type}", so ${advice}`);
  };

const failure = (Kind: (typeof PLUGIN_ERROR_KINDS)[number], message: string) => ({
  jsonrpc: '2.0',
  id: 1,
  error: { code: -32000, message, data: { Kind } },
});

const post = (socketPath: string, body: object): Promise<unknown> =>
  new Promise((resolve, reject) => {
    const headers = { 'Content-Type': 'application/json' };
    const options = { socketPath, path: '/', method: 'POST', headers, agent: false, timeout: IDLE_MS };
    // InfraKit sends errors with status 400, so the body alone decides.
    const call = request(options, (response) => json(response).then(resolve, reject));
    call.on('timeout', () => call.destroy(new Error(`no answer within ${IDLE_MS / 1000} s`)));
    call.on('error', (error: NodeJS.ErrnoException) => {
      if (UNREACHED.has(error.code))
        return resolve(failure('throttled', `nothing listens on ${socketPath} (${error.code})`));
      const closed =
        'it closed the connection without an HTTP response; a plugin of InfraKit must be v0.1.0 or later';
      reject(CLOSED.has(error.code) ? new Error(closed, { cause: error }) : error);
    });
    call.end(JSON.stringify(body));
  });
