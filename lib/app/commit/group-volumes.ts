import type { GroupRecord } from '../../core/group/group-record.js';
import type { VolumeDescription } from '../../core/volumes/volume.js';
import type { Runtime } from '../runtime.js';
import { placeOfVolume } from '../views/volume-views.js';
import type { Adoption } from './adoption.js';
import type { Draft } from './draft-revision.js';
import { isOfAnother } from './explain/explain-namesakes.js';

/** The volumes that have a group's tag. */
export interface GroupVolumes {
  /** The volumes of this control plane, or of none. */
  readonly ours: readonly VolumeDescription[];
  /** `ours`, without the copies of volumes on record. */
  readonly kept: readonly VolumeDescription[];
  /** The volumes of other control planes. */
  readonly theirs: readonly VolumeDescription[];
}

/** Reads a group's volumes, if it declares some, has some on record, or adopts pets that it knows nothing about. */
export const readGroupVolumes = async (
  { volumes, stack }: Runtime,
  { record, current, revision, isPlugin }: Draft,
  adoption: Adoption,
): Promise<GroupVolumes | undefined> => {
  const isKnown = [current?.volumes, revision.volumes, record?.volumes].some((list) => list?.length);
  const adoptsUnknownPets =
    current === undefined && !isPlugin && adoption.ids.length > 0 && revision.spec.allocation.kind !== 'size';
  if (!isKnown && !adoptsUnknownPets) return undefined;
  const tagged = (await volumes.kept(revision.spec.id, 'any')).filter(
    ({ state }) => state !== 'deleting' && state !== 'deleted',
  );
  const ours = tagged.filter((it) => !isOfAnother(it, stack));
  return {
    ours,
    kept: ours.filter((it) => !isCopy(it, record)),
    theirs: tagged.filter((it) => isOfAnother(it, stack)),
  };
};

/** Another volume is on record for the place that its tags name, as after a snapshot was restored with its tags. */
const isCopy = (volume: VolumeDescription, record: GroupRecord | undefined): boolean => {
  const { slot, name } = placeOfVolume(volume);
  return (record?.volumes ?? []).some((it) => it.slot === slot && it.name === name && it.id !== volume.id);
};
