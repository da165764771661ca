import { BLANK_TAG } from '../../../core/member/tags.js';
import type { PassState } from '../pass-state.js';
import { sendBatches } from '../tags/send-batches.js';

/**
 * Copies the record's `blank` to a tag during a destroy, because the stack may delete the table next. The tag is removed once the
 * group exists again. The next pass repeats a call that has failed, and nothing waits for it.
 */
export const tagBlankVolumes = async (state: PassState): Promise<void> => {
  const { watch, volumes: records = [] } = state.group;
  const isEnding = watch === 'destroying' || watch === 'destroyed';
  const wanted = new Map(records.map(({ id, blank }) => [id, isEnding && blank === true]));
  const toBecome = (isTagged: boolean) =>
    (state.volumes ?? [])
      .filter(({ id, tags }) => wanted.get(id) === isTagged && BLANK_TAG in tags !== isTagged)
      .map(({ id }) => id);
  await sendBatches(state, [
    { change: { kind: 'set', tags: { [BLANK_TAG]: 'true' } }, resources: toBecome(true) },
    { change: { kind: 'remove', keys: [BLANK_TAG] }, resources: toBecome(false) },
  ]);
};
