import type { Instant } from '../base/ids.js';

/** EC2's error for a sweep's read of the fleet. */
export interface SweepFailure {
  readonly at: Instant;
  /** `unanswered`: an outage or a timeout. `refused`: any other error, such as a denied permission. */
  readonly kind: 'unanswered' | 'throttled' | 'refused';
  readonly why: string;
  /** EC2 listed the instances, and failed only for their status checks. */
  readonly onlyStatusChecks?: true | undefined;
}
