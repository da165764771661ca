import {
  countMembersOnVolumes,
  hasGroupJoinedCluster,
  type VoterGroup,
} from '../../core/cluster/shared-cluster.js';
import { membersWithData } from '../../core/cluster/without-list.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { hasClusterOnRootDisks } from '../../core/group/stack-protection.js';
import { isLiveMember } from '../../core/member/instance.js';
import type { Revision } from '../../core/spec/group-spec.js';
import { truncatedListText } from '../../core/text/first-of.js';
import type { ApiResult } from '../api-types.js';
import { buildFlavorContext } from '../health/ask-flavor.js';
import {
  clusterAddressesToJoin,
  clusterLocationOfRevision,
  clusterPathIfGroupCanFound,
} from '../health/ended-cluster.js';
import { loadRevision } from '../load-revision.js';
import {
  groupsRunSameClusterSoftware,
  mayGroupBeInMemberList,
  otherGroupRevisions,
  otherVoterGroups,
} from '../other-groups.js';
import type { Runtime } from '../runtime.js';

type DestroyEffectsView = Pick<ApiResult<'Group.Destroy'>, 'Warnings' | 'RisksQuorum' | 'KeepsParameters'>;

/**
 * Returns what destroying a cluster's voters does to the cluster's data and to other groups. The groups in `together` are destroyed
 * at the same time.
 */
export const clusterEffectsOfDestroy = async (
  runtime: Runtime,
  group: GroupRecord,
  together: readonly string[],
): Promise<DestroyEffectsView> => {
  const revision = await loadRevision(runtime, group);
  const path = clusterPathIfGroupCanFound(runtime, revision);
  if (path === undefined) return {};
  const own = { group, revision, records: await runtime.store.instances(group.id) };
  const revisions = await otherGroupRevisions(runtime, [group.id]);
  const others = await otherVoterGroups(runtime, revision, revisions);
  const stays = (it: VoterGroup) => it.group.watch !== 'destroying' && !together.includes(it.group.id);
  const partners = others.filter((it) => groupsRunSameClusterSoftware(runtime, revision, it.revision));
  const staying = partners.filter(
    (it) => stays(it) && listedVoterCount(it) > 0 && mayGroupBeInMemberList(runtime, it),
  );
  const risk = quorumRisk(runtime, own, [own, ...partners.filter((it) => !stays(it))], staying);
  const continues = staying.some(hasGroupJoinedCluster);
  const dependents = revisions.filter(
    (it) =>
      !together.includes(it.spec.id) &&
      clusterPathIfGroupCanFound(runtime, it) !== path &&
      (namesMember(it, revision) || (!continues && usesCluster(runtime, it, path))),
  );
  const losesData =
    staying.length === 0 && hasClusterOnRootDisks(revision) && membersWithData(own.records).length > 0;
  const Warnings = [
    ...(losesData ? [`destroying ${group.id} deletes its cluster's data, which is on no volume`] : []),
    ...(risk === undefined ? [] : [risk]),
    ...(dependents.length === 0 ? [] : [dependentsText(own, dependents)]),
  ];
  const keeps = others.some((it) => stays(it) && (hasGroupJoinedCluster(it) || listedVoterCount(it) > 0));
  return {
    ...(Warnings.length > 0 && { Warnings }),
    ...(risk !== undefined && { RisksQuorum: true }),
    ...(keeps && { KeepsParameters: true }),
  };
};

/**
 * Returns how many voters a group has in the member list. An unwatched group has only the status of its last pass, so its declared
 * size counts.
 */
const listedVoterCount = (voters: VoterGroup): number =>
  voters.group.watch === 'watched'
    ? Math.max(voters.records.filter(isLiveMember).length, countMembersOnVolumes(voters))
    : voters.group.declared;

const healthyVoterCount = ({ group, records }: VoterGroup): number =>
  group.watch === 'watched'
    ? records.filter((it) => isLiveMember(it) && it.state === 'running' && it.health === 'healthy').length
    : group.declared;

const sumOverGroups = (groups: readonly VoterGroup[], count: (group: VoterGroup) => number): number =>
  groups.reduce((total, group) => total + count(group), 0);

const quorumRisk = (
  runtime: Runtime,
  own: VoterGroup,
  ending: readonly VoterGroup[],
  staying: readonly VoterGroup[],
): string | undefined => {
  const votersOf = (it: VoterGroup) =>
    Math.max(membersWithData(it.records).length, countMembersOnVolumes(it));
  if (staying.length === 0 || votersOf(own) === 0) return undefined;
  const isLost = [...ending, ...staying].some(({ group }) => group.status.quorumLost !== undefined);
  const keepsVotes = ({ revision }: VoterGroup) =>
    Boolean(revision.volumes?.length) && clusterAddressesToJoin(runtime, revision.spec).length === 0;
  const left = sumOverGroups(isLost ? ending : ending.filter(keepsVotes), votersOf);
  const [healthy, listed] = [
    sumOverGroups(staying, healthyVoterCount),
    sumOverGroups(staying, listedVoterCount),
  ];
  if (healthy * 2 > listed + left) return undefined;
  const [id, names] = [
    own.group.id,
    truncatedListText(
      staying.map(({ group }) => group.id),
      5,
    ),
  ];
  const counts = `${healthy} of ${listed + left} voters would be healthy`;
  if (isLost)
    return `destroying ${id} can leave ${names} without a quorum until a recovery: ${counts}, and no voter can be removed while the quorum is lost`;
  return healthy * 2 > listed
    ? `destroying ${id} can take the quorum from ${names}: ${counts}, because members with Volumes stay in the member list. Shrink ${id} or grow ${names} first`
    : `destroying ${id} can take the quorum from ${names}: ${counts}. Wait until the members of ${names} are healthy`;
};

/** Whether the other group has nodes in the cluster, as workers do, or is its client. */
const usesCluster = (runtime: Runtime, other: Revision, path: string): boolean => {
  const { plugin, properties } = other.spec.flavor;
  const used = runtime.flavors.find(plugin)?.usesCluster?.(properties, buildFlavorContext(runtime, other));
  return used === path || clusterLocationOfRevision(runtime, other)?.path === path;
};

/** Whether the other group's flavor names the address of a member, as in `Join` or in a user's command. */
const namesMember = (other: Revision, { spec: { allocation } }: Revision): boolean => {
  if (allocation.kind !== 'logicalIds') return false;
  const numbers = new Set(JSON.stringify(other.spec.flavor.properties).split(/[^0-9.]+/));
  return allocation.logicalIds.some((id) => id.includes('.') && numbers.has(id));
};

const dependentsText = ({ group }: VoterGroup, dependents: readonly Revision[]): string => {
  const names = truncatedListText(
    dependents.map(({ spec }) => `${spec.id} (${spec.flavor.plugin})`),
    10,
  );
  return dependents.length === 1
    ? `the group ${names} depends on ${group.id}, and can stop working without it`
    : `the groups ${names} depend on ${group.id}, and can stop working without it`;
};
