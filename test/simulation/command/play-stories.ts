import { type Finding, type JsonStory, onlySteps, type Played } from '../simulation.js';
import { simulationOf } from '../simulations.js';
import { distribute, type Pool } from './pool.js';
import { shrink } from './shrink.js';
import { commandOf, labelOf, type Play, type Report, type Task } from './task.js';
import { say } from './terminal.js';

/** One random story in this many runs twice, to check that a seed always gives the same run. */
const AGAIN_EVERY = 200;
const PROGRESS_EVERY = 100;
/** A run of random stories ends at this many failures. */
const MOST_FAILED = 10;
const MOST_REDUCED = 3;

/** The story of a task; `undefined` if it is code. */
export const jsonOf = ({ mode, story, seed = 0, steps }: Task): JsonStory | undefined => {
  const whole = simulationOf(mode).json?.storyOf(story ?? seed);
  return whole && onlySteps(whole, steps);
};

const printSteps = (task: Task): void => {
  for (const { at, ...action } of jsonOf(task)?.steps ?? [])
    say(`  ${(at / 1000).toFixed(3).padStart(9)} ${JSON.stringify(action)}`);
};

const printViolations = (task: Task, violations: readonly Finding[]): void => {
  for (const { rule, message, at } of violations) {
    const when = at === undefined ? '' : ` at ${(at / 1000).toFixed(3)} s`;
    const sentence = simulationOf(task.mode).rules?.[rule];
    say(`${labelOf(task)} ${sentence ? `breaks "${sentence}"` : 'fails'}${when}\n  ${rule}: ${message}`);
  }
};

/** @returns whether the story passed. */
export const playOne = async (task: Task, play: Play): Promise<boolean> => {
  const { lines, violations, digest } = await play(task);
  lines.forEach(say);
  printSteps(task);
  printViolations(task, violations);
  say(`${labelOf(task)}: ${violations.length} violations, digest ${digest}`);
  return violations.length === 0;
};

const playRepeatably = async (task: Task, play: Play): Promise<Report> => {
  const report = await play(task);
  if (task.story !== undefined || (task.seed ?? 0) % AGAIN_EVERY !== 0) return report;
  const { digest } = await play(task);
  if (digest === report.digest) return report;
  const message = `the digest was ${report.digest}, and then ${digest}`;
  return { ...report, violations: [...report.violations, { rule: 'repeatable', message }] };
};

/** Prints the shortest story that still breaks the rule. */
const reduce = async (task: Task, play: Play): Promise<void> => {
  const story = jsonOf(task);
  if (story === undefined) return;
  const rulesOf = async (steps?: readonly number[]) =>
    (await play({ ...task, steps })).violations.map((it) => it.rule);
  const [rule] = await rulesOf();
  if (rule === undefined) return;
  const steps = await shrink(story.steps.length, async (some) => (await rulesOf(some)).includes(rule));
  say(`\n${labelOf(task)} breaks ${rule} with these steps:`);
  printSteps({ ...task, steps });
  say(`  again: ${commandOf({ ...task, steps })}`);
};

/** Plays stories of one simulation. @returns whether the run passed. */
export const playMany = async (tasks: readonly Task[], pool: Pool, reduces: boolean): Promise<boolean> => {
  const [first] = tasks;
  if (first === undefined) return true;
  const from = first.story === undefined ? first.seed : undefined;
  const played: Played<unknown>[] = [];
  const failed: Task[] = [];
  const startedAt = Date.now();
  const printProgress = () =>
    say(
      `${first.mode}: ${played.length} stories, ${failed.length} failed, ${Math.round((Date.now() - startedAt) / 1000)} s`,
    );
  await distribute(pool, tasks, async (task, play) => {
    if (from !== undefined && failed.length >= MOST_FAILED) return;
    const { violations, lines, facts, digest } = await playRepeatably(task, play);
    played.push({ seed: task.seed, passed: violations.length === 0, facts });
    if (task.trace) [...lines, `${labelOf(task)}: digest ${digest}`].forEach(say);
    if (violations.length > 0) {
      failed.push(task);
      printViolations(task, violations);
      say(`  again: ${commandOf(task)}`);
    }
    if (played.length % PROGRESS_EVERY === 0 && played.length < tasks.length) printProgress();
  });
  // A story that crashed has no facts.
  const judged = played.filter(({ facts }) => facts !== undefined);
  const { lines = [], failures = [] } = simulationOf(first.mode).summarize?.(judged, from) ?? {};
  [...lines, ...failures].forEach(say);
  if (reduces) await distribute(pool, failed.slice(0, MOST_REDUCED), reduce);
  printProgress();
  return failed.length + failures.length === 0;
};
