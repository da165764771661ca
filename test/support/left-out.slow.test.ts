import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { ROOT } from '../architecture/source-files.js';
import { leftOut } from './left-out.js';

const SELF = 'test/support/left-out.slow.test.ts';

const list = (args: readonly string[], env: NodeJS.ProcessEnv = {}) =>
  spawnSync(process.execPath, ['node_modules/vitest/vitest.mjs', 'list', ...args, '--filesOnly'], {
    cwd: ROOT,
    encoding: 'utf8',
    env: { ...process.env, HOLDFAST_THOROUGH: undefined, npm_lifecycle_event: undefined, ...env },
  });

it('selects the slow files under a named path, also the longest', () => {
  const { stdout } = list([SELF, 'test/simulation']);
  expect(stdout).toContain(SELF);
  expect(stdout).toContain('test/simulation/regressions.slow.test.ts');
});

it.each([
  ['without a path', ['--configLoader', 'runner'], {}],
  ['when HOLDFAST_THOROUGH is empty', ['test/support'], { HOLDFAST_THOROUGH: '' }],
  ['for test:functions', ['test/support'], { npm_lifecycle_event: 'test:functions' }],
])('selects no slow file %s', (_, args, env) => {
  const { stdout } = list(args, env);
  expect(stdout).toContain('test/support/work-budget.test.ts');
  expect(stdout).not.toContain('.slow.');
});

it('refuses a named file of a suite that has its own script', () => {
  const { status, stderr } = list([SELF, './test/nodes/etcd.test.ts']);
  expect(stderr).toContain('test/nodes/etcd.test.ts needs other software: use npm run test:nodes');
  expect(status).toBe(1);
});

it('counts the files that a run leaves out', () => {
  const files = ['test/a.test.ts', 'test/a.slow.test.ts', 'test/b.slow.test.ts', 'test/moto/c.slow.test.ts'];
  expect(leftOut(files, [], false).join()).toMatch(/^Slow test files left out: 2\..*other software: 1\./);
  expect(leftOut(files, ['test/a'], true)).toEqual([]);
});
