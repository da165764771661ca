/** Shared code for the snapshots that a reconcile pass takes: the active schedule, the members that it covers, and the EC2 call. */

import { contentHash } from '../../../core/base/content-hash.js';
import type { InstanceId } from '../../../core/base/ids.js';
import type { InstanceRecord } from '../../../core/member/instance.js';
import type { MemberSnapshots, SnapshotSetReason } from '../../../core/member/member-snapshots.js';
import { truncateText } from '../../../core/text/issue-path.js';
import {
  canSnapshot,
  disksToSnapshot,
  firstSnapshotDueAt,
  hasDisksUnderOneHourOld,
} from '../../../core/volumes/snapshot-schedule.js';
import {
  type SnapshotDescription,
  type SnapshotPolicy,
  snapshotSetName,
} from '../../../core/volumes/snapshots.js';
import { ListingCutError } from '../../../ports/listings.js';
import type { TakeSnapshotsOutcome } from '../../../ports/snapshots.js';
import { applyMemberEvents, type PassState } from '../pass-state.js';

export const SNAPSHOT_CALL_MS = 15_000;
export const LONGEST_SNAPSHOT_FAILURE = 300;

/**
 * Returns the group's snapshot schedule, or `undefined` in observe-only mode. It also applies while the group is destroyed, so that
 * terminated members get a final snapshot.
 */
export const activeSnapshotPolicy = ({ runtime, revision }: PassState): SnapshotPolicy | undefined =>
  runtime.observes ? undefined : revision.spec.snapshots;

export const saveMemberSnapshotState = (
  state: PassState,
  id: InstanceId,
  change: MemberSnapshots,
): Promise<void> => applyMemberEvents(state, (it) => it.id === id && { kind: 'snapshots', change });

const persistentVolumeIds = ({ group, volumes = [] }: PassState) =>
  new Set([...(group.volumes ?? []), ...volumes].map(({ id }) => id));

/**
 * Records which members the snapshot schedule covers, and which have a disk that their snapshots would omit. It runs before each
 * plan, and makes no EC2 call.
 */
export const markSnapshotCoverage = async (state: PassState): Promise<void> => {
  const isOn = activeSnapshotPolicy(state) !== undefined;
  const now = state.runtime.clock.now();
  const persistent = persistentVolumeIds(state);
  await applyMemberEvents(state, (member) => {
    const { since, losesData: was } = member.snapshots ?? {};
    // While snapshots are off, the member's start time is cleared, so that a schedule which is turned on again does not count as
    // late for the gap.
    if (!isOn)
      return since !== undefined && { kind: 'snapshots', change: { since: undefined, failed: undefined } };
    if (!canSnapshot(member) || now < firstSnapshotDueAt(member)) return undefined;
    const described = state.attached?.get(member.id);
    const losesData =
      disksToSnapshot(member, described ?? {}, persistent).losesData || (!described && was) || undefined;
    return { kind: 'snapshots', change: { since: since ?? now, losesData } };
  });
};

/**
 * Asks EC2 for one set of snapshots of a member's disks. Without `name`, the set's name is derived from the instance ID and the
 * time.
 */
export const requestSnapshotSet = async (
  state: PassState,
  member: InstanceRecord,
  reason: SnapshotSetReason,
  name?: string,
): Promise<TakeSnapshotsOutcome> => {
  const { runtime, group, attached } = state;
  const { id: instance, logicalId: slot = '' } = member;
  const now = runtime.clock.now();
  const { hasVolumes, others, isEmpty } = disksToSnapshot(
    member,
    attached?.get(instance) ?? {},
    persistentVolumeIds(state),
  );
  if (isEmpty) return { kind: 'refused', reason: 'none of its volumes is attached' };
  const answer = await runtime.snapshots.take({
    group: group.id,
    slot,
    instance,
    name: name ?? snapshotSetName(reason, contentHash([instance, now]).slice(0, 12)),
    hasVolumes,
    others,
    isYoung: hasDisksUnderOneHourOld(member, now),
  });
  if (answer.kind !== 'taken')
    return { ...answer, reason: truncateText(answer.reason, LONGEST_SNAPSHOT_FAILURE) };
  return answer.ids.length > 0 ? answer : { kind: 'refused', reason: 'EC2 found no disk for a set' };
};

/** The time that one pass spends on a listing of snapshots. It holds the group's lease meanwhile, which would delay a repair. */
export const SNAPSHOT_LISTING_MS = 9_000;

/** Returns the snapshots of the set with this name, or `undefined` if a later pass has to finish the search. */
export type SetSearch = (name: string) => Promise<readonly SnapshotDescription[] | undefined>;

/**
 * Creates a pass's search for the sets that unanswered calls may have taken. It lists each name once for all pets. A listing that
 * fails counts as empty, because a second set does less harm than none.
 */
export const newSetSearch = ({ runtime, group }: PassState): SetSearch => {
  const searches = new Map<string, ReturnType<SetSearch>>();
  const search: SetSearch = (name) =>
    runtime.snapshots.ofSets(group.id, { name, forMs: SNAPSHOT_LISTING_MS }).catch((error: unknown) => {
      if (runtime.failures.callOf(error)?.action !== 'ec2:DescribeSnapshots') throw error;
      return error instanceof ListingCutError ? undefined : [];
    });
  return (name) => {
    const found = searches.get(name) ?? search(name);
    searches.set(name, found);
    return found;
  };
};
