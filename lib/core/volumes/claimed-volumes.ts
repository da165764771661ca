/** Decides by their tags which unrecorded volumes belong to a pet, as after the loss of the table. */

import type { LogicalId } from '../base/ids.js';
import type { Revision } from '../spec/group-spec.js';
import { highestRankedVolumes, isPendingVolume } from './pet-restore.js';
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
