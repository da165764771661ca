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
  /** Since when its checks have been unanswered instead, such as by a target that is `initial`. */
  readonly endedAt?: Instant;
}

/** Applies a health report, and returns the same object if nothing has changed. */
export const nextInitializingState = (
  before: InitializingState | undefined,
  report: { readonly initializing?: true; readonly unanswered?: true },
  now: Instant,
): InitializingState | undefined => {
  const isOpen = before !== undefined && before.endedAt === undefined;
  if (report.unanswered) return isOpen ? { endedAt: now } : before;
  return report.initializing && (isOpen ? before : {});
};

/** Until when EC2's delay excuses a member that is not healthy yet. */
export const statusCheckGraceEndsAt = (
  { endedAt = Number.POSITIVE_INFINITY }: InitializingState,
  launchedAt: Instant,
): Instant => Math.min(launchedAt + STATUS_CHECKS_GRACE_SECONDS * 1000, endedAt + FIRST_CHECK_MS);
