import type { Instant } from './ids.js';

/** A shared rate limit: a queue whose callers proceed `everyMs` apart. */
export interface RateLimit {
  readonly name: string;
  readonly everyMs: number;
  /** The burst: how many may proceed together after an idle period. */
  readonly together: number;
  /** The longest wait. A caller that would wait longer does not join the queue. */
  readonly patienceMs: number;
}

/** The range of slots available now. Slot n may proceed at `n * everyMs` after the Unix epoch. */
export const availableRateSlots = (
  { everyMs, together, patienceMs }: RateLimit,
  now: Instant,
): { readonly first: number; readonly last: number } => ({
  first: Math.floor(now / everyMs) - together + 1,
  last: Math.floor((now + patienceMs) / everyMs),
});
