/**
 * `npm run bench:tests -- OTHER [--at-most PERCENT]` compares the CPU time of `npm test` here and in the checkout OTHER. Both run at
 * the same time, so that the machine's load affects them alike. It exits 1 when a run fails or exceeds its budget of
 * work, or when the share is above PERCENT.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { ENFORCE_BUDGET } from '../test/support/work-budget.js';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { 'at-most': { type: 'string' } },
});

const refuse = (message: string): never => {
  process.stderr.write(`${message}\n`);
  process.exit(2);
};

const [given = refuse('name another checkout: npm run bench:tests -- ../holdfast-0.4.0')] = positionals;
const other = resolve(process.env.INIT_CWD ?? '.', given);
if (!existsSync(join(other, 'node_modules'))) refuse(`"${given}" has no node_modules: run npm ci there`);
const limit = Number(values['at-most'] ?? Number.POSITIVE_INFINITY);
if (!(limit > 0)) refuse(`--at-most must be a percentage above 0, not "${values['at-most']}"`);

/** Runs `npm test`. The last line of the shell's `times` has the user and system time of all its descendants, as `1m2.5s 0m3.1s`. */
const measure = async (cwd: string): Promise<{ readonly seconds: number; readonly passed: boolean }> => {
  const { HOLDFAST_THOROUGH: _, ...env } = process.env;
  const child = spawn('sh', ['-c', 'npm test 2>&1; code=$?; times; exit $code'], {
    cwd,
    env: { ...env, LC_NUMERIC: 'C', [ENFORCE_BUDGET]: '1' },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const [output, [code]] = await Promise.all([text(child.stdout), once(child, 'close')]);
  const lines = output.trimEnd().split('\n');
  const times = [...(lines.at(-1) ?? '').matchAll(/(\d+)m([\d.]+)s/g)];
  if (times.length !== 2) throw new Error(`cannot read the CPU time from "${lines.at(-1)}"`);
  if (code !== 0) process.stderr.write(`npm test failed in ${cwd}:\n${lines.slice(-40, -2).join('\n')}\n`);
  return {
    seconds: times.reduce((sum, [, minutes, seconds]) => sum + Number(minutes) * 60 + Number(seconds), 0),
    passed: code === 0,
  };
};

const [ours, theirs] = await Promise.all([
  measure(fileURLToPath(new URL('..', import.meta.url))),
  measure(other),
]);
const percent = (100 * ours.seconds) / theirs.seconds;
process.stdout.write(
  `npm test takes ${ours.seconds.toFixed(1)} s of CPU time here and ${theirs.seconds.toFixed(1)} s in ${given}: ${percent.toFixed(1)} %\n`,
);
process.exitCode = ours.passed && theirs.passed && percent <= limit ? 0 : 1;
