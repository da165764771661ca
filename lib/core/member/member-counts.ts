/**
 * The one word that every view shows for a member. It is the member's bucket, except that a new member which waits for its
 * `BeforeService` hook is `waiting`, one without a verdict after `HealthTimeout` is `unknown`, and one that EC2 is shutting down is `terminating`.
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
  /** Members that hold a place or are leaving it: all but those in standby and those that a user stopped. */
  readonly instances: number;
  /** Members that hold a declared place and have the declared config. */
  readonly upToDate: number;
  /** Instances that are ordered and do not exist yet. They are in no other count. */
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
