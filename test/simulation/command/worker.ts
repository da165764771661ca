/** Plays each task that its parent sends, and answers with a report. Its argument is the file that `compileMutants` has produced. */
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { mutantLoader } from '../mutants/mutant-loader.js';
import { crashed, labelOf, type Report, type Task } from './task.js';

const load = mutantLoader(readFileSync(process.argv[2] ?? '', 'utf8'));

const play = async (task: Task): Promise<Report> => {
  const { mode, story, seed = 0, mutant, trace } = task;
  const { random, named } = load(mutant).simulationOf(mode);
  const outcome = await (story === undefined ? random?.(seed, task) : named?.play(story, task));
  if (outcome === undefined) throw new Error(`${mode} has no story "${labelOf(task)}"`);
  const { lines } = outcome;
  return { ...outcome, lines: trace ? lines : [], digest: hash('sha256', lines.join('')).slice(0, 16) };
};

process.once('disconnect', () => process.exit());
process.on('message', (task: Task) => {
  void play(task)
    .catch((error: unknown) =>
      crashed(error instanceof Error ? (error.stack ?? error.message) : String(error)),
    )
    .then((report) => process.send?.(report));
});
