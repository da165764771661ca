import type { GroupId, InstanceId, VolumeId } from '../core/base/ids.js';
import type { SnapshotFailure } from '../core/member/member-snapshots.js';
import type { SnapshotDescription } from '../core/volumes/snapshots.js';
import type { VolumeDescription } from '../core/volumes/volume.js';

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

/** The input for the snapshot of one detached volume, as part of a set. */
export interface NewVolumeSnapshot extends Pick<NewSnapshotSet, 'group' | 'slot' | 'name'> {
  readonly volume: Pick<VolumeDescription, 'id' | 'tags'>;
}

export type TakeSnapshotsOutcome =
  | { readonly kind: 'taken'; readonly ids: readonly string[] }
  | SnapshotFailure;

export interface SnapshotListingOptions {
  /** Only the set with this name is wanted. A listing of all sets may have begun an hour ago, and lack the snapshots of that time. */
  readonly name?: string | undefined;
  /** Only callers with the same occasion continue each other's listing. */
  readonly occasion?: string;
  /** The longest time to spend on the listing in this invocation. */
  readonly forMs?: number;
}

/**
 * A control plane's EBS snapshots. Reads are eventually consistent, and throw `ThrottledError` and `UnansweredError`. A listing can
 * take as long as the whole account has snapshots, and throws `ListingCutError` rather than return a part.
 */
export interface SnapshotProvider {
  /**
   * Starts crash-consistent snapshots of an instance's disks. The EC2 call has no client token, so the snapshots may exist even
   * after a retryable failure (`later`).
   */
  take(set: NewSnapshotSet): Promise<TakeSnapshotsOutcome>;
  /** Starts the snapshot of one volume, with the same tags and the same doubt as `take`. */
  takeOfVolume(snapshot: NewVolumeSnapshot): Promise<TakeSnapshotsOutcome>;
  /** Reads snapshots without a listing. It omits those that do not exist, or that belong to no or another group. */
  byIds(group: GroupId, ids: readonly string[]): Promise<readonly SnapshotDescription[]>;
  /**
   * Lists the snapshots that have the tags of one group or of any, by group. That includes ones that Holdfast did not take.
   * @param recent the IDs of snapshots that a slow listing may have missed, because they are newer than its first page.
   */
  ofGroups(
    group?: GroupId,
    recent?: readonly string[],
  ): Promise<ReadonlyMap<string, readonly SnapshotDescription[]>>;
  /** Lists one group's snapshots, as `ofGroups` does. */
  ofGroup(group: GroupId): Promise<readonly SnapshotDescription[]>;
  /** Lists the snapshots that are tagged as Holdfast's sets of this group. */
  ofSets(group: GroupId, options?: SnapshotListingOptions): Promise<readonly SnapshotDescription[]>;
  /**
   * Returns the ID of the group that a snapshot's tags name. Returns `undefined` if the snapshot does not exist, or belongs to no
   * group of this control plane.
   */
  groupOf(id: string): Promise<string | undefined>;
  /** Deletes a snapshot. One that is gone already counts as deleted. */
  remove(id: string): Promise<{ readonly kind: 'deleted' } | SnapshotFailure>;
}
