/** `npm run simulate`. */
import { chooseMutants, chooseTask, chooseTasks, range } from './command/choose.js';
import { type Options, parseOptions } from './command/options.js';
import { playMutants } from './command/play-mutants.js';
import { jsonOf, playMany, playOne } from './command/play-stories.js';
import { playTask } from './command/play-task.js';
import { withPool } from './command/pool.js';
import type { Task } from './command/task.js';
import { say } from './command/terminal.js';
import { whyStale } from './mutants/mutated.js';
import { ALL_MUTANTS, simulationOf } from './simulations.js';

const SEARCHED_SEEDS = 500;

/** Without a mutant the story runs in this process, so that a debugger and stack traces show the sources. */
const runOne = async (task: Task): Promise<readonly boolean[]> => {
  if (task.mutant === undefined) return [await playOne(task, (it) => playTask(simulationOf(it.mode), it))];
  const mutants = ALL_MUTANTS.filter(({ name }) => name === task.mutant);
  return withPool({ workers: 1, mutants }, (pool) => Promise.all(pool.map((play) => playOne(task, play))));
};

const runMany = async (options: Options): Promise<readonly boolean[]> => {
  const { workers, onlyMutants, shrink, search } = options;
  const mutants = chooseMutants(options);
  if (mutants.length === 0 && (search || onlyMutants))
    throw new Error('no mutant is chosen: give --only-mutants, and a simulation that has some');
  const modes = options.modes.length > 0 ? options.modes : ['plain'];
  const runs = onlyMutants ? [] : await Promise.all(modes.map((mode) => chooseTasks(mode, options)));
  const { from = 1, seeds = SEARCHED_SEEDS } = onlyMutants ? options : {};
  return withPool({ workers, mutants: mutants.filter((it) => whyStale(it) === undefined) }, async (pool) => {
    const passed: boolean[] = [];
    for (const tasks of runs) passed.push(await playMany(tasks, pool, shrink));
    if (mutants.length > 0)
      passed.push(await playMutants(mutants, pool, search ? range(from, seeds) : undefined));
    return passed;
  });
};

try {
  const options = parseOptions(process.argv.slice(2));
  const task = await chooseTask(options);
  if (task && options.json) say(JSON.stringify(jsonOf(task), undefined, 2));
  else process.exitCode = (await (task ? runOne(task) : runMany(options))).includes(false) ? 1 : 0;
} catch (error) {
  process.stderr.write(`error: ${error instanceof Error ? error.message : error}\n`);
  process.exitCode = 1;
}
