import { dataRecencyOf } from '../../../core/volumes/newest-data.js';
import { snapshotsToStartClusterFrom } from '../../../core/volumes/restore.js';
import type { VolumeDescription } from '../../../core/volumes/volume.js';
import type { Runtime } from '../../runtime.js';
import { declaresVolume, ownerOfVolume } from '../../views/volume-views.js';
import { HOW_TO_RESTORE_TEXT } from '../check/check-restore.js';
import type { CommitEffects } from '../commit-effects.js';
import type { CommitFindings } from '../findings.js';
import { isGroupOrStackRollback } from '../origin.js';
import {
  archiveRestoreOfDestroyedGroup,
  declaredArchiveRestore,
  isSameArchiveRestore,
} from '../restored-from.js';

/**
 * Reports whether the commit's `Restore` setting creates a cluster from a log archive, or has no effect. It refuses the commit if a
 * destroyed group would instead return with other data on its old volumes. `taggedVolumes` has the volumes with the group's tags.
 */
export async function explainArchiveRestore(
  runtime: Runtime,
  commit: CommitEffects,
  taggedVolumes: readonly VolumeDescription[],
): Promise<CommitFindings> {
  const { record, before, revision, members, origin } = commit;
  const restore = declaredArchiveRestore(runtime, revision);
  const isLive = record !== undefined && record.watch !== 'destroyed';
  if (
    restore === undefined ||
    (isGroupOrStackRollback(origin) && record?.status.current !== undefined) ||
    (isLive && before && isSameArchiveRestore(declaredArchiveRestore(runtime, before), restore))
  )
    return {};
  const own = taggedVolumes.filter((volume) => declaresVolume(revision, ownerOfVolume(volume)));
  const recordOf = ({ id }: VolumeDescription) => record?.volumes?.find((it) => it.id === id);
  const data = own.map(recordOf).find((it) => it !== undefined && dataRecencyOf(it) > 0);
  if (data !== undefined && !isLive && !isGroupOrStackRollback(origin)) {
    // A restore drill (a group without `Backup`) that names no time cannot be repeated on its old data: it asks for the end of the
    // archive, which has moved since.
    const isRepeatable = restore.time !== undefined || revision.spec.backup !== undefined;
    if (
      !isRepeatable ||
      !isSameArchiveRestore(await archiveRestoreOfDestroyedGroup(runtime, commit), restore)
    ) {
      const message = `Restore would restore nothing, because the group's volumes "${data.name}" have data. To restore, give the volume a new name. To return to that data, remove Restore`;
      return { issues: [{ path: 'Properties.Flavor.Properties', message }] };
    }
  }
  if (data !== undefined || (isLive && record.status.current !== undefined))
    return { warnings: [`Restore changes nothing, because the group has data. ${HOW_TO_RESTORE_TEXT}`] };
  if (members.count > 0)
    return {
      warnings: [
        'Restore changes nothing, because the founding has begun. Destroy the group, and commit this again',
      ],
    };
  if (snapshotsToStartClusterFrom(revision).length > 0)
    return { warnings: ['Restore changes nothing, because the group is founded from its SnapshotId'] };
  const unknown = own.filter((it) => recordOf(it) === undefined).map(({ id }) => id);
  return {
    says: [
      `Restoring ${restore.from} to ${restore.time ?? 'its end'}, which founds a new cluster; it serves no client until then`,
    ],
    warnings:
      unknown.length === 0
        ? []
        : [`Restore changes nothing if there is data on ${unknown.join(', ')}. ${HOW_TO_RESTORE_TEXT}`],
  };
}
