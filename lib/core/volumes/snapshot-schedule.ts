/**
 * Decides when a member's volumes are snapshotted. The schedule is stored in the member's record, so a stale list of snapshots
 * cannot make one due or late.
 */

import type { Instant, LogicalId, VolumeId } from '../base/ids.js';
import {
  type InstanceDescription,
  type InstanceRecord,
  isLiveMember,
  MAX_READ_LAG_MS,
  wasEverHealthy,
} from '../member/instance.js';
import {
  isTransientSnapshotFailure,
  type MemberSnapshots,
  type SnapshotSetReason,
  type TakenSnapshotSet,
} from '../member/member-snapshots.js';
import { type SnapshotDescription, type SnapshotPolicy, snapshotSetState } from './snapshots.js';

/** A user's request for a manual snapshot of one pet's volumes or, without `slot`, of every pet's. */
export interface SnapshotSetRequest {
  readonly set: string;
  /** The time of the request. It is unique in its group. */
  readonly at: Instant;
  readonly slot?: LogicalId;
}

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
/** The delay before a refused set is requested again. */
const SNAPSHOT_RETRY_MS = 5 * MINUTE_MS;
/**
 * The least time between two snapshot sets. AWS asks for 15 seconds between two snapshots of a volume (github.com/aws/aws-sdk-go,
 * pull request 1284).
 */
export const SET_GAP_MS = 16_000;
/** A member may be removed for this long after the snapshots taken for its removal have completed. */
export const SNAPSHOT_FRESH_MS = 15 * MINUTE_MS;
/** A snapshot request expires if no pass has handled it within this time. */
export const SNAPSHOT_REQUEST_TTL_MS = HOUR_MS;

/** Whether the member is a live pet that can be snapshotted. The control plane may snapshot only instances with its tags. */
export const canSnapshot = (member: InstanceRecord): boolean =>
  isLiveMember(member) && member.logicalId !== undefined && !member.untagged;

/**
 * Returns the time from which a member may have data worth a snapshot: at once if it was ever healthy, otherwise an hour after
 * launch. A failing release launches many instances that never have any data.
 */
export const firstSnapshotDueAt = (member: InstanceRecord): Instant =>
  wasEverHealthy(member) ? 0 : member.launchedAt + HOUR_MS;

/**
 * Whether Holdfast launched the instance less than an hour ago. EC2's launch time is that of the last start, so it says nothing
 * about the disks of an adopted instance.
 */
export const hasDisksUnderOneHourOld = (
  { adoptedUnder, launchedAt }: InstanceRecord,
  now: Instant,
): boolean => adoptedUnder === undefined && now - launchedAt < HOUR_MS;

/** Which of an instance's disks are snapshotted together, as one set. */
export interface SnapshotSetDisks {
  /** The instance has declared `Volumes`, so its root disk is not snapshotted. */
  readonly hasVolumes: boolean;
  /** Attached volumes that do not belong to the group, and that outlive the instance. */
  readonly others: readonly VolumeId[];
  readonly losesData: boolean;
  /** There is nothing to snapshot: none of the declared volumes is attached, and no other disk belongs in the set. */
  readonly isEmpty: boolean;
}

/**
 * Returns which of an instance's disks a snapshot set covers.
 * @param kept the group's volumes, by record or by tags. After the loss of the table, only the tags show them at first.
 */
export const disksToSnapshot = (
  { disks }: InstanceRecord,
  { volumes = [], deletedOnTermination = [] }: Pick<InstanceDescription, 'volumes' | 'deletedOnTermination'>,
  kept: ReadonlySet<VolumeId>,
): SnapshotSetDisks => {
  const deleted = deletedOnTermination.map(({ volume }) => volume);
  const isAttached = [...volumes, ...deleted].some((id) => kept.has(id));
  const hasVolumes = isAttached || Boolean(disks?.volumes?.length);
  const losesData = !hasVolumes || deleted.some((id) => !kept.has(id));
  return {
    hasVolumes,
    others: volumes.filter((id) => !kept.has(id)),
    losesData,
    isEmpty: !losesData && !isAttached && disks?.since === undefined,
  };
};

/** The reason for a member's next set of snapshots, and when it is due. */
export interface DueSnapshotSet {
  readonly reason: SnapshotSetReason;
  readonly at: Instant;
  readonly request?: SnapshotSetRequest;
}

interface SetFacts {
  readonly policy: SnapshotPolicy | undefined;
  /** The oldest request that is still open for the member's pet. */
  readonly request?: SnapshotSetRequest | undefined;
  /** The member's removal waits for a new set of snapshots. */
  readonly isAwaited: boolean;
}

/**
 * Returns a member's next snapshot set. A manual set waits for no other. A pending set delays every other one, because EC2 allows
 * only a few at once.
 */
export const nextSnapshotSet = (
  { snapshots = {}, launchedAt, disks }: InstanceRecord,
  { policy, request, isAwaited }: SetFacts,
): DueSnapshotSet | undefined => {
  const { since, triedAt = 0, pending = [], scheduledAt, failed, lastAt = 0 } = snapshots;
  const afterGap = Math.max(triedAt, lastAt) + SET_GAP_MS;
  // An instance that was launched after the request serves it once it has the pet's volumes.
  if (request !== undefined && (launchedAt <= request.at || disks?.since !== undefined))
    return { reason: 'manual', at: afterGap, request };
  if (policy === undefined || since === undefined || pending.length > 0) return undefined;
  const earliest = Math.max(
    afterGap,
    failed === undefined || failed.kind === 'busy' ? 0 : triedAt + SNAPSHOT_RETRY_MS,
  );
  if (isAwaited)
    return { reason: 'replacement', at: failed && isTransientSnapshotFailure(failed) ? afterGap : earliest };
  // The interval counts from a whole minute, as sweeps do. Otherwise each set would start a minute later than the last.
  const due =
    scheduledAt === undefined ? 0 : scheduledAt - (scheduledAt % MINUTE_MS) + policy.everySeconds * 1000;
  return { reason: 'scheduled', at: Math.max(earliest, due, lastAt + SNAPSHOT_RETRY_MS) };
};

/**
 * Returns a member's snapshot state, updated from EC2's list of snapshots. A pending snapshot that is still not listed after the
 * maximum read lag counts as deleted.
 */
export const snapshotsAfterListing = (
  before: MemberSnapshots,
  listed: readonly SnapshotDescription[],
  now: Instant,
): MemberSnapshots => {
  let after = before;
  for (const set of before.pending ?? []) {
    const unlisted = now - set.at > MAX_READ_LAG_MS ? 'error' : 'pending';
    const state = snapshotSetState(set.ids.map((id) => listed.find((it) => it.id === id)?.state ?? unlisted));
    if (state === 'pending') continue;
    const pending = after.pending?.filter((it) => it !== set);
    const reason = `${set.ids.join(', ')} ended in the state error, or was deleted`;
    const failed = { kind: 'refused', reason, since: now } as const;
    after = {
      ...after,
      pending: pending?.length ? pending : undefined,
      ...(state === 'error' ? { failed } : withCompleted(after, set, now)),
    };
  }
  return after;
};

const withCompleted = ({ good }: MemberSnapshots, set: TakenSnapshotSet, now: Instant): MemberSnapshots => {
  // A slow first snapshot does not permit a removal, because it can take hours and lacks the writes of that time. The next one
  // holds only the changes, and is quick.
  const isOutOfDate = good === undefined && now - set.at > SNAPSHOT_FRESH_MS;
  return {
    failed: undefined,
    good: good !== undefined && good.at > set.at ? good : set,
    ...(set.reason === 'scheduled' && { scheduledAt: set.at, expiryAt: now }),
    ...(set.reason === 'replacement' && !isOutOfDate && { readyAt: now }),
  };
};

/** When to list a member's pending sets again. Only a removal makes that urgent, and a first set can be pending for hours. */
export const nextSnapshotListingAt = ({ at }: TakenSnapshotSet, isAwaited: boolean, now: Instant): Instant =>
  now +
  Math.min(isAwaited ? MINUTE_MS : 15 * MINUTE_MS, Math.max(isAwaited ? 15_000 : MINUTE_MS, (now - at) / 4));

/** When a member's snapshots count as overdue: the first has not come, or one was missed and the next is late too. */
export const snapshotsOverdueAt = (
  { everySeconds }: SnapshotPolicy,
  { since, good, pending, failed }: MemberSnapshots,
): Instant | undefined => {
  if (since === undefined) return undefined;
  if (good !== undefined) return Math.max(good.at, since) + 2 * everySeconds * 1000 + 15 * MINUTE_MS;
  // The first set may be pending for a day. That counts from its request, because `since` outlasts a rollback of the control plane.
  const [first] = failed === undefined ? (pending ?? []) : [];
  return first === undefined ? since + HOUR_MS : Math.max(since, first.at) + 24 * HOUR_MS;
};
