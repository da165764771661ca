import { BLANK_TAG } from '../../../core/member/tags.js';
import { isTaggedBlank, type VolumeRecord } from '../../../core/volumes/volume.js';
import type { PassState } from '../pass-state.js';
import { sendBatches } from '../tags/send-batches.js';

/**
 * Copies the record's `blank` to a tag during a destroy, because the stack may delete the table next. The tag becomes `false` once the
 * group exists again: that takes the same permission as setting it. The next pass repeats a call that has failed, and nothing waits for it.
 */
export const tagBlankVolumes = async (state: PassState): Promise<void> => {
  const { watch, volumes: records = [] } = state.group;
  if (watch === 'destroyed') return;
  // In a cluster, `blank` also puts a member's launch after those with data, and a member can vote before it is healthy.
  const isNew = ({ blank, neverAttached }: VolumeRecord) =>
    blank === true && (state.revision.quorum === undefined || neverAttached === true);
  const wanted = new Map(records.map((it) => [it.id, watch === 'destroying' && isNew(it)]));
  await sendBatches(
    state,
    [true, false].map((isBlank) => ({
      change: { kind: 'set', tags: { [BLANK_TAG]: String(isBlank) } },
      resources: (state.volumes ?? [])
        .filter((volume) => wanted.get(volume.id) === isBlank && isTaggedBlank(volume) !== isBlank)
        .map(({ id }) => id),
    })),
  );
};
