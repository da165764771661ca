import type { Revision } from '../../../core/spec/group-spec.js';
import { recencyOf } from '../../../core/volumes/newest-data.js';
import { seedSnapshots } from '../../../core/volumes/restore.js';
import type { VolumeDescription } from '../../../core/volumes/volume.js';
import type { Runtime } from '../../runtime.js';
import { declaresVolume, placeOfVolume } from '../../views/volume-views.js';
import { IN_PLACE } from '../check/check-restore.js';
import type { CommitEffects } from '../commit-effects.js';
import type { Findings } from '../findings.js';
import { undoesCommit } from '../origin.js';

/** Says whether a commit's `Restore` founds the cluster. `kept` has the volumes with the group's tags. */
export function explainArchive(
  { flavors }: Pick<Runtime, 'flavors'>,
  { record, before, revision, members, origin }: CommitEffects,
  kept: readonly VolumeDescription[],
): Findings {
  const restoreOf = ({ spec: { flavor } }: Revision) =>
    flavors.find(flavor.plugin)?.archive?.(flavor.properties)?.restore;
  const restore = restoreOf(revision);
  const isLive = record !== undefined && record.watch !== 'destroyed';
  if (
    restore === undefined ||
    (undoesCommit(origin) && record?.status.current !== undefined) ||
    (isLive && before && JSON.stringify(restoreOf(before)) === JSON.stringify(restore))
  )
    return {};
  const own = kept.filter((volume) => declaresVolume(revision, placeOfVolume(volume)));
  const recordOf = ({ id }: VolumeDescription) => record?.volumes?.find((it) => it.id === id);
  const hasData = own.map(recordOf).some((it) => it !== undefined && recencyOf(it) > 0);
  if (hasData || (isLive && record.status.current !== undefined))
    return { warnings: [`Restore changes nothing, because the group has data. ${IN_PLACE}`] };
  if (members.count > 0)
    return {
      warnings: [
        'Restore changes nothing, because the founding has begun. Destroy the group, and commit this again',
      ],
    };
  if (seedSnapshots(revision).length > 0)
    return { warnings: ['Restore changes nothing, because the group is founded from its SnapshotId'] };
  const unknown = own.filter((it) => recordOf(it) === undefined).map(({ id }) => id);
  return {
    says: [
      `Restoring ${restore.from} to ${restore.time ?? 'its end'}, which founds a new cluster; it serves no client until then`,
    ],
    warnings:
      unknown.length === 0
        ? []
        : [`Restore changes nothing if there is data on ${unknown.join(', ')}. ${IN_PLACE}`],
  };
}
