import { isJsonObject, type Json } from '../../../core/base/json.js';
import { isLiveMember } from '../../../core/member/instance.js';
import { jsonStringOrUndefined, runInstancesInputOf } from '../../../core/revision/candidate.js';
import { configHashOf } from '../../../core/spec/config-hash.js';
import type { Revision } from '../../../core/spec/group-spec.js';
import { tagSetId } from '../../../core/tags/tagging.js';
import { plural } from '../../../core/text/plural.js';
import { targetGroupName } from '../../../core/text/target-group-name.js';
import type { CommitEffects } from '../commit-effects.js';

/**
 * Returns the plan's lines about changed `Tags` and new target groups, which apply to running instances. If the commit needlessly
 * replaces instances, it adds a hint on how to keep them.
 */
export const explainInPlaceChanges = (commit: CommitEffects): readonly string[] =>
  [explainTags(commit), explainTargetGroups(commit), hintToAvoidRollout(commit)].filter(
    (line) => line !== undefined,
  );

const explainTags = ({ current, revision, record, records, adoption }: CommitEffects): string | undefined => {
  const stored = record?.watch === 'destroyed' ? undefined : current;
  if (tagSetId(stored?.spec.tags) === tagSetId(revision.spec.tags)) return undefined;
  const instances = records.filter(isLiveMember).length + adoption.ids.length;
  const volumes = record?.volumes?.length ?? 0;
  if (instances + volumes === 0) return undefined;
  const andVolumes = volumes === 0 ? '' : ` and ${plural(volumes, 'volume')}`;
  return `Updates the tags of ${plural(instances, 'instance')}${andVolumes} in place`;
};

/**
 * Warns that members which fail the health check of a newly added target group are replaced. A cluster with a leader gets no
 * warning: only the leader passes that check, so Holdfast does not use it as member health.
 */
const explainTargetGroups = ({ before, revision }: CommitEffects): string | undefined => {
  const added = (revision.targetGroups ?? []).filter((arn) => !before?.targetGroups?.includes(arn));
  if (added.length === 0 || revision.quorum?.leader || !revision.spec.repair.enabled) return undefined;
  return `Members that fail the health check of target group ${added.map(targetGroupName).join(' or ')} are replaced: make sure that its path and success codes fit`;
};

const TAG_KEYS = ['Instance.Properties.Tags', 'Flavor.Properties.Tags'];
const POOL_KEYS = [
  'Subnets',
  'InstanceTypes',
  'InstanceRequirements',
  'RunInstancesInput.SubnetId',
  'RunInstancesInput.InstanceType',
].map((key) => `Instance.Properties.${key}`);

const hintToAvoidRollout = ({
  before,
  revision,
  origin,
  isPlugin,
  rollsAnew,
  beginsRollout,
}: CommitEffects): string | undefined => {
  if (before === undefined || !rollsAnew || origin.again || origin.restart || isPlugin) return undefined;
  const changesOnly = (keys: readonly string[]) => hashWithout(keys, before) === hashWithout(keys, revision);
  if (changesOnly(TAG_KEYS))
    return 'Only tags change: to add or change tags in place, without replacing instances, undo this and use the key Tags, beside Instance';
  return beginsRollout && changesOnly(POOL_KEYS) && addsPools(poolsOf(before), poolsOf(revision))
    ? 'Only subnets or instance types are added: set Updating.Strategy to "opportunistic" to keep the running instances; only new ones then use the additions'
    : undefined;
};

const hashWithout = (keys: readonly string[], { properties }: Revision): string =>
  configHashOf(keys.reduce((rest, key) => withoutJsonPath(rest, key.split('.')), properties));

/**
 * Returns the JSON value without the key at this path. Missing parent objects are created, so that a value without the parent
 * equals one whose parent has just been emptied.
 */
const withoutJsonPath = (value: Json | undefined, [key = '', ...path]: readonly string[]): Json => {
  if (Array.isArray(value)) return value;
  const { [key]: inner, ...rest } = isJsonObject(value) ? value : {};
  return path.length === 0 ? rest : { ...rest, [key]: withoutJsonPath(inner, path) };
};

const poolsOf = (revision: Revision): ReadonlySet<string> => {
  const type = jsonStringOrUndefined(runInstancesInputOf(revision).InstanceType);
  return new Set(revision.pools.map(({ subnet, instanceType = type }) => `${subnet} ${instanceType}`));
};

const addsPools = (before: ReadonlySet<string>, after: ReadonlySet<string>): boolean =>
  after.size > before.size && [...before].every((pool) => after.has(pool));
