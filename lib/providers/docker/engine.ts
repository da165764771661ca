import { spawn } from 'node:child_process';
import { Agent, type IncomingMessage, request } from 'node:http';
import { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';

/** An error response of the Docker engine. After any other error it is unknown what the engine did. */
export class DockerEngineError extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

export interface DockerEngine {
  /** @throws {DockerEngineError} for a status of 400 or more. */
  call<T = void>(method: 'GET' | 'POST' | 'DELETE', path: string, body?: object): Promise<T>;
  /** A GET that gives `undefined` when the engine says that there is no such thing. */
  lookUp<T>(path: string): Promise<T | undefined>;
  close(): void;
}

/** The timeout of a call to the engine. It is longer than any call of the control plane waits. */
const CALL_MS = 60_000;
/** Connections are replaced this often, so that they follow `docker context use` as `docker exec` does. */
const POOL_MS = 10_000;

/**
 * Docker's Engine API, through `docker system dial-stdio`. The command finds the user's engine by its contexts, TLS settings and `ssh://`
 * hosts. The API has status codes where the command has only text, and takes `Config` and `HostConfig` as they are.
 */
export function dockerEngine(env: NodeJS.ProcessEnv): DockerEngine {
  const open = new Set<Duplex>();
  let isClosed = false;
  let pool: { readonly agent: Agent; readonly since: number; version?: string } | undefined;

  const currentPool = () => {
    if (pool !== undefined && performance.now() - pool.since < POOL_MS) return pool;
    if (pool !== undefined) retire(pool.agent);
    const agent = new Agent({ keepAlive: true, maxFreeSockets: 2, maxSockets: 8 });
    agent.createConnection = () => {
      const connection = dial(env);
      open.add(connection.once('close', () => open.delete(connection)));
      return connection;
    };
    pool = { agent, since: performance.now() };
    return pool;
  };
  const call = async <T>(method: string, path: string, body?: object): Promise<T> => {
    if (isClosed) throw new Error('the local cloud is stopping');
    const used = currentPool();
    // No API version suits both Debian's engine and the latest one, so each engine's own version is used.
    used.version ??= await versionOf(used.agent);
    const response = await send(used.agent, method, `/v${used.version}${path}`, body);
    const answer = await text(response);
    const { statusCode = 0 } = response;
    const json = answer !== '' && response.headers['content-type']?.includes('json') && JSON.parse(answer);
    if (statusCode < 400) return (json || undefined) as T;
    if (typeof json?.message === 'string') throw new DockerEngineError(statusCode, json.message);
    throw new Error(`Docker answered ${method} ${path} with ${statusCode}: ${answer.slice(0, 200)}`);
  };
  return {
    call,
    lookUp: <T>(path: string) => call<T>('GET', path).catch(ignoreEngineStatus(404)),
    close: () => {
      isClosed = true;
      for (const connection of open) connection.destroy();
    },
  };
}

/** Returns a handler for `catch` that ignores the engine's errors with these HTTP statuses. */
export const ignoreEngineStatus =
  (...statuses: readonly number[]) =>
  (error: unknown): undefined => {
    if (error instanceof DockerEngineError && statuses.includes(error.status)) return undefined;
    throw error;
  };

export const dockerFiltersQuery = (by: Readonly<Record<string, readonly string[]>>): string =>
  `filters=${encodeURIComponent(JSON.stringify(by))}`;

const send = (agent: Agent, method: string, path: string, body?: object): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => {
    const headers = { host: 'docker', ...(body && { 'content-type': 'application/json' }) };
    request({ agent, method, path, headers, signal: AbortSignal.timeout(CALL_MS) }, resolve)
      .on('error', reject)
      .end(body && JSON.stringify(body));
  });

async function versionOf(agent: Agent): Promise<string> {
  const response = await send(agent, 'GET', '/_ping');
  await text(response);
  const version = response.headers['api-version'];
  if (typeof version === 'string') return version;
  throw new Error(`Docker's engine is not ready: it answers a ping with ${response.statusCode}`);
}

function retire(agent: Agent): void {
  agent.maxFreeSockets = 0;
  for (const socket of Object.values(agent.freeSockets).flat()) socket?.destroy();
}

function dial(env: NodeJS.ProcessEnv): Duplex {
  const child = spawn('docker', ['system', 'dial-stdio'], { env });
  const connection = new Duplex({
    read: () => {},
    // A write error is ignored here: it ends the `docker` command, whose exit reports the reason.
    write: (chunk, _encoding, done) => void child.stdin.write(chunk, () => done()),
    destroy: (error, done) => {
      // The command's input is closed, because recent versions of `docker system dial-stdio` survive SIGTERM.
      child.stdin.destroy();
      child.kill('SIGKILL');
      done(error);
    },
  });
  let errors = '';
  child.stdin.on('error', () => {});
  child.stdout.on('data', (chunk) => connection.push(chunk));
  child.stderr.setEncoding('utf8').on('data', (more: string) => {
    errors = `${errors}${more}`.slice(-400);
  });
  child.on('error', (error: NodeJS.ErrnoException) =>
    connection.destroy(
      error.code === 'ENOENT'
        ? new Error(
            '"docker" is not on the PATH of "holdfast up"; install Docker, and start "holdfast up" again',
          )
        : error,
    ),
  );
  child.on('close', (code) => {
    if (code === 0) connection.push(null);
    else connection.destroy(new Error(`cannot reach Docker's engine: ${errors.trim() || 'no answer'}`));
  });
  // Node's connection pool calls these socket methods, so the connection provides them as no-ops.
  const same = () => connection;
  return Object.assign(connection, { setKeepAlive: same, setTimeout: same, ref: same, unref: same });
}
