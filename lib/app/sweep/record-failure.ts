import { ThrottledError, UnansweredError } from '../../core/base/errors.js';
import type { Instant } from '../../core/base/ids.js';
import type { SweepFailure } from '../../core/group/sweep-failure.js';
import { truncateText } from '../../core/text/issue-path.js';
import type { Runtime } from '../runtime.js';

const LONGEST_ERROR = 300;

/** Stores EC2's error for `status`. If no sweep has ever read EC2, the outage counts from now. */
export const recordSweepFailure = async (
  { store }: Runtime,
  error: unknown,
  now: Instant,
  onlyStatusChecks: true | undefined,
): Promise<void> =>
  store.putSeenAt((await store.seenAt()) ?? now, { at: now, ...classOf(error), onlyStatusChecks });

const classOf = (error: unknown): Omit<SweepFailure, 'at'> => {
  if (error instanceof ThrottledError)
    return { kind: 'throttled', why: truncateText(error.message, LONGEST_ERROR) };
  if (error instanceof UnansweredError)
    return { kind: 'unanswered', why: truncateText(error.message, LONGEST_ERROR) };
  return { kind: 'refused', why: truncateText(String(error), LONGEST_ERROR) };
};
