import type { VolumeDescription } from '../../core/volumes/volume.js';
import type { Runtime } from '../runtime.js';
import { volumesInUseByPets } from '../views/volume-roles.js';
import type { InstanceAdoption } from './adoption.js';
import type { RevisionDraft } from './draft-revision.js';
import { isOfAnotherControlPlane } from './explain/explain-namesakes.js';

/** The volumes that have a group's tag. */
export interface GroupVolumes {
  /** The volumes that are tagged for this control plane, or for no control plane. */
  readonly ours: readonly VolumeDescription[];
  /** The volumes in `ours` that belong to a member: without copies, and without those that a restore has replaced or left unused. */
  readonly petVolumes: readonly VolumeDescription[];
  /** The volumes of other control planes. */
  readonly theirs: readonly VolumeDescription[];
}

/**
 * Reads the EBS volumes with a group's tag. It skips the call unless the group declares or has recorded volumes, or adopts
 * instances with logical IDs without having a stored revision.
 */
export const readGroupVolumes = async (
  { volumes, stack }: Runtime,
  { record, current, revision, isPlugin }: RevisionDraft,
  adoption: InstanceAdoption,
): Promise<GroupVolumes | undefined> => {
  const isKnown = [current?.volumes, revision.volumes, record?.volumes].some((list) => list?.length);
  const adoptsUnknownPets =
    current === undefined && !isPlugin && adoption.ids.length > 0 && revision.spec.allocation.kind !== 'size';
  if (!isKnown && !adoptsUnknownPets) return undefined;
  const tagged = (await volumes.kept(revision.spec.id, 'any')).filter(
    ({ state }) => state !== 'deleting' && state !== 'deleted',
  );
  const ours = tagged.filter((it) => !isOfAnotherControlPlane(it, stack));
  return {
    ours,
    petVolumes: volumesInUseByPets(ours, record?.volumes),
    theirs: tagged.filter((it) => isOfAnotherControlPlane(it, stack)),
  };
};
