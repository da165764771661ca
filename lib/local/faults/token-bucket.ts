import type { Clock } from '../../ports/clock.js';

/** A token bucket, with which AWS limits request rates. */
export interface TokenBucketSize {
  readonly holds: number;
  readonly refillsPerSecond: number;
}

/** @returns a function that takes tokens, one by default, and answers whether there were enough. */
export const tokenBucket = (clock: Pick<Clock, 'now'>, { holds, refillsPerSecond }: TokenBucketSize) => {
  let tokens = holds;
  let filledAt = clock.now();
  return (count = 1): boolean => {
    const now = clock.now();
    tokens = Math.min(holds, tokens + ((now - filledAt) / 1000) * refillsPerSecond);
    filledAt = now;
    if (tokens < count) return false;
    tokens -= count;
    return true;
  };
};
