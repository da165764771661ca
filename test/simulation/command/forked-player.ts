import { type ChildProcess, fork } from 'node:child_process';
import { STORY_FLAGS } from '../../support/worker-flags.js';
import { crashed, type Play, type Report } from './task.js';

/** Plays one story at a time in a child process. A story that crashes or exceeds `mostMinutes` has failed, and the next gets a new process. */
export const forkedPlayer = (
  program: string,
  args: readonly string[] = [],
  mostMinutes?: number,
): { readonly play: Play; readonly stop: () => void } => {
  let worker: ChildProcess | undefined;
  let isBusy = false;
  const stop = (): void => {
    worker?.removeAllListeners('exit');
    // An idle worker exits by itself, and removes its temporary files.
    if (isBusy) worker?.removeAllListeners('message').kill('SIGKILL');
    else if (worker?.connected) worker.disconnect();
    worker = undefined;
  };
  const play: Play = (task) =>
    new Promise((resolve, reject) => {
      worker ??= fork(program, args, {
        execArgv: [...STORY_FLAGS],
        stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      });
      isBusy = true;
      const giveUp = () => {
        stop();
        resolve(crashed(`it did not end within ${mostMinutes} minutes`));
      };
      const timer = mostMinutes === undefined ? undefined : setTimeout(giveUp, mostMinutes * 60_000).unref();
      worker.removeAllListeners('exit');
      worker.once('message', (report: Report) => {
        clearTimeout(timer);
        isBusy = false;
        resolve(report);
      });
      worker.once('exit', (code, signal) => {
        clearTimeout(timer);
        stop();
        // An interruption says nothing about the story.
        if (signal === 'SIGINT' || signal === 'SIGTERM') reject(new Error(`stopped by ${signal}`));
        else resolve(crashed(`its process ended with ${code ?? signal}`));
      });
      worker.send(task);
    });
  return { play, stop };
};
