import { randomUUID } from 'node:crypto';
import { symlinkSync } from 'node:fs';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { asgAccount } from '../../bin/commands/asg-account.js';
import { MACHINE_TIMING, TIMING } from '../../bin/commands/local-timing.js';
import { signText } from '../../bin/commands/sign.js';
import type { ApiMethod } from '../../lib/app/api-types.js';
import type { CliDependencies, RunLocalCloud } from '../../lib/cli/command.js';
import type { ProcessIo } from '../../lib/cli/io.js';
import { parseGroupFile } from '../../lib/cli/parse-group-file.js';
import { runCli } from '../../lib/cli/run-cli.js';
import { launchCheckEnvironment } from '../../lib/core/deployment.js';
import { parseTemplateForLocalCloud } from '../../lib/local/account/template-groups.js';
import { cloudEndpoint } from '../../lib/local/cloud-endpoint.js';
import { simulateDiskMounts } from '../../lib/local/models/disks.js';
import { pluginHost } from '../../lib/local/plugin-host.js';
import { ROOT } from '../architecture/source-files.js';
import { type LocalPlane, startLocalPlane } from '../support/local-plane.js';
import { testFolder } from '../support/test-folder.js';
import { awsCli } from './aws-cli.js';
import { pasteInShell } from './paste-in-shell.js';

/** The start of `npx` takes about this long. */
const COMMAND_MS = 1_000;
/** Commands that wait poll less often than in real time, which saves most of the CPU. */
const SHORTEST_SLEEP_MS = 4_000;
const LONGEST_WAIT_MS = 3_600_000;

/** One run of `holdfast`, and the state of the cloud after it. */
export interface Step {
  readonly line: string;
  readonly exitCode: number;
  readonly out: string;
  readonly err: string;
  readonly instances: ReturnType<LocalPlane['members']>;
}

export type Reader = Awaited<ReturnType<typeof startReader>>;

/** A real shell in an empty folder with `examples`. Its `npx holdfast` runs in this process, against a fresh local cloud on virtual time. */
export const startReader = async () => {
  const [folder, call] = [testFolder(), testFolder()];
  symlinkSync(join(ROOT, 'examples'), join(folder, 'examples'));
  const at = (path: string) => resolve(folder, path);
  const namesIn = async (path: string, ofFolders: boolean) =>
    (await readdir(at(path), { withFileTypes: true }))
      .filter((it) => it.isDirectory() === ofFolders)
      .map(({ name }) => name);
  const hosts: { close(): Promise<void> }[] = [];
  const steps: Step[] = [];

  const up = async ({ signers, plugins = {} }: Partial<Parameters<RunLocalCloud>[0]> = {}) => {
    const handlers = Object.entries(plugins).map(([name, file]) => {
      const host = pluginHost({
        name,
        file: at(file),
        say: () => {},
        isUp: (id) => started.machines.serves(id),
      });
      hosts.push(host);
      return [name, host.handler] as const;
    });
    const started: LocalPlane = await startLocalPlane({
      strict: false,
      metrics: true,
      environment: launchCheckEnvironment(),
      timing: { ec2: TIMING, machines: MACHINE_TIMING },
      plugins: Object.fromEntries(handlers),
      ...(signers && { signers }),
    });
    started.cloud.cloudwatch.measureEachMinute();
    simulateDiskMounts(started.cloud);
    return started;
  };
  let plane = await up();

  // Each request moves the clock, so only one may run at a time.
  let last: Promise<unknown> = Promise.resolve();
  const inTurn = (request: () => Promise<unknown>) => {
    last = last.then(request, request);
    return last;
  };

  const world: CliDependencies = {
    clock: {
      now: () => plane.clock.now(),
      sleep: (milliseconds) => plane.clock.advance(Math.max(milliseconds, SHORTEST_SLEEP_MS)),
    },
    random: { id: randomUUID },
    version: '0',
    schemaFile: join(ROOT, 'schema/holdfast.schema.json'),
    connect: async ({ kind }) => {
      if (kind !== 'local') throw new Error('--stack needs AWS');
      return {
        name: 'local cloud',
        send: (request, to) =>
          to === 'cloud'
            ? cloudEndpoint(plane.cloud, plane.faults, plane.bucket, plane.machines)(request)
            : inTurn(() => plane.api(request.method as ApiMethod, request.params as never)).then(
                (result) => ({ result }),
                (error: Error) => ({ error: JSON.parse(error.message) }),
              ),
      };
    },
    parseGroups: parseGroupFile,
    readTemplate: async (...given) => parseTemplateForLocalCloud(...given),
    openAsgAccount: (where) =>
      where.kind === 'local' ? asgAccount(where) : Promise.reject(new Error('it needs AWS')),
    signText: (wish) => signText({ ...wish, key: at(wish.key ?? 'no --key') }),
    runLocalCloud: async (options) => {
      await plane.stop();
      plane = await up(options);
      return 0;
    },
  };

  const holdfast = async (words: readonly string[]): Promise<Step> => {
    const printed = { out: '', err: '' };
    const output = (stream: 'out' | 'err') => ({
      isTTY: false,
      write: (chunk: string) => {
        printed[stream] += chunk;
      },
    });
    const io: ProcessIo = {
      stdout: output('out'),
      stderr: output('err'),
      env: { NO_COLOR: '1' },
      directory: folder,
      interactive: false,
      ask: () => Promise.reject(new Error('a pasted command must not ask')),
      edit: () => Promise.reject(new Error('a pasted command must not open an editor')),
      readFile: (path) => readFile(at(path), 'utf8'),
      listFiles: (path) => namesIn(path, false),
      listFolders: (path) => namesIn(path, true),
      createFile: (path, content) => writeFile(at(path), content, { flag: 'wx' }),
      writeFile: (path, content) => writeFile(at(path), content),
      readStdin: () => readFile(join(call, 'in'), 'utf8'),
      signal: new AbortController().signal,
      spinner: () => ({ update: () => {}, stop: () => {} }),
    };
    await plane.clock.advance(COMMAND_MS);
    const exitCode = await runCli(words, io, world);
    const instances = plane.cloud.ec2.instances().filter(({ state }) => state !== 'terminated');
    return { line: words.join(' '), exitCode, ...printed, instances };
  };

  /** With `hasAws`, the AWS CLI reaches the local cloud. @returns the standard error of the shell and of programs other than `holdfast`. */
  const paste = (script: string, hasAws = false): Promise<string> => {
    const start = plane.clock.now();
    return pasteInShell(
      script,
      { folder, call },
      {
        holdfast: async (words) => {
          const step = await holdfast(words);
          steps.push(step);
          return step;
        },
        sleep: async (seconds) => {
          if (plane.clock.now() > start + LONGEST_WAIT_MS)
            throw new Error(`a loop does not end: ${steps.at(-1)?.line}`);
          await plane.clock.advance(seconds * 1000);
        },
        ...(hasAws && { aws: awsCli(plane.cloud, folder, (ms) => plane.clock.advance(ms)) }),
      },
    );
  };

  return {
    folder,
    steps,
    holdfast,
    paste,
    plane: () => plane,
    stop: async () => {
      await plane.stop();
      for (const host of hosts) await host.close();
    },
  };
};
