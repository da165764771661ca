import type { GroupId, InstanceId, VolumeId } from '../core/base/ids.js';
import type { SnapshotDescription } from '../core/volumes/snapshots.js';
import type { VolumeCallOutcome, VolumeError } from './volumes.js';

/** The input for one set of snapshots. */
export interface NewSnapshotSet {
  readonly group: GroupId;
  readonly slot: string;
  readonly instance: InstanceId;
  readonly name: string;
  /** The instance has the persistent volumes that its group declares in `Volumes`, so the snapshots omit its root disk. */
  readonly hasVolumes: boolean;
  /** Attached volumes to leave out. */
  readonly others: readonly VolumeId[];
  /** Holdfast launched the instance less than an hour ago. */
  readonly isYoung: boolean;
}

/** A control plane's EBS snapshots. Reads are eventually consistent, and throw `ThrottledError` and `UnansweredError`. */
export interface SnapshotProvider {
  /**
   * Starts crash-consistent snapshots of an instance's disks. The EC2 call has no client token, so the snapshots may exist even
   * after a retryable failure (`later`).
   */
  take(
    set: NewSnapshotSet,
  ): Promise<{ readonly kind: 'taken'; readonly ids: readonly string[] } | VolumeError>;
  /** Returns the snapshots that have the group's tags, including ones that Holdfast did not take. */
  ofGroup(group: GroupId): Promise<readonly SnapshotDescription[]>;
  /** Returns the snapshots that are tagged as Holdfast's sets: all sets of these pets, or one set by name. */
  ofSets(
    group: GroupId,
    which: { readonly slots: readonly string[] } | { readonly name: string },
  ): Promise<readonly SnapshotDescription[]>;
  /**
   * Returns the ID of the group that a snapshot's tags name. Returns `undefined` if the snapshot does not exist, or belongs to no
   * group of this control plane.
   */
  groupOf(id: string): Promise<string | undefined>;
  /** Deletes a snapshot. One that is gone already counts as deleted. */
  remove(id: string): Promise<VolumeCallOutcome>;
}
