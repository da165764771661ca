import type { Instant } from '../../core/base/ids.js';
import type { RealClock } from './clock.js';

/** Real time at an adjustable speed. It can pause and run fast, but never goes backwards. */
export interface AdjustableSpeedClock extends RealClock {
  /** The seconds on this clock for each real second, or 0 while it is paused. */
  readonly speed: number;
  /** Pending timers and sleeps follow the new speed at once. */
  setSpeed(speed: number): void;
  /** Moves the clock ahead at once. */
  skip(milliseconds: number): void;
}

export interface AdjustableClockOptions {
  readonly onError: (error: unknown) => void;
  /**
   * The start time.
   * @default the system's time
   */
  readonly startAt?: Instant;
}

/** The longest delay that setTimeout takes; longer ones are reached in steps. */
const MAX_SET_TIMEOUT_MS = 2_147_483_647;

interface Waiting {
  arm(): void;
  disarm(): void;
}

export function adjustableSpeedClock({
  onError,
  startAt = Date.now(),
}: AdjustableClockOptions): AdjustableSpeedClock {
  const waiting = new Set<Waiting>();
  let speed = 1;
  let since = { real: Date.now(), at: startAt };
  let latest = startAt;

  /** The result is clamped, because the system clock may be set back. */
  const now = (): Instant => {
    latest = Math.max(latest, Math.floor(since.at + (Date.now() - since.real) * speed));
    return latest;
  };

  const later = (time: Instant, callback: () => void, keepsAlive: boolean): (() => void) => {
    let handle: NodeJS.Timeout | undefined;
    const delay = (): number | undefined => {
      const left = Math.max(0, time - now());
      if (left === 0) return 0;
      return speed === 0 ? undefined : Math.min(Math.ceil(left / speed), MAX_SET_TIMEOUT_MS);
    };
    const own: Waiting = {
      arm: () => {
        const milliseconds = delay();
        if (milliseconds === undefined) return;
        handle = setTimeout(() => {
          if (time > now()) return own.arm();
          waiting.delete(own);
          callback();
        }, milliseconds);
        if (!keepsAlive) handle.unref();
      },
      disarm: () => clearTimeout(handle),
    };
    waiting.add(own);
    own.arm();
    return () => {
      own.disarm();
      waiting.delete(own);
    };
  };

  const goOn = (at: Instant, wanted: number): void => {
    since = { real: Date.now(), at };
    speed = wanted;
    for (const one of waiting) {
      one.disarm();
      one.arm();
    }
  };

  return {
    now,
    get speed() {
      return speed;
    },
    setSpeed: (wanted) => goOn(now(), wanted),
    skip: (milliseconds) => goOn(now() + milliseconds, speed),
    sleep: (milliseconds) =>
      new Promise((resolve) => {
        later(now() + milliseconds, resolve, true);
      }),
    at: (time, callback) => ({
      at: time,
      cancel: later(time, () => void (async () => callback())().catch(onError), false),
    }),
    run: (process) => process(),
    wait: (promise) => promise,
    stop: () => {
      for (const one of waiting) one.disarm();
      waiting.clear();
    },
  };
}

export const realClock = (onError: (error: unknown) => void): RealClock => adjustableSpeedClock({ onError });
