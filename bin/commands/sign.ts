import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as textOf } from 'node:stream/consumers';
import type { SignText } from '../../lib/cli/command.js';
import { CommandFailure } from '../../lib/cli/failure.js';
import { parseSshKey } from '../../lib/config/signing/ssh-key.js';

/** Has `ssh-keygen` sign, which knows keys in files, in agents and in hardware, and asks for passphrases itself. */
export const signText: SignText = async ({ text, namespace, key, fingerprints }) => {
  if (key !== undefined) return sign(text, namespace, key);
  const own = await ownKeys();
  const found = own.find(({ line }) => fingerprints.includes(fingerprintOf(line) ?? ''));
  if (found === undefined)
    throw new CommandFailure(
      'NotFound',
      'none of your keys, in ~/.ssh and in your agent, is allowed to sign here: name another with --key',
    );
  if (found.file !== undefined) return sign(text, namespace, found.file);
  // With the public key alone, ssh-keygen asks the agent.
  const folder = await mkdtemp(join(tmpdir(), 'holdfast-'));
  try {
    const file = join(folder, 'key.pub');
    await writeFile(file, found.line);
    return await sign(text, namespace, file);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
};

interface OwnKey {
  readonly line: string;
  readonly file?: string;
}

const ownKeys = async (): Promise<readonly OwnKey[]> => {
  const folder = join(homedir(), '.ssh');
  const names = await readdir(folder).catch(() => []);
  const files = names.filter((name) => name.endsWith('.pub')).map((name) => join(folder, name));
  const inFiles = await Promise.all(
    files.map(async (file) => ({ file, line: await readFile(file, 'utf8').catch(() => '') })),
  );
  const inAgent = await run('ssh-add', ['-L'], '', 'ignore').catch(() => ({ out: '' }));
  return [...inFiles, ...inAgent.out.split('\n').map((line) => ({ line }))];
};

const fingerprintOf = (line: string): string | undefined => {
  try {
    return parseSshKey(line).fingerprint;
  } catch {
    return undefined;
  }
};

const sign = async (text: string, namespace: string, key: string): Promise<string> => {
  const { out, code } = await run(
    'ssh-keygen',
    ['-Y', 'sign', '-f', key, '-n', namespace],
    text,
    'inherit',
  ).catch((cause: unknown) => {
    throw new CommandFailure('Missing', 'ssh-keygen is not installed: it comes with OpenSSH', { cause });
  });
  if (code !== 0) throw new CommandFailure('NotSigned', `ssh-keygen did not sign with ${key}`);
  return out;
};

const run = async (
  program: string,
  words: readonly string[],
  input: string,
  stderr: 'inherit' | 'ignore',
): Promise<{ readonly out: string; readonly code?: unknown }> => {
  const child = spawn(program, words, { stdio: ['pipe', 'pipe', stderr] });
  const ended = once(child, 'close');
  // A process that exits at once reads nothing.
  child.stdin.on('error', () => undefined);
  child.stdin.end(input);
  const [out, [code]] = await Promise.all([textOf(child.stdout), ended]);
  return { out, code };
};
