import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createReadStream, realpathSync } from 'node:fs';
import { mkdtemp, readdir, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline/promises';
import { addAbortSignal } from 'node:stream';
import { fileURLToPath } from 'node:url';
import yoctoSpinner from 'yocto-spinner';
import type {
  AccountResourceReader,
  AsgAccountConnector,
  OpenSession,
  RunConsole,
  RunLocalCloud,
  ServeMetrics,
  SignText,
  StackTemplateReader,
} from '../lib/cli/command.js';
import type { ProcessIo } from '../lib/cli/io.js';
import { runCli } from '../lib/cli/run-cli.js';
import { realCliDependencies } from '../lib/cli/world.js';
import { decodeUtf8, NOT_UTF8_MESSAGE } from '../lib/core/text/utf8-text.js';
import { ownPackage } from './commands/own-package.js';

/** Runs one command line in this process; gives the exit code. */
export async function main(argv: readonly string[]): Promise<number> {
  const stopped = new AbortController();
  // The first Ctrl-C lets the command end as it sees fit, the second ends the process at once.
  const stop = () => {
    if (stopped.signal.aborted) process.exit(130);
    stopped.abort();
  };
  process.on('SIGINT', stop);
  process.on('SIGTERM', stop);
  // The reader of our output may stop reading, as `| head` does.
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    process.exit(error.code === 'EPIPE' ? 0 : 1);
  });
  // Progress and errors have no reader: the exit code still reports the result.
  process.stderr.on('error', () => undefined);
  try {
    return await runCli(
      argv,
      processIo(stopped.signal),
      realCliDependencies(ownPackage(), {
        runLocalCloud,
        runConsole,
        serveMetrics,
        readAccount,
        openAsgAccount,
        openSession,
        readTemplate,
        signText,
      }),
    );
  } finally {
    process.off('SIGINT', stop);
    process.off('SIGTERM', stop);
  }
}

/** Loaded only for `holdfast up`, which is much more than the CLI. */
const runLocalCloud: RunLocalCloud = async (options) =>
  (await import('./commands/up.js')).runLocalCloud(options);

/** Loaded only for `holdfast console`. */
const runConsole: RunConsole = async (options) => (await import('./commands/console.js')).runConsole(options);

const serveMetrics: ServeMetrics = async (options) =>
  (await import('./commands/metrics.js')).serveMetrics(options);

/** Loaded only for `holdfast cloud import`, as the SDK's clients are slow to load. */
const readAccount: AccountResourceReader = async (from, documents) =>
  (await import('./commands/account.js')).accountOf(from, documents);

/** Loaded only for `holdfast import`. */
const openAsgAccount: AsgAccountConnector = async (where) =>
  (await import('./commands/asg-account.js')).asgAccount(where);

/** Loaded only for `holdfast cloud deploy`. */
const readTemplate: StackTemplateReader = async (...given) =>
  (await import('../lib/local/account/template-groups.js')).parseTemplateForLocalCloud(...given);

/** Loaded only for `holdfast group sign`. */
const signText: SignText = async (options) => (await import('./commands/sign.js')).signText(options);

/** Loaded only for `holdfast shell`. */
const openSession: OpenSession = async (...session) =>
  (await import('./commands/session.js')).openSession(...session);

function processIo(signal: AbortSignal): ProcessIo {
  const output = (stream: NodeJS.WriteStream) => ({
    write: (written: string) => {
      stream.write(written);
    },
    isTTY: stream.isTTY === true,
    ...(stream.columns === undefined ? {} : { columns: stream.columns }),
  });
  return {
    stdout: output(process.stdout),
    stderr: output(process.stderr),
    env: process.env,
    directory: process.cwd(),
    interactive: process.stdin.isTTY === true && process.stderr.isTTY === true,
    ask: async (question) => {
      const lines = createInterface({ input: process.stdin, output: process.stderr });
      try {
        return await lines.question(question, { signal });
      } catch {
        // An interrupted prompt counts as "no".
        return '';
      } finally {
        lines.close();
      }
    },
    readFile: async (path, limit = LARGEST_FILE) => {
      const found = await stat(path);
      if (found.isFile()) refuseAbove(limit, found.size);
      return textOf(createReadStream(path), limit);
    },
    readBytes: (path, limit) =>
      bytesOf(addAbortSignal(signal, path === '-' ? process.stdin : createReadStream(path)), limit),
    listFiles: async (path) =>
      (await readdir(path, { withFileTypes: true }))
        .filter((it) => !it.isDirectory())
        .map(({ name }) => name),
    listFolders: async (path) =>
      (await readdir(path, { withFileTypes: true })).filter((it) => it.isDirectory()).map(({ name }) => name),
    createFile: (path, content) => writeFile(path, content, { flag: 'wx' }),
    writeFile: (path, content) => writeFile(path, content),
    edit: editText,
    readStdin: (limit = LARGEST_FILE) => textOf(process.stdin, limit),
    signal,
    spinner: (first) => {
      const spinner = yoctoSpinner({ text: first, stream: process.stderr, handleSignals: false }).start();
      return {
        update: (next) => {
          spinner.text = next;
        },
        stop: () => {
          spinner.stop();
        },
      };
    },
  };
}

async function bytesOf(stream: AsyncIterable<Buffer>, limit: number): Promise<Uint8Array> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of stream) {
    chunks.push(chunk);
    length += chunk.length;
    if (length > limit) break;
  }
  return Buffer.concat(chunks);
}

const LARGEST_FILE = 16 * 1024 * 1024;

function refuseAbove(limit: number, bytes: number): void {
  if (bytes > limit) throw Object.assign(new Error(`it is larger than ${limit} bytes`), { code: 'EFBIG' });
}

/** A pipe has no size, so its bytes are counted as they arrive. */
async function textOf(stream: AsyncIterable<Buffer>, limit: number): Promise<string> {
  const bytes = await bytesOf(stream, limit);
  refuseAbove(limit, bytes.length);
  const text = decodeUtf8(bytes);
  if (text === undefined) throw new Error(`it is ${NOT_UTF8_MESSAGE}`);
  return text;
}

const started = process.argv[1];
if (started !== undefined && realpathSync(started) === fileURLToPath(import.meta.url)) {
  process.exitCode = await main(process.argv.slice(2));
}

/** In a folder that only the user can read; it stays, so that nothing typed is lost with a commit that is refused. */
const editText = async (name: string, text: string): Promise<string> => {
  const file = join(await mkdtemp(join(tmpdir(), 'holdfast-')), name);
  await writeFile(file, text, { mode: 0o600 });
  const editor = process.env.VISUAL || process.env.EDITOR || 'vi';
  // A shell, since an editor is often given with options; the file is an argument of its own.
  const child =
    process.platform === 'win32'
      ? spawn(`${editor} "${file}"`, { shell: true, stdio: 'inherit' })
      : spawn('/bin/sh', ['-c', `${editor} "$1"`, 'sh', file], { stdio: 'inherit' });
  const [code] = await once(child, 'exit');
  if (code !== 0) throw new Error(`the editor "${editor}" exited with ${code}; your changes are in ${file}`);
  return file;
};
