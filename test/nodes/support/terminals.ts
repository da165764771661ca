import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../architecture/source-files.js';
import { testFolder } from '../../support/test-folder.js';

/** The test is root already, so `sudo` only drops the local cloud's address, as the real one does. `holdfast` is this checkout. */
const PROGRAMS = {
  sudo: 'if [ "$1" = --preserve-env=HOLDFAST_URL ]; then shift; else unset HOLDFAST_URL; fi; exec "$@"',
  npx: `[ "$1" = holdfast ] && shift && exec "${process.execPath}" "${join(ROOT, 'bin/holdfast.js')}" "$@"`,
};

/**
 * A reader's two terminals, in a folder with `examples`. The first runs `up`, the given command. Both are in a network namespace of
 * their own, so the default port is free. The image must be in the cache, because that namespace has no route out.
 */
export async function openTerminals(up: string) {
  const cwd = testFolder();
  const bin = join(cwd, 'bin');
  cpSync(join(ROOT, 'examples'), join(cwd, 'examples'), {
    recursive: true,
    filter: (path) => !path.endsWith('/node_modules'),
  });
  mkdirSync(bin);
  for (const [name, script] of Object.entries(PROGRAMS))
    writeFileSync(join(bin, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const options = { cwd, env: { ...process.env, PATH: `${bin}:${process.env.PATH}`, NO_COLOR: '1' } };

  const first = spawn('unshare', ['--net', 'bash', '-c', `ip link set lo up && exec ${up}`], options);
  const ended = once(first, 'close');
  let log = '';
  await new Promise<void>((resolve, reject) => {
    for (const stream of [first.stdout, first.stderr])
      stream.on('data', (chunk) => {
        log += chunk;
        if (log.includes('console at')) resolve();
      });
    ended.then(() => reject(new Error(`up has ended:\n${log}`)), reject);
  });

  const [exportUrl = ''] = /export HOLDFAST_URL=.*/.exec(log) ?? [];

  return {
    folder: cwd,
    /** Runs commands in the second terminal. @returns their standard output. @throws at the first that fails. */
    async paste(script: string): Promise<string> {
      const words = [
        `--target=${first.pid}`,
        '--net',
        'bash',
        '-eo',
        'pipefail',
        '-c',
        `${exportUrl}\n${script}`,
      ];
      const shell = spawn('nsenter', words, { ...options, stdio: ['ignore', 'pipe', 'pipe'] });
      const printed = { out: '', all: '' };
      shell.stdout.on('data', (chunk) => {
        printed.out += chunk;
      });
      for (const stream of [shell.stdout, shell.stderr])
        stream.on('data', (chunk) => {
          printed.all += chunk;
        });
      const [code] = await once(shell, 'close');
      if (code !== 0)
        throw new Error(`exit ${code}:\n${script}\n${printed.all.slice(-4_000)}\n${log.slice(-1_000)}`);
      return printed.out;
    },
    async close(): Promise<void> {
      first.kill();
      await ended;
    },
  };
}
