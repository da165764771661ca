import type { VolumeId } from '../../../core/base/ids.js';
import { BLANK_VOLUME_TAG } from '../../../core/member/tags.js';
import { isTaggedBlank, type VolumeRecord } from '../../../core/volumes/volume.js';
import type { PassState } from '../pass-state.js';
import { sendTagBatches } from '../tags/send-batches.js';

/**
 * During a destroy, tags the volumes that were never formatted as blank, because the stack may next delete the table that records
 * this. Once the group exists again, the tag is set to `false` rather than deleted, which needs no further permission. The next
 * reconcile pass repeats a failed call.
 */
export const tagBlankVolumes = async (state: PassState): Promise<void> => {
  const { watch, volumes: records = [] } = state.group;
  if (watch === 'destroyed') return;
  // A cluster's volume counts as blank only if it was never attached. A member can vote before it is healthy, and `blank` would
  // make it launch after the members with data.
  const isNew = ({ blank, neverAttached }: VolumeRecord) =>
    blank === true && (state.revision.quorum === undefined || neverAttached === true);
  const wanted = new Map(records.map((it) => [it.id, watch === 'destroying' && isNew(it)]));
  await sendTagBatches(
    state,
    [true, false].map((isBlank) => ({
      change: { kind: 'set', tags: { [BLANK_VOLUME_TAG]: String(isBlank) } },
      resources: (state.volumes ?? [])
        .filter((volume) => wanted.get(volume.id) === isBlank && isTaggedBlank(volume) !== isBlank)
        .map(({ id }) => id),
    })),
  );
};

/** Sets the tag that marks these volumes as blank to `false`. Returns those that may still have `true`, each with the reason. */
export const clearBlankTags = async (
  state: PassState,
  ids: readonly VolumeId[],
): Promise<ReadonlyMap<VolumeId, string>> => {
  const resources = ids.filter((id) => state.volumes?.some((it) => it.id === id && isTaggedBlank(it)));
  const { changed, refused } = await sendTagBatches(state, [
    { change: { kind: 'set', tags: { [BLANK_VOLUME_TAG]: 'false' } }, resources },
  ]);
  const why = (id: VolumeId) =>
    `cannot set its tag ${BLANK_VOLUME_TAG} to false: ${refused.get(id) ?? 'EC2 has not accepted CreateTags yet'}`;
  return new Map(resources.filter((id) => !changed.has(id)).map((id) => [id, why(id)]));
};
