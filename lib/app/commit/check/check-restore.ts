import { logicalId } from '../../../core/base/ids.js';
import type { InputIssue } from '../../../core/base/issue.js';
import { truncatedListText } from '../../../core/text/first-of.js';
import {
  isSeedVolume,
  petThatStartsFromSnapshot,
  snapshotsToStartClusterFrom,
} from '../../../core/volumes/restore.js';
import type { VolumeDescription } from '../../../core/volumes/volume.js';
import { declaresVolume, ownerOfVolume } from '../../views/volume-views.js';
import type { CommitEffects } from '../commit-effects.js';
import type { CommitFindings } from '../findings.js';
import { isGroupOrStackRollback } from '../origin.js';
import { returnsToLastConvergedConfig } from '../returns-to-steady.js';

export const HOW_TO_RESTORE_TEXT =
  'To restore, commit it under another group ID, or destroy the group and give the volume a new name';

/** Adds a plan line if the commit creates a cluster from EBS snapshots, and refuses a new `SnapshotId` that would restore nothing. */
export const checkSnapshotRestore = (
  commit: CommitEffects,
  ownVolumes: readonly VolumeDescription[],
): CommitFindings => {
  const { record, current, before, revision, origin, members } = commit;
  const snapshots = snapshotsToStartClusterFrom(revision).join(', ');
  const addedTo = (earlier: typeof current) =>
    (revision.volumes ?? []).filter(
      ({ name, snapshot }) => !earlier || !isSeedVolume(earlier, name, snapshot),
    );
  if (snapshots === '') return { issues: takenNameIssues(commit, ownVolumes) };
  if (addedTo(before).length === 0) return {};
  const recorded = record?.volumes ?? [];
  const adopted = ownVolumes
    .filter(({ id }) => !recorded.some((known) => known.id === id))
    .map((volume) => {
      const { slot, name } = ownerOfVolume(volume);
      const restored = isSeedVolume(revision, name, volume.snapshot) || undefined;
      return { id: volume.id, slot: logicalId(slot), name, restored };
    });
  const volumes = [...recorded, ...adopted];
  const isLive = record !== undefined && record.watch !== 'destroyed';
  const hasCluster = members.count > 0 || (isLive && Boolean(record.seeded || record.status.current));
  const issues = (origin.name === 'rollback' ? [] : addedTo(current)).flatMap(({ name, snapshot }) => {
    if (ownVolumes.some((volume) => volume.snapshot === snapshot && ownerOfVolume(volume).name === name))
      return [];
    const refusal = (why: string) => restoresNothing(name, snapshot, why);
    if (hasCluster) return refusal(`the group already has a cluster. ${HOW_TO_RESTORE_TEXT}`);
    if (record?.volumeOrders?.some((order) => order.name === name))
      return refusal(`a volume "${name}" is being created. ${HOW_TO_RESTORE_TEXT}`);
    const ids = volumes.filter((volume) => volume.name === name).map(({ id }) => id);
    if (ids.length === 0) return [];
    return refusal(
      `the group still has ${truncatedListText(ids, 5)} as "${name}". Give the volume a new name; or remove the tag holdfast.volume from each, and run holdfast volume forget ${revision.spec.id} VOLUME`,
    );
  });
  if (issues.length > 0) return { issues };
  const slot = hasCluster
    ? undefined
    : petThatStartsFromSnapshot({ volumes, volumeOrders: record?.volumeOrders }, revision);
  const isCreated = revision.volumes?.every(({ name }) =>
    volumes.some((volume) => volume.slot === slot && volume.name === name),
  );
  if (slot === undefined || isCreated)
    return {
      warnings: [`${snapshots} is not restored again: the group keeps its data. ${HOW_TO_RESTORE_TEXT}`],
    };
  return {
    says: [
      `Restoring ${snapshots} on ${slot}, which founds a new cluster; other members start empty once it leads`,
    ],
    warnings: [
      `the data in ${snapshots} may name its old peers: unless Init resets them when HOLDFAST_RESTORED is 1, the new cluster can join or disturb the old one`,
    ],
  };
};

const restoresNothing = (name: string, snapshot: string | undefined, why: string): InputIssue => ({
  path: `Properties.Instance.Properties.Volumes.${name}.Ebs.SnapshotId`,
  message: `${snapshot} would restore nothing, because ${why}`,
});

/**
 * Refuses a new `SnapshotId` for a volume name that an earlier volume still has, because the member would get that volume instead
 * of the snapshot's data. Without a stored revision the check is skipped, since the `SnapshotId` may not be new. Volumes that are
 * still declared are skipped too, because another check forbids changing their snapshot.
 */
const takenNameIssues = (
  commit: CommitEffects,
  ownVolumes: readonly VolumeDescription[],
): readonly InputIssue[] => {
  const { current, before, revision, origin } = commit;
  if (current === undefined || isGroupOrStackRollback(origin) || returnsToLastConvergedConfig(commit))
    return [];
  return (revision.volumes ?? []).flatMap(({ name, snapshot }) => {
    const last = current.volumes?.find((it) => it.name === name);
    if (snapshot === undefined || last?.snapshot === snapshot || (before && last)) return [];
    const existing = ownVolumes.filter(
      (volume) => ownerOfVolume(volume).name === name && declaresVolume(revision, ownerOfVolume(volume)),
    );
    if (existing.length === 0 || existing.some((volume) => volume.snapshot === snapshot)) return [];
    const ids = existing.map(({ id }) => id);
    const why = `the group still has ${truncatedListText(ids, 5)} as "${name}". Give the volume a name that it never had, or leave out SnapshotId to return to that data`;
    return restoresNothing(name, snapshot, why);
  });
};
