import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { shellFile } from '../../lib/flavors/shell-file.js';

const RESTORE = shellFile(import.meta.url, '../../lib/flavors/mysql/restore.sh');
const EARLIER = 'ERROR 1045 (28000): Access denied\n';

/** What a failed load reports, after it has added these lines to the log. */
const reported = (lines: string): string => {
  const script = [
    `LoggedBytes=${EARLIER.length}; say() { echo "$*"; }; reason_for() { echo "$2"; }`,
    /^load_error\(\) \{$.*?^\}$/ms.exec(RESTORE)?.[0],
    /say "not all of it was loaded.*"/.exec(RESTORE)?.[0].replace('/var/log/holdfast.log', '/dev/stdin'),
  ].join('\n');
  const { stdout } = spawnSync('bash', ['-c', 'cat | bash -c "$0"', script], {
    input: EARLIER + lines,
    encoding: 'utf8',
  });
  return stdout.replace(/^.*try again: /, '').trim();
};

it("reports a failed load by the error's number and line, and by no value of a row", () => {
  const error =
    "ERROR 1062 (23000) at line 57: Duplicate entry 'ada@example.com\nsecond line' for key 'email'\n";
  expect(reported(error)).toBe('ERROR 1062 (23000) at line 57; see /dev/stdin on that member');
});

it('names only the log if this load has logged no such error', () => {
  expect(reported("INSERT INTO users VALUES ('ada@example.com')\n")).toBe('see /dev/stdin on that member');
});
