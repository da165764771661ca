import type { Instant } from '../base/ids.js';

export const SNAPSHOT_SET_REASONS = ['scheduled', 'replacement', 'manual'] as const;
export type SnapshotSetReason = (typeof SNAPSHOT_SET_REASONS)[number];

export interface TakenSnapshotSet {
  /** When the set was requested: it holds every earlier write that had reached the disks. */
  readonly at: Instant;
  readonly reason: SnapshotSetReason;
  readonly ids: readonly string[];
}

/** The state of a member's snapshots. Only the lease holder writes it. */
export interface MemberSnapshots {
  /** When the member's first set of EBS snapshots became due. */
  readonly since?: Instant;
  /** The member's termination deletes a disk that its snapshot sets include. */
  readonly losesData?: true;
  /** When the last set was requested. It is written before the call. */
  readonly triedAt?: Instant;
  readonly pending?: readonly TakenSnapshotSet[];
  /** The newest completed set. */
  readonly good?: TakenSnapshotSet;
  /** When the newest completed scheduled set was requested. */
  readonly scheduledAt?: Instant;
  /** When the snapshots that must precede the member's removal were seen to be complete. */
  readonly readyAt?: Instant;
  /** Why the last set has failed. A completed set clears it, and with `isTransient` or `deniedSince` an accepted call does. */
  readonly failure?: string;
  /** With `failure`: EC2 has throttled the call, or has not answered it. */
  readonly isTransient?: true;
  /** With `failure`: a policy has denied each call since this time. */
  readonly deniedSince?: Instant;
  /** When to retry the deletion of expired snapshots, after the call was denied, throttled or not answered. */
  readonly expiryAt?: Instant;
  /** The time of the newest manual snapshot request that was handled, and EC2's error if it failed. */
  readonly manual?: { readonly at: Instant; readonly failure?: string };
  /** When the snapshot set before the member's termination was attempted. */
  readonly lastAt?: Instant;
}
