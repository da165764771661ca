/** Distinguishes a pet's volume from other volumes that have the same tags. */

import type { VolumeId } from '../../core/base/ids.js';
import { logicalId } from '../../core/base/ids.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { ORDER_TAG } from '../../core/member/tags.js';
import { highestRankedVolumes, isPendingVolume, restoreRankOf } from '../../core/volumes/pet-restore.js';
import {
  lastDoneRestoreOf,
  restoredSnapshotTime,
  volumeReplacedAt,
} from '../../core/volumes/restore-outcomes.js';
import { type VolumeDescription, type VolumeRecord, volumesTaggedFor } from '../../core/volumes/volume.js';
import { isoTimestamp } from '../api/iso.js';
import type { VolumeView } from '../api-types.js';
import { ownerOfVolume } from './volume-views.js';

/**
 * Returns the volume that the pet uses instead of this one, by record or else by rank; `undefined` if it uses this one.
 * @param all the volumes of its group.
 */
const otherVolumeOfPet = (
  volume: VolumeDescription,
  all: readonly VolumeDescription[],
  recorded: readonly VolumeRecord[],
): VolumeId | undefined => {
  const { slot, name } = ownerOfVolume(volume);
  const own = recorded.find((it) => it.slot === slot && it.name === name);
  if (own !== undefined) return own.id === volume.id ? undefined : own.id;
  const [highest] = highestRankedVolumes(volumesTaggedFor(all, logicalId(slot), name));
  return highest !== undefined && restoreRankOf(highest) > restoreRankOf(volume) ? highest.id : undefined;
};

/** Whether a restore created this volume, but never made it the pet's volume in the group's record. */
const isNeverRestored = (volume: VolumeDescription, recorded: readonly VolumeRecord[]): boolean =>
  isPendingVolume(volume) && !recorded.some(({ id }) => id === volume.id);

/**
 * Returns the volumes that a group's pets use. It omits copies with the same tags, volumes that a restore has replaced, and those
 * of unfinished restores.
 */
export const volumesInUseByPets = (
  all: readonly VolumeDescription[],
  recorded: readonly VolumeRecord[] = [],
): readonly VolumeDescription[] =>
  all.filter((it) => otherVolumeOfPet(it, all, recorded) === undefined && !isNeverRestored(it, recorded));

/**
 * Returns how a volume relates to its pet if it is not the one in use: being restored, unfinished, replaced or a copy. A volume
 * from an abandoned restore counts as replaced if the pet has another.
 */
export const volumeRoleView = (
  volume: VolumeDescription,
  all: readonly VolumeDescription[],
  { volumes = [], restores = [] }: Pick<GroupRecord, 'volumes' | 'restores'>,
): Pick<VolumeView, 'CopyOf' | 'ReplacedBy' | 'IsNext' | 'Restoring' | 'Unfinished'> => {
  const { id, tags } = volume;
  const parts = restores.flatMap((it) => it.parts);
  if (parts.some((it) => ('volume' in it ? it.volume === id : it.token === tags[ORDER_TAG])))
    return { Restoring: true };
  const other = otherVolumeOfPet(volume, all, volumes);
  if (other === undefined) return isNeverRestored(volume, volumes) ? { Unfinished: true } : {};
  const rank = restoreRankOf(all.find((it) => it.id === other) ?? volume);
  const isRestored = rank !== restoreRankOf(volume) || volumes.some((it) => it.id === other && it.unranked);
  const { slot, name } = ownerOfVolume(volume);
  const rest = volumesTaggedFor(all, logicalId(slot), name).filter((it) => it.id !== other);
  return {
    ...(isRestored ? { ReplacedBy: other } : { CopyOf: other }),
    ...(highestRankedVolumes(rest).includes(volume) && !isPendingVolume(volume) && { IsNext: true }),
  };
};

/** Returns where a volume's data comes from, and until when its pet wrote to it. `isReplaced` says that the pet now has another. */
export const volumeOriginView = (
  volume: VolumeDescription,
  group: Pick<GroupRecord, 'restoreOutcomes'>,
  { isReplaced }: { readonly isReplaced: boolean },
): Pick<VolumeView, 'CreatedFrom' | 'CreatedFromAt' | 'ReplacedAt' | 'UndoesRestore'> => {
  const { id, snapshot } = volume;
  const dataAt = snapshot === undefined ? undefined : restoredSnapshotTime(group, snapshot);
  const replacedAt = isReplaced ? volumeReplacedAt(group, id) : undefined;
  const last = lastDoneRestoreOf(group, ownerOfVolume(volume).slot);
  return {
    ...(snapshot && { CreatedFrom: snapshot }),
    ...(dataAt !== undefined && { CreatedFromAt: isoTimestamp(dataAt) }),
    ...(replacedAt !== undefined && { ReplacedAt: isoTimestamp(replacedAt) }),
    ...(isReplaced && last?.replaced?.includes(id) && { UndoesRestore: true }),
  };
};
