import { hash } from 'node:crypto';
import type { Simulation } from '../simulation.js';
import { crashed, labelOf, type Report, type Task } from './task.js';

/** Plays a task in this process. A story that throws has failed. */
export const playTask = async ({ random, named }: Simulation, task: Task): Promise<Report> => {
  const { mode, story, seed = 0, trace } = task;
  try {
    const outcome = await (story === undefined ? random?.(seed, task) : named?.play(story, task));
    if (outcome === undefined) return crashed(`${mode} has no story "${labelOf(task)}"`);
    const { lines } = outcome;
    return { ...outcome, lines: trace ? lines : [], digest: hash('sha256', lines.join('')).slice(0, 16) };
  } catch (error) {
    return crashed(error instanceof Error ? (error.stack ?? error.message) : String(error));
  }
};
