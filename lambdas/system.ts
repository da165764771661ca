import { randomBytes, randomUUID } from 'node:crypto';
import type { TimerClock } from '../lib/ports/clock.js';
import type { RandomSource } from '../lib/ports/random.js';

export const systemClock: TimerClock = {
  now: () => Date.now(),
  sleep: (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds)),
  at: (time, callback) => {
    const timer = setTimeout(callback, Math.max(0, time - Date.now()));
    return { cancel: () => clearTimeout(timer) };
  },
};

export const systemRandom: RandomSource = {
  id: () => randomUUID(),
  fraction: () => randomBytes(4).readUInt32BE() / 2 ** 32,
};
