import type { TimerScheduler } from '../core/base/before-deadline.js';
import type { Instant } from '../core/base/ids.js';

/** The source of time, which tests replace with a virtual clock. */
export interface Clock {
  now(): Instant;
  /** Resolves `milliseconds` later, on this clock. */
  sleep(milliseconds: number): Promise<void>;
}

/** A clock that can also schedule timers, with which a Lambda function enforces deadlines. */
export interface TimerClock extends Clock, TimerScheduler {}
