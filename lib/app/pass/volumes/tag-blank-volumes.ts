import type { VolumeId } from '../../../core/base/ids.js';
import { BLANK_VOLUME_TAG } from '../../../core/member/tags.js';
import { isTaggedBlank, type VolumeRecord } from '../../../core/volumes/volume.js';
import type { PassState } from '../pass-state.js';
import { sendTagBatches } from '../tags/send-batches.js';

/**
 * Copies the record's `blank` to a tag during a destroy, because the stack may delete the table next. The tag becomes `false` once the
 * group exists again: that takes the same permission as setting it. The next pass repeats a call that has failed.
 */
export const tagBlankVolumes = async (state: PassState): Promise<void> => {
  const { watch, volumes: records = [] } = state.group;
  if (watch === 'destroyed') return;
  // In a cluster, `blank` also puts a member's launch after those with data, and a member can vote before it is healthy.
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

/** Sets the tag of these volumes to `false`. Returns those that may still have `true`, each with the reason. */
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
