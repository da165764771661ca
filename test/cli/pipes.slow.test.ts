import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { testFolder } from '../support/test-folder.js';

const LAUNCHER = fileURLToPath(new URL('../../bin/holdfast.js', import.meta.url));

/** What a shell prints for this line, in which `holdfast` is ours. */
const inShell = (line: string): string =>
  execFileSync(
    'bash',
    ['--norc', '-c', `holdfast() { "${process.execPath}" "${LAUNCHER}" "$@"; }\n${line}`],
    {
      encoding: 'utf8',
    },
  );

describe('the launcher', () => {
  it('exits successfully when its standard output is closed early', () => {
    expect(inShell(`holdfast completion fish | head -1; echo \${PIPESTATUS[0]}`)).toMatch(
      /^# holdfast completion for fish.*\n0\n$/,
    );
  }, 30_000);

  it('refuses an oversized file and an endless pipe by their size', () => {
    const file = join(testFolder(), 'big.yaml');
    const out = inShell(
      `truncate -s 3G ${file}; holdfast group validate ${file} 2>&1; yes | holdfast group validate - 2>&1; echo $?`,
    );
    expect(out).toMatch(/^(?:.*is larger than 1048576 bytes.*\n){2}2\n$/);
  }, 120_000);

  it('keeps its exit code when its standard error is closed', () => {
    expect(inShell('holdfast group wbe 2> >(true); echo $?')).toBe('2\n');
  }, 30_000);
});
