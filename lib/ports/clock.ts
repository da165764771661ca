import type { TimerScheduler } from '../core/base/before-deadline.js';
import type { Instant } from '../core/base/ids.js';

/** The source of time, which tests replace with a virtual clock. */
export interface Clock {
  now(): Instant;
  /** Resolves `milliseconds` later, on this clock. */
  sleep(milliseconds: number): Promise<void>;
}

/** The clock of a function, which also sets deadlines. */
export interface TimerClock extends Clock, TimerScheduler {}
