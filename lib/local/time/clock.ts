import { AsyncLocalStorage } from 'node:async_hooks';
import type { Instant } from '../../core/base/ids.js';
import type { Clock } from '../../ports/clock.js';
import { timerQueue } from './timer-queue.js';

/** A callback on the clock that has not run yet. */
export interface ClockTimer {
  readonly at: Instant;
  /** Cancels the timer, unless its callback has started. */
  cancel(): void;
}

/**
 * The local cloud's clock. The same emulators run in real time for users, and in virtual time for tests.
 *
 * A *process* is work that takes no virtual time, such as a request, an invocation or a timer's callback. It may do
 * real I/O. Time stands still while any process runs, and a process inside `sleep` or `wait` is not running.
 *
 * A process may sleep and wait in several places at once. It is not running while any of them is pending, so real I/O beside
 * them needs a process of its own (`run`).
 */
export interface LocalClock extends Clock {
  /**
   * Runs `callback` as its own process at that time, or as soon as possible if the time has passed. Equal times run in
   * insertion order. Exceptions are reported by `advance`, or by the real clock's `onError`.
   */
  at(time: Instant, callback: () => void | Promise<void>): ClockTimer;
  /** Starts a process; `name` appears when it stalls. Settles as the process does. */
  run<T>(process: () => Promise<T>, name?: string): Promise<T>;
  /**
   * Awaits a promise that only another process or a timer can settle. The calling process does not count as running
   * meanwhile.
   */
  wait<T>(promise: Promise<T>): Promise<T>;
}

/** A clock that moves only on request. Each method rejects with any error that a timer threw meanwhile. */
export interface VirtualClock extends LocalClock {
  advance(milliseconds: number): Promise<void>;
  /** Runs all timers that are due by then, including those that they schedule. */
  advanceTo(time: Instant): Promise<void>;
  /**
   * Advances from timer to timer until the predicate holds, which is first checked at the current time.
   * @throws when it does not hold after `limitMs`.
   */
  runUntil(predicate: () => boolean | Promise<boolean>, options: { readonly limitMs: number }): Promise<void>;
}

/** The machine's clock. Timers do not keep the program alive; sleeps do. */
export interface RealClock extends LocalClock {
  /** Cancels every timer; sleeps that are under way never end. */
  stop(): void;
}

interface Process {
  /** The set of running processes of the clock that this process belongs to. */
  readonly running: ReadonlySet<Process>;
  readonly name: string;
  /** The number of its pending `sleep` and `wait` calls. */
  pauses: number;
  ended: boolean;
}

/** All clocks share one storage, because Node visits every storage for every promise. */
const current = new AsyncLocalStorage<Process>();

/**
 * A discrete-event clock: time moves only when no process runs, from one timer to the next. Running processes are
 * counted, so real I/O (HTTP to a local database) may take as long as it likes.
 * @param stallMs real time after which `advance` gives up on a process that neither sleeps nor ends.
 */
export function virtualClock(start: Instant, options: { readonly stallMs?: number } = {}): VirtualClock {
  const stallMs = options.stallMs ?? 20_000;
  const running = new Set<Process>();
  const timers = timerQueue();
  let errors: unknown[] = [];
  let now = start;
  let moving = false;
  let onQuiet: (() => void) | undefined;

  const ownProcess = (): Process | undefined => {
    const process = current.getStore();
    return process?.running === running ? process : undefined;
  };

  const stop = (process: Process) => {
    running.delete(process);
    if (running.size === 0) onQuiet?.();
  };

  const schedule = (time: Instant, callback: () => void | Promise<void>): ClockTimer => {
    const at = Math.max(time, now);
    return { at, cancel: timers.add(at, callback) };
  };

  const run = async <T>(work: () => Promise<T>, name = 'process'): Promise<T> => {
    const process: Process = { running, name, pauses: 0, ended: false };
    running.add(process);
    try {
      return await current.run(process, work);
    } finally {
      process.ended = true;
      stop(process);
    }
  };

  /** Marks the calling process as paused, until the returned function is called. */
  const pause = (): (() => void) => {
    const process = ownProcess();
    if (!process || process.ended) return () => {};
    process.pauses += 1;
    stop(process);
    return () => {
      process.pauses -= 1;
      if (process.pauses === 0 && !process.ended) running.add(process);
    };
  };

  const quiet = async (): Promise<void> => {
    for (;;) {
      // One turn of the event loop lets code that awaited a finished process resume, and perhaps start another.
      await new Promise((resolve) => setImmediate(resolve));
      if (running.size === 0) return;
      await allPaused();
    }
  };

  const allPaused = (): Promise<void> =>
    new Promise((resolve, reject) => {
      const giveUp = setTimeout(() => {
        onQuiet = undefined;
        const names = [...running].map((process) => `"${process.name}"`).join(', ');
        reject(
          new Error(`time cannot move: ${names} neither slept nor ended for ${stallMs} ms of real time`),
        );
      }, stallMs);
      onQuiet = () => {
        onQuiet = undefined;
        clearTimeout(giveUp);
        resolve();
      };
    });

  /**
   * Once no process is running, starts the next timer that is due by `limit`.
   * @returns whether there was one.
   */
  const step = async (limit: Instant): Promise<boolean> => {
    await quiet();
    const next = timers.takeDue(limit);
    if (!next) return false;
    now = next.at;
    run(async () => next.callback(), 'timer').catch((error: unknown) => errors.push(error));
    return true;
  };

  const rethrow = () => {
    const thrown = errors;
    errors = [];
    if (thrown.length === 1) throw thrown[0];
    if (thrown.length > 1) throw new AggregateError(thrown, `${thrown.length} timers failed`);
  };

  const exclusively = async (move: () => Promise<void>): Promise<void> => {
    const process = ownProcess();
    if (process) throw new Error(`process "${process.name}" cannot move time: it would wait for itself`);
    if (moving) throw new Error('time is being moved already: await the other advance first');
    moving = true;
    try {
      await move();
    } finally {
      moving = false;
    }
    rethrow();
  };

  const advanceTo = (time: Instant): Promise<void> =>
    exclusively(async () => {
      while (await step(time));
      now = Math.max(now, time);
    });

  return {
    now: () => now,
    at: schedule,
    run,
    sleep: (milliseconds) =>
      new Promise((resolve) => {
        const resume = pause();
        schedule(now + milliseconds, () => {
          resume();
          resolve();
        });
      }),
    wait: async (promise) => {
      const resume = pause();
      try {
        return await promise;
      } finally {
        resume();
      }
    },
    advance: (milliseconds) => advanceTo(now + milliseconds),
    advanceTo,
    runUntil: (predicate, { limitMs }) =>
      exclusively(async () => {
        const limit = now + limitMs;
        await quiet();
        while (!(await predicate())) {
          if (errors.length > 0) return;
          if (await step(limit)) {
            await quiet();
            continue;
          }
          now = limit;
          if (await predicate()) return;
          throw new Error(`not so within ${limitMs} ms of virtual time`);
        }
      }),
  };
}
