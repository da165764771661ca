import type { LogicalId, VolumeId } from '../base/ids.js';
import type { GroupRecord } from '../group/group-record.js';
import type { Revision } from '../spec/group-spec.js';
import type { DeclaredVolume, VolumeRecord } from './volume.js';

type Declared = Pick<Revision, 'quorum' | 'volumes' | 'spec'>;
type Place = Pick<VolumeRecord, 'slot' | 'name' | 'blank' | 'restored'>;
type Owner = Pick<GroupRecord, 'seeded' | 'volumeOrders'> & { readonly volumes?: readonly Place[] };

/** The snapshots from which a cluster with a leader is founded. Other groups create every volume from their snapshots. */
export const snapshotsToStartClusterFrom = ({ quorum, volumes = [] }: Declared): readonly string[] =>
  quorum?.leader === undefined ? [] : volumes.flatMap(({ snapshot }) => snapshot ?? []);

/** Whether this volume is created from the snapshot that a leader-based cluster starts from. */
export const isSeedVolume = (
  { quorum, volumes = [] }: Declared,
  name: string,
  snapshot: string | undefined,
): boolean =>
  quorum?.leader !== undefined &&
  snapshot !== undefined &&
  volumes.some((volume) => volume.name === name && volume.snapshot === snapshot);

/** The one logical ID that founds the cluster from snapshots; `undefined` if no restore is due (docs/internals/protocol/clusters.md#restores-from-snapshots). */
export const petThatStartsFromSnapshot = (group: Owner, revision: Declared): LogicalId | undefined => {
  const { allocation } = revision.spec;
  if (group.seeded || revision.quorum?.leader === undefined || allocation.kind === 'size') return undefined;
  const ordered = (group.volumeOrders ?? []).map(
    ({ slot, name, filled }): Place =>
      filled ? { slot, name, restored: true } : { slot, name, blank: true },
  );
  const places = [...(group.volumes ?? []), ...ordered].filter(({ name }) =>
    revision.volumes?.some((volume) => volume.name === name),
  );
  if (places.some(({ blank, restored }) => !blank && !restored)) return undefined;
  const at = (slot: LogicalId) => places.filter((place) => place.slot === slot);
  const begun = allocation.logicalIds.find((slot) => at(slot).some(({ restored }) => restored));
  if (begun !== undefined || snapshotsToStartClusterFrom(revision).length === 0) return begun;
  return allocation.logicalIds.find((slot) => at(slot).length === 0);
};

/**
 * Returns the declaration of the volume to create for a logical ID. In a leader-based cluster, only the pet that creates the
 * cluster gets the snapshot; the others start empty.
 */
export const volumeToCreateFor = (
  group: Owner,
  revision: Declared,
  slot: LogicalId,
  volume: DeclaredVolume,
): DeclaredVolume => {
  const { snapshot, ...empty } = volume;
  return isSeedVolume(revision, volume.name, snapshot) && petThatStartsFromSnapshot(group, revision) !== slot
    ? empty
    : volume;
};

/** The snapshot from which the successor of a forgotten volume is created; `undefined` if it starts empty. */
export const snapshotForReplacementVolume = (
  group: Owner,
  revision: Declared,
  { slot, name }: Place,
): string | undefined => {
  const declared = revision.volumes?.find((it) => it.name === name);
  const volumes = (group.volumes ?? []).filter((it) => it.slot !== slot || it.name !== name);
  return declared && volumeToCreateFor({ ...group, volumes }, revision, slot, declared).snapshot;
};

/** Returns the volume that holds a member's data folder, if that volume was created from the snapshot that the cluster starts from. */
export const restoredVolumeHoldingFolder = (
  folder: string | undefined,
  { volumes = [] }: Declared,
  slot: LogicalId | undefined,
  records: readonly VolumeRecord[],
): VolumeId | undefined => {
  const { name } = volumes.findLast(({ mount }) => folder && `${folder}/`.startsWith(`${mount}/`)) ?? {};
  return records.find((record) => record.restored && record.slot === slot && record.name === name)?.id;
};
