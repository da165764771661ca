import type { VolumeDescription } from '../../core/volumes/volume.js';
import type { Runtime } from '../runtime.js';
import { volumesInUseByPets } from '../views/volume-roles.js';
import type { InstanceAdoption } from './adoption.js';
import type { RevisionDraft } from './draft-revision.js';
import { isOfAnotherControlPlane } from './explain/explain-namesakes.js';

/** The volumes that have a group's tag. */
export interface GroupVolumes {
  /** The volumes of this control plane, or of none. */
  readonly ours: readonly VolumeDescription[];
  /** `ours`, without copies and the volumes that a restore has replaced or left unused. */
  readonly petVolumes: readonly VolumeDescription[];
  /** The volumes of other control planes. */
  readonly theirs: readonly VolumeDescription[];
}

/** Reads a group's volumes, if it declares some, has some on record, or adopts pets that it knows nothing about. */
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
