/** Plays each task that its parent sends, and answers with a report. Its argument is the file that `compileMutants` has produced. */
import { readFileSync } from 'node:fs';
import { mutantLoader } from '../mutants/mutant-loader.js';
import { playTask } from './play-task.js';
import type { Task } from './task.js';

const load = mutantLoader(readFileSync(process.argv[2] ?? '', 'utf8'));

process.once('disconnect', () => process.exit());
process.on('message', (task: Task) => {
  void playTask(load(task.mutant).simulationOf(task.mode), task).then((report) => process.send?.(report));
});
