import { spawnSync } from 'node:child_process';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { testFolder } from '../support/test-folder.js';

const SCRIPT = `set -euo pipefail
. .ci/parts.sh
part good step echo 'ran good'
part bad step sh -c 'echo ran bad; false'
part absent step printf 'ran absent\\nSKIPPED: no software\\n'
run_parts "$@"`;

const COMMIT =
  'git add -A && git -c user.name=a -c user.email=a@example.com -c commit.gpgsign=false commit -qm a';

it.runIf(process.platform === 'linux')(
  'resumes the slow suites with the parts that have not passed at this commit',
  () => {
    const cwd = testFolder();
    cpSync(new URL('../../.ci', import.meta.url), join(cwd, '.ci'), { recursive: true });
    writeFileSync(join(cwd, 'slow'), SCRIPT);
    const shell = (line: string) => {
      const { status, stdout, stderr } = spawnSync('bash', ['-c', line], { cwd, encoding: 'utf8' });
      return { status, stdout, stderr, ran: stdout.match(/(?<=^ran )\w+/gm) ?? [] };
    };
    shell(`git init -q && echo '*.tsv' > .gitignore && ${COMMIT}`);
    expect(shell('bash slow good')).toMatchObject({ status: 0, ran: ['good'] });
    expect(shell('bash slow')).toMatchObject({ status: 1, ran: ['bad', 'absent'] });
    expect(shell('bash slow --list').stdout).toMatch(
      /^\ngood\t\w{8}\tpassed\t\d+ s.*\nbad\t\w{8}\tfailed.*\nabsent\t\w{8}\tskipped.*no software\n$/,
    );
    expect(shell('bash slow good god')).toMatchObject({
      status: 2,
      ran: [],
      stderr: 'no part "god"; known: good bad absent\n',
    });
    expect(shell(`touch new && ${COMMIT} && bash slow`).ran).toEqual(['good', 'bad', 'absent']);
  },
);

it.runIf(process.platform === 'linux').each(["'1 = 1' '1 = 2'", "'1 = 2' '1 = 1'"])(
  'fails a part if one of its halves %s fails',
  (halves) => {
    const { status, stdout } = spawnSync(
      'bash',
      ['-euo', 'pipefail', '-c', `. .ci/steps.sh; in_halves ${halves} test; finish`],
      { cwd: new URL('../..', import.meta.url), encoding: 'utf8' },
    );
    expect([status, stdout.trim().split('\n').at(-1)]).toEqual([1, '1 passed, 1 failed']);
  },
);
