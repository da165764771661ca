/**
 * The one word that every view shows for a member's state. It is normally the planner's category for the member. The exceptions are
 * `waiting` (for the `BeforeService` hook), `unknown` (no health verdict after `HealthTimeout`) and `terminating` (EC2 is shutting
 * it down).
 */
export type MemberStatus =
  | 'healthy'
  | 'booting'
  | 'waiting'
  | 'unhealthy'
  | 'unknown'
  | 'absent'
  | 'leaving'
  | 'standby'
  | 'stopped'
  | 'warm'
  | 'terminating';

/** A group's members by status, without the warm pool. */
export interface MemberCounts extends Record<Exclude<MemberStatus, 'warm' | 'terminating'>, number> {
  /** The number of members, including those that are leaving, but without those in standby and those that a user stopped. */
  readonly instances: number;
  /** The number of members that count towards the declared size or logical IDs, and have the declared config. */
  readonly upToDate: number;
  /** The number of instances whose launch is requested, but which EC2 does not list yet. They are in no other count. */
  readonly launching: number;
}

export const ZERO_MEMBER_COUNTS: MemberCounts = {
  instances: 0,
  healthy: 0,
  upToDate: 0,
  launching: 0,
  booting: 0,
  waiting: 0,
  unhealthy: 0,
  unknown: 0,
  absent: 0,
  leaving: 0,
  standby: 0,
  stopped: 0,
};

/** The counts that a status stores beside its three totals. Zeros are left out, since the sweep reads every status each minute. */
export type StoredNonZeroMemberCounts = Partial<Omit<MemberCounts, 'instances' | 'healthy' | 'upToDate'>>;

export const nonZeroMemberCountsToStore = ({
  instances: _,
  healthy: __,
  upToDate: ___,
  ...others
}: MemberCounts): StoredNonZeroMemberCounts =>
  Object.fromEntries(Object.entries(others).filter(([, count]) => count > 0));
