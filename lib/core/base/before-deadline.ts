import { UnansweredError } from './errors.js';
import type { Instant } from './ids.js';

export interface TimerScheduler {
  /** Runs `callback` at that time, or as soon as possible if the time has passed. */
  at(time: Instant, callback: () => void): { cancel(): void };
}

/**
 * Settles as `work` does. The work is not cancelled at the deadline, and its later result is dropped.
 * @throws {UnansweredError} at the deadline.
 */
export const raceAgainstDeadline = <T>(
  timers: TimerScheduler,
  deadline: Instant,
  work: Promise<T>,
  what: string,
): Promise<T> =>
  new Promise((resolve, reject) => {
    const timer = timers.at(deadline, () => reject(new UnansweredError(`${what}: no answer in time`)));
    void work.then(resolve, reject).finally(() => timer.cancel());
  });
