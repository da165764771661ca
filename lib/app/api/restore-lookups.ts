/** Reads what a restore names, by IDs wherever it can, because a listing takes as long as the account is large. */

import { volumeId } from '../../core/base/ids.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import type { InstanceRecord } from '../../core/member/instance.js';
import { SNAPSHOT_SET_TAG, VOLUME_TAG } from '../../core/member/tags.js';
import type { Revision } from '../../core/spec/group-spec.js';
import { knownVolumesOf } from '../../core/volumes/claimed-volumes.js';
import type { RestoreRequest } from '../../core/volumes/restore-sources.js';
import { petOfSnapshot, type SnapshotDescription } from '../../core/volumes/snapshots.js';
import type { VolumeDescription } from '../../core/volumes/volume.js';
import type { Runtime } from '../runtime.js';

interface RestoredGroup {
  readonly record: GroupRecord;
  readonly revision: Revision;
  readonly members: readonly InstanceRecord[];
}

/**
 * Returns the group's volumes, and the named snapshots with as much of their sets as the restore needs.
 * @throws {ListingCutError} if a listing was needed, and the deadline has cut it.
 */
export const readRestoreSources = async (
  runtime: Runtime,
  group: RestoredGroup,
  wish: RestoreRequest,
): Promise<{
  readonly groupVolumes: readonly VolumeDescription[];
  readonly snapshots: readonly SnapshotDescription[];
}> => {
  const { record, revision } = group;
  const { allocation } = revision.spec;
  const names = (revision.volumes ?? []).map(({ name }) => name);
  const snapshots = await readSnapshots(runtime, group, wish, names);
  const owners = wish.pet === undefined ? snapshots.map(petOfSnapshot) : [wish.pet];
  const slots = owners.length > 0 || allocation.kind === 'size' ? owners : allocation.logicalIds;
  const known = knownVolumesOf(record, slots, names);
  // A snapshot without copied tags is named by its volume.
  const named = [...wish.from, ...snapshots.map(({ volume }) => volume)].filter((id) =>
    id.startsWith('vol-'),
  );
  const ids = [...known.ids, ...named.map(volumeId)];
  return { snapshots, groupVolumes: await runtime.volumes.kept(record.id, undefined, { ...known, ids }) };
};

const readSnapshots = async (
  { snapshots, store }: Runtime,
  { record: { id }, members }: RestoredGroup,
  { from, only }: RestoreRequest,
  names: readonly string[],
): Promise<readonly SnapshotDescription[]> => {
  const wanted = from.filter((it) => it.startsWith('snap-'));
  if (wanted.length === 0) return [];
  const recorded = [
    ...members.flatMap(({ snapshots: { pending = [], good, manual } = {} }) => [...pending, good, manual]),
    ...(await store.detachedSets(id)),
  ].flatMap((set) => (set?.ids?.some((it) => wanted.includes(it)) ? set.ids : []));
  const found = await snapshots.byIds(id, [...wanted, ...recorded]);
  if (only || names.every((name) => found.some(({ tags }) => tags[VOLUME_TAG] === name))) return found;
  const all = new Map(found.map((it) => [it.id, it]));
  for (const name of new Set(found.flatMap(({ tags }) => tags[SNAPSHOT_SET_TAG] ?? [])))
    for (const it of await snapshots.ofSets(id, { name })) all.set(it.id, it);
  return [...all.values()];
};
