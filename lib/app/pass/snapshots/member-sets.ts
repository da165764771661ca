/** The facts and the one call that all sets of a pass share. */

import { contentHash } from '../../../core/base/content-hash.js';
import type { InstanceId } from '../../../core/base/ids.js';
import type { InstanceRecord } from '../../../core/member/instance.js';
import type { MemberSnapshots, SetReason } from '../../../core/member/member-snapshots.js';
import { clipped } from '../../../core/text/issue-path.js';
import {
  canSnapshot,
  disksOfSet,
  firstSetAt,
  hasYoungDisks,
} from '../../../core/volumes/snapshot-schedule.js';
import { type SnapshotPolicy, setName } from '../../../core/volumes/snapshots.js';
import type { Snapshots } from '../../../ports/snapshots.js';
import { type PassState, saveEvents } from '../pass-state.js';

export const SNAPSHOT_CALL_MS = 15_000;
const LONGEST_FAILURE = 300;

/** The schedule in force. It also covers the terminations of a destroy. */
export const snapshotPolicy = ({ runtime, revision }: PassState): SnapshotPolicy | undefined =>
  runtime.observes ? undefined : revision.spec.snapshots;

export const saveSnapshots = (state: PassState, id: InstanceId, change: MemberSnapshots): Promise<void> =>
  saveEvents(state, (it) => it.id === id && { kind: 'snapshots', change });

const keptVolumes = ({ group, volumes = [] }: PassState) =>
  new Set([...(group.volumes ?? []), ...volumes].map(({ id }) => id));

/** Records which members get sets, and which would lose a disk. It precedes each plan, and makes no call to EC2. */
export const markSnapshots = async (state: PassState): Promise<void> => {
  const isOn = snapshotPolicy(state) !== undefined;
  const now = state.runtime.clock.now();
  const kept = keptVolumes(state);
  await saveEvents(state, (member) => {
    const { since, losesData: was } = member.snapshots ?? {};
    // A schedule that is turned on again is not late for the time in between.
    if (!isOn)
      return since !== undefined && { kind: 'snapshots', change: { since: undefined, failure: undefined } };
    if (!canSnapshot(member) || now < firstSetAt(member)) return undefined;
    const described = state.attached?.get(member.id);
    const losesData = disksOfSet(member, described ?? {}, kept).losesData || (!described && was) || undefined;
    return { kind: 'snapshots', change: { since: since ?? now, losesData } };
  });
};

/** Requests one set of a member. A set gets the name of its request, or else one from its instance and time. */
export const requestSet = async (
  state: PassState,
  member: InstanceRecord,
  reason: SetReason,
  name?: string,
): ReturnType<Snapshots['take']> => {
  const { runtime, group, attached } = state;
  const { id: instance, logicalId: slot = '' } = member;
  const now = runtime.clock.now();
  const { hasVolumes, others, isEmpty } = disksOfSet(
    member,
    attached?.get(instance) ?? {},
    keptVolumes(state),
  );
  if (isEmpty) return { kind: 'refused', reason: 'none of its volumes is attached' };
  const answer = await runtime.snapshots.take({
    group: group.id,
    slot,
    instance,
    name: name ?? setName(reason, contentHash([instance, now]).slice(0, 12)),
    hasVolumes,
    others,
    isYoung: hasYoungDisks(member, now),
  });
  if (answer.kind !== 'taken') return { ...answer, reason: clipped(answer.reason, LONGEST_FAILURE) };
  return answer.ids.length > 0 ? answer : { kind: 'refused', reason: 'EC2 found no disk for a set' };
};
