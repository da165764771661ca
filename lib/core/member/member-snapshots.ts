import type { Instant } from '../base/ids.js';

export const SET_REASONS = ['scheduled', 'replacement', 'manual'] as const;
export type SetReason = (typeof SET_REASONS)[number];

export interface TakenSet {
  /** When the set was requested: it holds every earlier write that had reached the disks. */
  readonly at: Instant;
  readonly reason: SetReason;
  readonly ids: readonly string[];
}

/** The state of a member's snapshots. Only the lease holder writes it. */
export interface MemberSnapshots {
  /** When its first set became due. */
  readonly since?: Instant;
  /** Its termination deletes a disk of its sets. */
  readonly losesData?: true;
  /** When the last set was requested. It is written before the call. */
  readonly triedAt?: Instant;
  readonly pending?: readonly TakenSet[];
  /** The newest completed set. */
  readonly good?: TakenSet;
  /** When the newest completed scheduled set was requested. */
  readonly scheduledAt?: Instant;
  /** When a set that its removal waits for was seen completed. */
  readonly readyAt?: Instant;
  /** Why the last set has failed. A completed set clears it. */
  readonly failure?: string;
  /** With `failure`: EC2 has throttled the call, or has not answered it. */
  readonly isTransient?: true;
  /** With `failure`: a policy has denied the last call. */
  readonly isDenied?: true;
  /** When an expiry that was denied, throttled or not answered is repeated. */
  readonly expiryAt?: Instant;
  /** The newest request of a user that was served, and why EC2 refused it. */
  readonly manual?: { readonly at: Instant; readonly failure?: string };
  /** When the set before its termination was tried. */
  readonly lastAt?: Instant;
}
