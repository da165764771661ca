import { fork } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { STORY_FLAGS } from '../../support/worker-flags.js';
import type { Series } from '../generators/series.js';
import type { Counts } from '../witnesses/checks.js';
import type { Violation } from '../witnesses/violation.js';
import { withBundled } from './bundled.js';

/** The result of one seed's story. */
export interface Report {
  readonly seed: number;
  readonly digest: string;
  readonly violations: readonly Violation[];
  readonly counts: Counts;
  /** In a mixed story, the pairs of features that acted together. */
  readonly pairs: readonly string[];
}

/** The seeds of one worker: `from`, `from + step`, … below `to`. */
export interface Shift {
  readonly from: number;
  readonly to: number;
  readonly step: number;
  readonly series: Series;
}

type OnReport = (report: Report) => 'go on' | 'stop';

/** Plays the stories of many seeds, a process for each core. Ends early when `onReport` says so. */
export const playAll = (seeds: Omit<Shift, 'step'>, onReport: OnReport): Promise<void> =>
  withBundled('./runner/worker.ts', (program) => playBy(program, seeds, onReport));

const playBy = async (
  program: string,
  { from, to, series }: Omit<Shift, 'step'>,
  onReport: OnReport,
): Promise<void> => {
  const count = Math.min(availableParallelism(), Math.max(1, to - from));
  const workers = Array.from({ length: count }, () =>
    fork(program, { execArgv: [...STORY_FLAGS], stdio: ['ignore', 'ignore', 'inherit', 'ipc'] }),
  );
  try {
    await Promise.all(
      workers.map(
        (worker, index) =>
          new Promise<void>((resolve, reject) => {
            worker.on('message', (report: Report) => {
              if (onReport(report) === 'go on') return;
              for (const other of workers) other.kill('SIGKILL');
            });
            worker.once('exit', (code, signal) =>
              code === 0 || signal === 'SIGKILL'
                ? resolve()
                : reject(new Error(`a worker ended with ${code ?? signal}`)),
            );
            worker.send({ from: from + index, to, step: count, series } satisfies Shift);
          }),
      ),
    );
  } finally {
    for (const worker of workers) worker.kill('SIGKILL');
  }
};
