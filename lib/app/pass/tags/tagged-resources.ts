import { type InstanceRecord, isLiveMember } from '../../../core/member/instance.js';
import type { TaggedResource } from '../../../core/tags/tag-changes.js';
import { type ResourceTags, tagsInProperties } from '../../../core/tags/tag-limits.js';
import { instanceAndFlavorTags } from '../../tag-sets.js';
import { loadFormerRevision } from '../look/observation-of.js';
import type { PassState } from '../pass-state.js';

/**
 * Returns the group's members and volumes with their current tags, and the IDs of those that this pass's EC2 reads omit. With
 * `needsBase`, it also computes the tags that each would have without `Tags`, which is needed when a key may have been removed.
 */
export const collectResourcesToTag = async (
  state: PassState,
  needsBase: boolean,
): Promise<{ readonly resources: readonly TaggedResource[]; readonly missed: readonly string[] }> => {
  const { group, records, listed, volumes = [], revision } = state;
  const usable = volumes.filter((it) => ['creating', 'available', 'in-use'].includes(it.state));
  const shownTags = new Map<string, ResourceTags>([...listed, ...usable].map(({ id, tags }) => [id, tags]));
  const resources: TaggedResource[] = [];
  const missed: string[] = [];
  const add = (id: string, base: ResourceTags) => {
    const shown = shownTags.get(id);
    if (shown === undefined) missed.push(id);
    else resources.push({ id, shown, base, isCreated: state.volumesCreated?.has(id) });
  };
  const bases = new Map<string, ResourceTags>();
  for (const member of records.filter(isLiveMember)) {
    const key = `${member.configHash} ${member.logicalId}`;
    if (needsBase && !bases.has(key)) bases.set(key, await baseOf(state, member));
    add(member.id, bases.get(key) ?? {});
  }
  const ofVolumes = tagsInProperties(revision.spec.instance.properties);
  for (const { id } of group.volumes ?? []) add(id, ofVolumes);
  return { resources, missed };
};

/**
 * Returns the tags that `Instance` and `Flavor` give a member. An outdated member gets back the values that it was launched with,
 * if the history still has its config.
 */
const baseOf = async (state: PassState, { configHash, logicalId }: InstanceRecord): Promise<ResourceTags> => {
  const { group, revision, runtime } = state;
  const isDeclared = configHash === revision.spec.configHash;
  const entry = isDeclared ? undefined : group.history.find((it) => it.configHash === configHash);
  const own = (entry && (await loadFormerRevision(state, entry))) ?? revision;
  const { allocation } = own.spec;
  const slots = allocation.kind === 'logicalIds' ? allocation.logicalIds : [];
  return instanceAndFlavorTags(runtime, own, slots.find((it) => it === logicalId) ?? slots[0]);
};
