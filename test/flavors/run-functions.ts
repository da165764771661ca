import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { shellFile } from '../../lib/flavors/shell-file.js';

/** A file below `lib/flavors`. */
export const flavorScript = (path: string): string => shellFile(import.meta.url, `../../lib/flavors/${path}`);

/** A function that a test has not replaced must not reach the metadata service of the machine. */
const NO_NETWORK = 'curl() { echo "no stub answers curl $*" >&2; return 7; }';

/** Runs a script in an empty folder of its own. Later parts may replace functions of earlier ones by stand-ins. */
export const runFunctions = (...parts: readonly string[]) => {
  const cwd = mkdtempSync(join(tmpdir(), 'holdfast-functions-'));
  try {
    const input = [NO_NETWORK, flavorScript('node/node.sh'), ...parts].join('\n');
    const { status, stdout, stderr } = spawnSync('bash', ['-s'], { input, cwd, encoding: 'utf8' });
    return { status, stdout: stdout.trim(), stderr: stderr.trim() };
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
};
