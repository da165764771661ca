import type { GroupId, LogicalId } from '../core/base/ids.js';
import type { GroupRecord } from '../core/group/group-record.js';
import type { Revision } from '../core/spec/group-spec.js';
import {
  hasMetadataTags,
  isMetadataSafeTagKey,
  maxDeclaredTags,
  type ResourceTags,
  tagsInProperties,
} from '../core/tags/tag-limits.js';
import {
  type TaggingState,
  type TagSet,
  taggingStateFor,
  tagSetId,
  tagSetOf,
  tagSetsForLaunch,
} from '../core/tags/tagging.js';
import { buildFlavorContext } from './health/ask-flavor.js';
import type { Runtime } from './runtime.js';

export const loadTagsOfTagSet = async (
  { store }: Runtime,
  group: GroupId,
  { source }: TagSet,
): Promise<ResourceTags> =>
  source === undefined ? {} : tagsInProperties((await store.spec(group, source.specHash))?.properties);

/** The tags that `Instance` and `Flavor` give an instance of this revision. */
export const instanceAndFlavorTags = (
  runtime: Runtime,
  revision: Revision,
  slot: LogicalId | undefined,
): ResourceTags => {
  const { instance, flavor } = revision.spec;
  const context = buildFlavorContext(runtime, revision);
  return {
    ...tagsInProperties(instance.properties),
    ...runtime.flavors.find(flavor.plugin)?.prepare(flavor.properties, context, slot).tags,
  };
};

/** One version of the group's `Tags`, with a copy of the revision that launches with those tags. */
export interface TaggedRevision {
  readonly set: TagSet;
  readonly revision: Revision;
}

/**
 * Returns a copy of the revision for each version of the group's `Tags` that it may be launched with, best first. The result is
 * never empty.
 */
export const revisionVariantsByTagSet = async (
  runtime: Runtime,
  group: Pick<GroupRecord, 'createdAgain'>,
  tagging: TaggingState,
  revision: Revision,
): Promise<readonly TaggedRevision[]> => {
  const { spec } = revision;
  const found: TaggedRevision[] = [];
  for (const set of tagSetsForLaunch(group, tagging)) {
    const tags = set.id === tagSetId(spec.tags) ? spec.tags : await loadTagsOfTagSet(runtime, spec.id, set);
    if (tags === spec.tags || tagsFitRevision(runtime, revision, tags ?? {}))
      found.push({ set, revision: { ...revision, spec: { ...spec, tags } } });
  }
  return found.length > 0 ? found : [{ set: tagSetOf(revision), revision }];
};

/**
 * Returns copies of `revision` with each version of `Tags` that a real launch might use while `declared` is current, best first, so
 * that dry runs can try them.
 */
export const revisionsForDryRun = async (
  runtime: Runtime,
  group: Pick<GroupRecord, 'createdAgain' | 'tagging'>,
  declared: Revision,
  revision: Revision,
): Promise<readonly Revision[]> => {
  const tagging = taggingStateFor(group, declared, runtime.clock.now());
  if (tagging === undefined) return [revision];
  return (await revisionVariantsByTagSet(runtime, group, tagging, revision)).map((it) => it.revision);
};

/**
 * Whether these tags stay within the revision's limits on the number and the keys of tags. A commit has validated them only with
 * the revision that declared them.
 */
const tagsFitRevision = (runtime: Runtime, revision: Revision, tags: ResourceTags): boolean => {
  const { allocation, instance, warm } = revision.spec;
  const slot = allocation.kind === 'logicalIds' ? allocation.logicalIds[0] : undefined;
  const count = Object.keys({ ...instanceAndFlavorTags(runtime, revision, slot), ...tags }).length;
  return (
    count <= maxDeclaredTags((warm ?? revision.volumes) !== undefined) &&
    (!hasMetadataTags(instance.properties) || Object.keys(tags).every(isMetadataSafeTagKey))
  );
};
