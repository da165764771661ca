import type { GroupId } from '../core/base/ids.js';
import { mapConcurrently } from '../core/base/in-flight.js';
import {
  countMembersOnVolumes,
  hasGroupJoinedCluster,
  type VoterGroup,
} from '../core/cluster/shared-cluster.js';
import type { Revision } from '../core/spec/group-spec.js';
import type { GroupSummary } from '../ports/group-store.js';
import { undefinedIfEc2Unavailable } from './commit/unoffered-zones.js';
import { clusterAddressesToJoin, clusterPathIfGroupCanFound } from './health/ended-cluster.js';
import { loadRevision } from './load-revision.js';
import type { Runtime } from './runtime.js';
import { undefinedIfGroupDamaged } from './unless-damaged.js';

type OtherGroupsRuntime = Pick<Runtime, 'flavors' | 'instances' | 'parser' | 'stack' | 'store' | 'volumes'>;

const READ_AT_ONCE = 16;

/**
 * The revisions of all other groups that may be in a cluster or use one, whether they are watched, unwatched or being destroyed. It
 * omits damaged groups, and watched ones that run no commands on their nodes.
 */
export const otherGroupRevisions = async (
  runtime: OtherGroupsRuntime,
  own: readonly GroupId[],
): Promise<readonly Revision[]> => {
  const others = (await runtime.store.list()).filter(({ id }) => !own.includes(id));
  const revisions = await mapConcurrently(READ_AT_ONCE, others, (it) =>
    undefinedIfGroupDamaged(revisionOf(runtime, it)),
  );
  return revisions.filter((it) => it !== undefined);
};

/**
 * Loads another group's revision, using the spec hash in its status where possible. That hash is current only for a managed group
 * whose current revision has been reconciled; otherwise the group's record is read.
 */
const revisionOf = async (runtime: OtherGroupsRuntime, { id, watch, revision, status }: GroupSummary) => {
  const specHash = status.asksNodes;
  if (watch === 'watched' && status.revision === revision)
    return specHash && loadRevision(runtime, { id, specHash, revision });
  const record = await runtime.store.read(id);
  return record && record.watch !== 'destroyed' ? loadRevision(runtime, record) : undefined;
};

/**
 * Returns the other groups whose members vote in this group's cluster, including unmanaged groups and those being destroyed. They
 * are found in the table, because the cluster's member list is incomplete without a quorum. An unmanaged group with neither
 * instances nor data is omitted, if EC2 confirms that.
 * @param others the result of `otherGroupRevisions`, if the caller has it.
 */
export const otherVoterGroups = async (
  runtime: OtherGroupsRuntime,
  revision: Revision,
  others?: readonly Revision[],
): Promise<readonly VoterGroup[]> => {
  const path = clusterPathIfGroupCanFound(runtime, revision);
  if (path === undefined) return [];
  const found: VoterGroup[] = [];
  for (const theirs of others ?? (await otherGroupRevisions(runtime, [revision.spec.id]))) {
    if (clusterPathIfGroupCanFound(runtime, theirs) !== path) continue;
    // The group's record is read again, because the list of groups is eventually consistent, and may still show a destroyed one.
    const group = await undefinedIfGroupDamaged(runtime.store.read(theirs.spec.id));
    if (group === undefined || group.watch === 'destroyed') continue;
    const records = (await undefinedIfGroupDamaged(runtime.store.instances(group.id))) ?? [];
    const other = { group, revision: theirs, records };
    if (!(await undefinedIfEc2Unavailable(isVoterGroupAbandoned(runtime, other)))) found.push(other);
  }
  return found;
};

/**
 * Whether a group is no longer managed, and has neither instances nor volumes with data. Both are looked up by their tags, because
 * the group's record can outlast them, as after a rename.
 */
export const isVoterGroupAbandoned = async (
  runtime: OtherGroupsRuntime,
  other: VoterGroup,
): Promise<boolean> => {
  const { group } = other;
  if (group.watch !== 'free' || (await runtime.instances.candidates([group.id])).length > 0) return false;
  if (countMembersOnVolumes(other) === 0) return true;
  const tagged = new Set((await runtime.volumes.kept(group.id, 'any')).map(({ id }) => id));
  const volumes = (group.volumes ?? []).filter(({ id }) => tagged.has(id));
  return countMembersOnVolumes({ ...other, group: { ...group, volumes } }) === 0;
};

/**
 * Whether the group's members are in the cluster's member list, or can enter it. They cannot if the flavor needs `Join` and the
 * group lacks it, as a copied document may.
 */
export const mayGroupBeInMemberList = (runtime: Pick<Runtime, 'flavors'>, voters: VoterGroup): boolean => {
  const { spec } = voters.revision;
  const needsJoin = runtime.flavors.find(spec.flavor.plugin)?.sharing?.(spec.flavor.properties)?.needsJoin;
  return !needsJoin || clusterAddressesToJoin(runtime, spec).length > 0 || hasGroupJoinedCluster(voters);
};

/**
 * Whether two groups run the same cluster software. Groups of different software may name one `Cluster` by mistake, and share no
 * member list.
 */
export const groupsRunSameClusterSoftware = (
  { flavors }: Pick<Runtime, 'flavors'>,
  ...pair: [Revision, Revision]
): boolean => {
  const [one, other] = pair.map(({ spec: { flavor } }) =>
    flavors.find(flavor.plugin)?.sharing?.(flavor.properties),
  );
  return one !== undefined && one.software === other?.software;
};
