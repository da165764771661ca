import type { Instant } from '../base/ids.js';

/**
 * The least time for a new member that waits only for EC2's status checks. The EC2 User Guide ("Status checks") gives no limit for
 * `initializing`, and users report three to five minutes (ansible-collections/amazon.aws, pull request 481).
 */
export const STATUS_CHECKS_GRACE_SECONDS = 600;

/** A member is registered once its status checks pass, so its target groups still need time for their first check. */
const FIRST_CHECK_MS = 120_000;

/** The member's last verdict was that it waits only for status checks that are `initializing`. */
export interface InitializingState {
  /**
   * When the wait for EC2's status checks ended and health checks began to go unanswered instead, such as for a target in the state
   * `initial`.
   */
  readonly endedAt?: Instant;
}

/**
 * Returns whether a member still waits for EC2's `initializing` status checks, updated from a health report. It returns the same
 * object if nothing has changed.
 */
export const nextInitializingState = (
  before: InitializingState | undefined,
  report: { readonly initializing?: true; readonly unanswered?: true },
  now: Instant,
): InitializingState | undefined => {
  const isOpen = before !== undefined && before.endedAt === undefined;
  if (report.unanswered) return isOpen ? { endedAt: now } : before;
  return report.initializing && (isOpen ? before : {});
};

/** Returns the time until which a new member may stay not healthy because EC2's status checks are slow to initialize. */
export const statusCheckGraceEndsAt = (
  { endedAt = Number.POSITIVE_INFINITY }: InitializingState,
  launchedAt: Instant,
): Instant => Math.min(launchedAt + STATUS_CHECKS_GRACE_SECONDS * 1000, endedAt + FIRST_CHECK_MS);
