import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isThorough } from './thorough.js';
import { WORK_MS, type Work } from './work.js';

export const WORK_DIRECTORY = 'TEST_WORK_DIRECTORY';
export const ENFORCE_BUDGET = 'TEST_ENFORCE_BUDGET';

/** Keeps `npm test` near the CPU time of the last release. Change it only with a result of `npm run bench:tests`. */
const BUDGET_SECONDS = 150;

const LISTED_FILES = 10;

const secondsOf = (work: Work): number =>
  Object.entries(WORK_MS).reduce((sum, [kind, ms]) => sum + (work[kind as keyof Work] ?? 0) * ms, 0) / 1000;

/** Explains that the files together exceed the budget; `undefined` if they do not. */
export const overBudget = (files: ReadonlyMap<string, Work>, budget: number): string | undefined => {
  const costs = [...files].map(([file, work]) => ({ file, seconds: secondsOf(work) }));
  const total = costs.reduce((sum, { seconds }) => sum + seconds, 0);
  if (total <= budget) return undefined;
  const dearest = costs.sort((a, b) => b.seconds - a.seconds).slice(0, LISTED_FILES);
  return [
    `npm test does an estimated ${total.toFixed(1)} s of work, and its budget is ${budget} s.`,
    'Move cases to the thorough run with scenario.slow, thoroughly() or a file named *.slow.test.ts. The most costly files:',
    ...dearest.map(({ file, seconds }) => `  ${seconds.toFixed(1)} s ${file}`),
  ].join('\n');
};

/** Warns when `npm test` has grown beyond its budget, and fails it under `bench:tests`. The thorough run has none. */
export function setup(): () => void {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-work-'));
  process.env[WORK_DIRECTORY] = directory;
  return () => {
    const read = (name: string): Work => JSON.parse(readFileSync(join(directory, name), 'utf8'));
    const files = new Map(readdirSync(directory).map((name) => [decodeURIComponent(name), read(name)]));
    rmSync(directory, { recursive: true, force: true });
    const excess = isThorough ? undefined : overBudget(files, BUDGET_SECONDS);
    if (excess === undefined) return;
    console.warn(excess);
    if (process.env[ENFORCE_BUDGET]) process.exitCode = 1;
  };
}
