import { contentHash } from '../../../core/base/content-hash.js';
import type { Json } from '../../../core/base/json.js';
import type { Revision } from '../../../core/spec/group-spec.js';
import {
  EMPTY_TAG_SET,
  isTagSetRefusedAtLaunch,
  recordTagSetAccepted,
  recordTagSetInUse,
  recordTagSetRefused,
  type TaggingState,
  taggingStateFor,
} from '../../../core/tags/tagging.js';
import { revisionVariantsByTagSet } from '../../tag-sets.js';
import { type PassState, saveGroupRecord } from '../pass-state.js';

/** The field of a stored launch or volume request that identifies the version of `Tags` that it uses. */
interface TaggedOrder {
  readonly tags?: string;
}

const taggingFingerprint = (tagging: TaggingState | undefined): string =>
  contentHash((tagging ?? null) as Json);

export const saveTaggingState = async (
  state: PassState,
  tagging: TaggingState | undefined,
  asIntended: boolean,
): Promise<void> => {
  if (taggingFingerprint(tagging) !== taggingFingerprint(state.group.tagging))
    await saveGroupRecord(state, { tagging }, asIntended);
};

/**
 * Chooses the `Tags` for a new instance or volume: the group's current ones, whichever revision is launched. They are recorded
 * before the launch request, so that their keys can be removed later.
 * @returns the revision to render the request from, and the fields to store with the request.
 * @throws {ConflictError} when a user's command came in between.
 */
export const chooseLaunchTags = async (
  state: PassState,
  revision: Revision,
): Promise<{ readonly tagged: Revision; readonly ofOrder: TaggedOrder }> => {
  const { runtime, group } = state;
  const tagging = taggingStateFor(group, state.revision, runtime.clock.now());
  const usable =
    tagging === undefined ? [] : await revisionVariantsByTagSet(runtime, group, tagging, revision);
  const chosen = tagging && (usable.find(({ set }) => !isTagSetRefusedAtLaunch(tagging, set)) ?? usable[0]);
  if (tagging === undefined || chosen === undefined)
    return { tagged: { ...revision, spec: { ...revision.spec, tags: undefined } }, ofOrder: {} };
  await saveTaggingState(state, recordTagSetInUse(tagging, chosen.set), true);
  return { tagged: chosen.revision, ofOrder: chosen.set.source === undefined ? {} : { tags: chosen.set.id } };
};

/** Records that EC2 has accepted the tags with which an instance or a volume was created. */
export const recordAcceptedTags = async (
  state: PassState,
  { tags = EMPTY_TAG_SET.id }: TaggedOrder,
  created: 'instance' | 'volume',
): Promise<void> => {
  const { tagging } = state.group;
  if (tagging !== undefined)
    await saveTaggingState(state, recordTagSetAccepted(tagging, tags, created), false);
};

/**
 * Records a refused launch against its tags, and returns whether they are presumed to be the cause. If so, the next launch follows
 * without a back-off, with other tags. Only that retry can confirm it, because EC2's errors do not show whether a policy objects to
 * a tag.
 */
export const attributeRefusalToTags = async (
  state: PassState,
  { tags: id = EMPTY_TAG_SET.id }: TaggedOrder,
  revision: Revision,
  why: string,
): Promise<boolean> => {
  const { runtime, group } = state;
  const now = runtime.clock.now();
  const before = group.tagging && taggingStateFor(group, state.revision, now);
  if (before === undefined) return false;
  const usable = (await revisionVariantsByTagSet(runtime, group, before, revision)).map(({ set }) => set);
  const { tagging, blamed } = recordTagSetRefused(before, usable, { id, why, now });
  await saveTaggingState(state, tagging, false);
  return blamed;
};
