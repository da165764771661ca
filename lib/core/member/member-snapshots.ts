import type { Instant } from '../base/ids.js';

export const SNAPSHOT_SET_REASONS = ['scheduled', 'replacement', 'manual'] as const;
export type SnapshotSetReason = (typeof SNAPSHOT_SET_REASONS)[number];

export interface TakenSnapshotSet {
  /** When the set was requested: it holds every earlier write that had reached the disks. */
  readonly at: Instant;
  readonly reason: SnapshotSetReason;
  readonly ids: readonly string[];
}

/**
 * Why a snapshot was not taken or deleted. `later`: EC2 has throttled the call or has not answered it, so it may have taken effect.
 * `busy`: one of the volumes had a snapshot within the last 15 seconds. `denied`: a policy forbids the call.
 */
export interface SnapshotFailure {
  readonly kind: 'later' | 'busy' | 'denied' | 'refused';
  readonly reason: string;
}

/** Whether a repeated call may succeed within seconds. */
export const isTransientSnapshotFailure = ({ kind }: SnapshotFailure): boolean =>
  kind === 'later' || kind === 'busy';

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
  /** The last set's failure. A completed set clears it, and so does an accepted call after one that was denied or could pass. */
  readonly failed?: SnapshotFailure & { readonly since: Instant };
  /** When to delete the pet's expired snapshots. It stays set until a whole listing has been acted on. */
  readonly expiryAt?: Instant;
  /** The time of the newest manual snapshot request that was handled, with its snapshots or EC2's error. */
  readonly manual?: { readonly at: Instant; readonly ids?: readonly string[]; readonly failure?: string };
  /** When the snapshot set before the member's termination was attempted. */
  readonly lastAt?: Instant;
  /** One snapshot of that set, which restores the data from before a release. */
  readonly lastId?: string;
}

/** The fields in which 0.13.0 stores a failure. */
interface ReleasedFailure {
  readonly failure?: string;
  readonly isTransient?: true;
  readonly deniedSince?: Instant;
}

/** Gives a stored state today's shape. */
export const migrateMemberSnapshots = (stored: MemberSnapshots & ReleasedFailure): MemberSnapshots => {
  const { failure: reason, isTransient, deniedSince, ...rest } = stored;
  if (reason === undefined) return rest;
  const kind = isTransient ? 'later' : deniedSince === undefined ? 'refused' : 'denied';
  return { ...rest, failed: { kind, reason, since: deniedSince ?? rest.triedAt ?? 0 } };
};
