import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, statSync } from 'node:fs';
import { dirname, extname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { LambdaHandler } from './lambda/invoke-function.js';

export interface PluginFile {
  /** The plugin's name, such as `acme/redis`. */
  readonly name: string;
  /** @default 'flavor' */
  readonly kind?: keyof typeof HOSTED_PLUGIN_TIMEOUTS_MS;
  /** The module's absolute path. */
  readonly file: string;
  /** A command prefix that runs the plugin in the network of real nodes. */
  readonly within?: readonly string[];
  /** Whether an instance's simulated machine is up. Absent if the local cloud runs real software on its instances. */
  readonly isUp?: (instance: string) => boolean;
  /** Reports that the plugin was loaded, or failed to load. */
  readonly say: (line: string) => void;
}

export interface PluginHost {
  readonly handler: LambdaHandler;
  close(): Promise<void>;
}

/** The timeout of a call. The control plane has stopped waiting by then, and the call might hang forever. */
const HOSTED_PLUGIN_TIMEOUTS_MS = { flavor: 10_000, instances: 60_000 };

/** A change to a file with one of these extensions reloads the plugin. */
const SOURCES: ReadonlySet<string> = new Set(['.js', '.mjs', '.cjs', '.ts', '.mts', '.cts', '.json']);

/** The program that runs in the plugin's process. It loads the module, then answers calls. */
const PROGRAM = `
const told = (error) => ({ name: error?.name ?? 'Error', message: String(error?.message ?? error) });
const loaded = import(process.argv[1]).then((module) => {
  const handler = module.handler ?? module.default;
  if (typeof handler !== 'function') throw new Error('it exports no function "handler"');
  return handler;
});
loaded.then(() => process.send({ id: 0 }), (error) => process.send({ id: 0, error: told(error) }));
process.on('message', async ({ id, event, context }) => {
  try {
    const answer = await (await loaded)(event, context);
    process.send({ id, answer: JSON.stringify(answer ?? null) });
  } catch (error) {
    process.send({ id, error: told(error) });
  }
});
process.on('disconnect', () => process.exit());`;

interface Reply {
  /** The call's ID, or 0 for the result of loading the module. */
  readonly id: number;
  readonly answer?: string;
  readonly error?: { readonly name: string; readonly message: string };
}

interface Running {
  /** A fingerprint of the files in the plugin's folder. */
  readonly version: string;
  /** Whether the plugin's process has exited. */
  isOver(): boolean;
  isBusy(): boolean;
  call(event: unknown, context: object, mostMs: number): Promise<unknown>;
  stop(): Promise<void>;
}

/**
 * Runs a plugin's module in a separate process, which isolates its failures. When a file in its folder changes, the
 * next call reloads it. An instance plugin is not reloaded during a call, or for a JSON file, in which it may keep its
 * state.
 */
export const pluginHost = ({
  name,
  kind = 'flavor',
  file,
  isUp,
  within = [],
  say,
}: PluginFile): PluginHost => {
  const isFlavor = kind === 'flavor';
  let running: Running | undefined;
  const current = (): Running => {
    const version = versionOf(dirname(file), isFlavor);
    const stays = running?.version === version || (!isFlavor && running?.isBusy());
    if (running !== undefined && stays && !running.isOver()) return running;
    void running?.stop();
    running = run(file, version, within, (trouble) =>
      say(trouble === undefined ? `${name}: loaded ${file}` : `${name}: cannot load ${file}: ${trouble}`),
    );
    return running;
  };
  statSync(file);
  current();
  return {
    handler: async (event, context) => {
      const up = isUp && instancesOf(event).filter(isUp);
      const simulated = up === undefined ? {} : { simulatedUp: up };
      const one = current();
      return one.call(
        event,
        isFlavor ? simulated : { invokedFunctionArn: context.invokedFunctionArn },
        HOSTED_PLUGIN_TIMEOUTS_MS[kind],
      );
    },
    close: async () => running?.stop(),
  };
};

const versionOf = (folder: string, withJson: boolean): string =>
  readdirSync(folder)
    .filter((entry) => SOURCES.has(extname(entry)) && (withJson || extname(entry) !== '.json'))
    .map((entry) => {
      const { mtimeMs, size } = statSync(join(folder, entry), { throwIfNoEntry: false }) ?? {};
      return `${entry} ${mtimeMs} ${size}`;
    })
    .join('\n');

/** Ids of the instances that a request is about. */
const instancesOf = (event: unknown): readonly string[] => {
  const { params } = Object(event);
  const { Instance, Instances } = Object(params);
  return [Instance, Instances].flat().flatMap((one) => (typeof one?.ID === 'string' ? [one.ID] : []));
};

const run = (
  file: string,
  version: string,
  within: readonly string[],
  onLoaded: (trouble?: string) => void,
): Running => {
  const [program = process.execPath, ...args] = [
    ...within,
    process.execPath,
    '-e',
    PROGRAM,
    pathToFileURL(file).href,
  ];
  const child = spawn(program, args, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
  const open = new Map<number, (reply: Reply) => void>([[0, ({ error }) => onLoaded(error?.message)]]);
  let last = 0;
  let isOver = false;
  const end = (error: Error) => {
    isOver = true;
    for (const [id, settle] of open) settle({ id, error });
    open.clear();
  };
  child.on('message', (reply: Reply) => {
    open.get(reply.id)?.(reply);
    open.delete(reply.id);
  });
  child.on('error', end);
  child.on('exit', () => end(new Error('its process exited')));
  return {
    version,
    isOver: () => isOver,
    isBusy: () => open.size > 0,
    stop: async () => {
      if (isOver) return;
      const ended = once(child, 'exit');
      child.kill('SIGKILL');
      await ended;
    },
    call: (event, context, mostMs) =>
      new Promise((resolve, reject) => {
        last += 1;
        const timer = setTimeout(() => {
          reject(new Error(`no answer within ${mostMs / 1000} s`));
          // The plugin's process is ended after a timeout, because the next call would hang too.
          end(new Error(`it was restarted, because a call had no answer within ${mostMs / 1000} s`));
          child.kill('SIGKILL');
        }, mostMs);
        open.set(last, ({ answer, error }) => {
          clearTimeout(timer);
          if (error === undefined) resolve(JSON.parse(answer ?? 'null'));
          else reject(Object.assign(new Error(error.message), { name: error.name }));
        });
        child.send({ id: last, event, context }, (error) => {
          if (error) end(error);
        });
      }),
  };
};
