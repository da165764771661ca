import type { LocalClock } from '../time/clock.js';

/** The execution ended, or the cloud stopped, while a state was waiting. */
export class InterruptedError extends Error {
  constructor() {
    super('the execution is over');
    this.name = 'Interrupted';
  }
}

interface Settle<T> {
  readonly resolve: (value: T) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * Waits on the clock until `begin` settles or the signal aborts. `begin` returns a cleanup function, which runs in
 * either case.
 * @throws {InterruptedError}
 */
export function waitUnlessAborted<T>(
  clock: LocalClock,
  signal: AbortSignal,
  begin: (settle: Settle<T>) => () => void,
): Promise<T> {
  if (signal.aborted) return Promise.reject(new InterruptedError());
  return clock.wait(
    new Promise<T>((resolve, reject) => {
      const end = (settled: () => void) => {
        signal.removeEventListener('abort', interrupt);
        tidyUp();
        settled();
      };
      const interrupt = () => end(() => reject(new InterruptedError()));
      signal.addEventListener('abort', interrupt);
      const tidyUp = begin({
        resolve: (value) => end(() => resolve(value)),
        reject: (error) => end(() => reject(error)),
      });
    }),
  );
}

/**
 * Sleeps on the clock.
 * @throws {InterruptedError} when the signal aborts.
 */
export const sleepUnlessAborted = (
  clock: LocalClock,
  signal: AbortSignal,
  milliseconds: number,
): Promise<void> =>
  waitUnlessAborted(
    clock,
    signal,
    ({ resolve }) => clock.at(clock.now() + milliseconds, () => resolve()).cancel,
  );
