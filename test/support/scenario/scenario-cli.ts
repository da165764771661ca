import { randomUUID } from 'node:crypto';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { signText } from '../../../bin/commands/sign.js';
import type { ApiMethod } from '../../../lib/app/api-types.js';
import type { ProcessIo } from '../../../lib/cli/io.js';
import { parseGroupFile } from '../../../lib/cli/parse-group-file.js';
import { runCli } from '../../../lib/cli/run-cli.js';
import type { ApiError, World } from '../world.js';

/** Runs the real CLI in a folder, without a terminal. It signs with the folder's file `key`. */
export const cliIn = (world: World, directory: string) => async (words: readonly string[]) => {
  let text = '';
  const at = (path: string) => resolve(directory, path);
  const output = {
    isTTY: false,
    write: (chunk: string) => {
      text += chunk;
    },
  };
  const unavailable = () => Promise.reject(new Error('there is no terminal'));
  const io: ProcessIo = {
    stdout: output,
    stderr: output,
    env: {},
    directory,
    interactive: false,
    ask: unavailable,
    edit: unavailable,
    readStdin: unavailable,
    readFile: (path) => readFile(at(path), 'utf8'),
    listFiles: (path) => readdir(at(path)),
    createFile: (path, content) => writeFile(at(path), content),
    writeFile: (path, content) => writeFile(at(path), content),
    signal: new AbortController().signal,
    spinner: () => ({ update: () => {}, stop: () => {} }),
  };
  // Each request moves the clock, so only one may run at a time.
  let last: Promise<unknown> = Promise.resolve();
  const exitCode = await runCli(words, io, {
    clock: { now: world.now, sleep: (ms) => world.advance(ms / 1000) },
    random: { id: randomUUID },
    version: '0',
    schemaFile: '',
    parseGroups: parseGroupFile,
    signText: (wish) => signText({ ...wish, key: at('key') }),
    connect: async () => ({
      name: 'scenario',
      send: ({ method, params }) => {
        last = last
          .then(() => world.api(method as ApiMethod, params as never))
          .then(
            (result) => ({ result }),
            ({ code, message, data }: ApiError) => ({ error: { code, message, data } }),
          );
        return last;
      },
    }),
  });
  return { exitCode, text };
};
