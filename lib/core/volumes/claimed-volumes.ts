/** Decides by their tags which unrecorded volumes belong to a pet, as after the loss of the table. */

import type { LogicalId, VolumeId } from '../base/ids.js';
import type { Revision } from '../spec/group-spec.js';
import { highestRankedVolumes, isPendingVolume, type PetRestore } from './pet-restore.js';
import { type VolumeDescription, type VolumeOrder, type VolumeRecord, volumesTaggedFor } from './volume.js';

interface ClaimFacts {
  readonly group: {
    readonly volumes?: readonly VolumeRecord[];
    readonly volumeOrders?: readonly VolumeOrder[];
  };
  readonly revision: Pick<Revision, 'quorum'>;
  readonly volumes?: readonly VolumeDescription[] | undefined;
}

/**
 * Returns the tagged volumes that a pet can adopt, and the names of those that it may have lost along with the group's record. A
 * cluster's member has none of the latter, because its peers refill an empty volume.
 */
export const volumesClaimedByPet = (
  { group, revision, volumes: seen = [] }: ClaimFacts,
  slot: LogicalId,
  names: readonly string[],
) => {
  const known = [...(group.volumes ?? []), ...(group.volumeOrders ?? [])].filter((it) => it.slot === slot);
  const claims = names
    .filter((name) => !known.some((it) => it.name === name))
    .map((name) => ({ name, highest: highestRankedVolumes(volumesTaggedFor(seen, slot, name)) }));
  const mayHaveLost = known.length === 0 && revision.quorum === undefined;
  return {
    // A volume in the state `creating` is not adopted, because the read may be stale, and EC2 may have deleted it since.
    claimed: claims.flatMap(({ name, highest: [volume, tie] }) =>
      !volume || tie || volume.state === 'creating' || isPendingVolume(volume) ? [] : { name, volume },
    ),
    lacking: claims.flatMap(({ name, highest }) => (mayHaveLost && highest.length === 0 ? name : [])),
  };
};

/** The volumes that a group's record names. */
export interface KnownVolumes {
  readonly ids: readonly VolumeId[];
  /** Each pet has all its volumes on record, so nothing is adopted or created, and the account need not be searched by tags. */
  readonly areEnough: boolean;
  /** Callers with the same occasion share one slow listing for some minutes. Without one, a complete listing is never reused. */
  readonly occasion?: string;
}

/**
 * Returns the volumes that can be read by ID.
 * @param names the volumes that each pet needs.
 */
export const knownVolumesOf = (
  { volumes = [], restores = [] }: ClaimFacts['group'] & { readonly restores?: readonly PetRestore[] },
  slots: readonly string[],
  names: readonly string[],
): KnownVolumes => {
  const recorded = new Set(volumes.map(({ slot, name }) => `${slot} ${name}`));
  const returning = restores.flatMap(({ parts }) => parts.flatMap((it) => ('volume' in it ? it.volume : [])));
  return {
    ids: [...volumes.map(({ id }) => id), ...returning],
    areEnough: slots.every((slot) => names.every((name) => recorded.has(`${slot} ${name}`))),
  };
};
