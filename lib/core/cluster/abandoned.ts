/** The members that a recovery has left out (docs/internals/protocol/clusters.md#one-cluster-after-a-recovery). */

import type { InstanceId } from '../base/ids.js';
import type { GroupRecord } from '../group/group-record.js';
import type { StatusReport } from '../group/group-status.js';
import {
  type InstanceRecord,
  isLiveMember,
  isStoppingOrStopped,
  wasEverHealthy,
} from '../member/instance.js';
import { type ClusterView, memberRunsOnInstance } from './cluster.js';
import { CLUSTER_ID_PATTERN, type ClusterIdentity, type ClusterRecoveryOrRestore } from './identity.js';
import type { RecoveredCluster } from './recovery.js';

interface Facts {
  readonly group: Pick<GroupRecord, 'refounding'>;
  readonly records: readonly InstanceRecord[];
  readonly cluster: ClusterView | undefined;
  readonly identity?: ClusterIdentity | undefined;
}

/** The most members that a recovery stores, because the group's record has a size limit. */
const MAX_LEFT_OUT_MEMBERS = 20;

/** Returns the members that a recovery from `survivor` leaves out. Those that have been healthy come first, since they have data. */
export const membersLeftOutBy = (
  survivor: InstanceId,
  records: readonly InstanceRecord[],
): readonly InstanceId[] =>
  records
    .filter((it) => isLiveMember(it) && it.id !== survivor)
    .sort((a, b) => Number(wasEverHealthy(b)) - Number(wasEverHealthy(a)) || (a.id < b.id ? -1 : 1))
    .slice(0, MAX_LEFT_OUT_MEMBERS)
    .map(({ id }) => id);

const leftOutMembers = ({ group, records }: Facts): readonly InstanceRecord[] =>
  records.filter((it) => isLiveMember(it) && group.refounding?.leftOut?.includes(it.id));

/** Whether the member list shows the member as reachable, or as copying the data. */
const isListedAsWorking = (member: InstanceRecord, cluster: ClusterView | undefined): boolean =>
  cluster?.kind === 'read' &&
  cluster.members.some((it) => memberRunsOnInstance(member, it) && (it.reachable || it.copying));

const survivorServesAlone = (facts: Facts): boolean => {
  const works = (member: InstanceRecord) => isListedAsWorking(member, facts.cluster);
  const survivor = facts.records.find(({ id }) => id === facts.group.refounding?.survivor);
  return survivor !== undefined && works(survivor) && !leftOutMembers(facts).some(works);
};

/**
 * Whether the stored recovery may have replaced the cluster. After a failure without a known ID, only a member list with the survivor
 * and none of the others shows that: a command whose result was lost can still finish.
 */
const mayHaveReplacedCluster = (facts: Facts): boolean => {
  const { id, failure } = facts.group.refounding ?? {};
  return id !== undefined || failure === undefined || survivorServesAlone(facts);
};

/**
 * Returns the left-out members whose servers may still run. A replica that follows the recovered leader is spared, because that leader
 * may accept writes only while it has a replica.
 */
export const membersToFence = (facts: Facts): readonly InstanceRecord[] => {
  const { group, cluster } = facts;
  const follows = (member: InstanceRecord) =>
    cluster?.kind === 'read' && cluster.current !== undefined && isListedAsWorking(member, cluster);
  return mayHaveReplacedCluster(facts)
    ? leftOutMembers(facts).filter((it) => !group.refounding?.fenced?.includes(it.id) && !follows(it))
    : [];
};

/**
 * Returns the cluster that the recovery has published, if the SSM parameter names it. Any other value stops no member, because the
 * parameter may have been lost or overwritten.
 */
export const recoveredClusterOf = (facts: Facts, named: string | undefined): RecoveredCluster | undefined => {
  const { id, from, open, failure } = facts.group.refounding ?? {};
  if (named === undefined || !CLUSTER_ID_PATTERN.test(named)) return undefined;
  const isPublished = id === undefined ? from !== undefined && named !== from : named === id;
  const isConfirmed = (open ?? failure) === undefined || survivorServesAlone(facts);
  return isPublished ? { id: named, isConfirmed } : undefined;
};

/** Returns the stored recovery without its failure and its left-out members, if it has these and every member works again. */
export const settledRecovery = (
  facts: Facts,
  { canFence }: { readonly canFence: boolean },
): ClusterRecoveryOrRestore | undefined => {
  const { group, records, cluster } = facts;
  if (group.refounding === undefined || cluster?.kind !== 'read') return undefined;
  const { leftOut, fenced: _, failure, ...settled } = group.refounding;
  const works = (it: InstanceRecord) => it.health === 'healthy' && isListedAsWorking(it, cluster);
  const hasWorkLeft =
    settled.open !== undefined || (canFence && failure === undefined && membersToFence(facts).length > 0);
  return (leftOut ?? failure) !== undefined && !hasWorkLeft && records.filter(isLiveMember).every(works)
    ? settled
    : undefined;
};

/** Returns the IDs of the left-out members whose servers were stopped, separated by spaces, if the cluster gives no member list. */
export const fencedMemberIds = (facts: Facts): string =>
  leftOutMembers(facts)
    .filter(
      (it) =>
        facts.cluster?.kind !== 'read' &&
        wasEverHealthy(it) &&
        facts.group.refounding?.fenced?.includes(it.id),
    )
    .map(({ id }) => id)
    .sort()
    .join(' ');

/** Returns the left-out members that have not joined the recovered cluster, for `status`. */
export const abandonedMembers = (facts: Facts): StatusReport['abandoned'] => {
  const { group, cluster, identity } = facts;
  const { refounding } = group;
  if (refounding === undefined || cluster?.kind !== 'read') return undefined;
  const isReplaced =
    refounding.id !== undefined ||
    (identity?.refoundedAt === refounding.at && identity.id !== refounding.from);
  const left = leftOutMembers(facts).filter(
    (it) => wasEverHealthy(it) && it.health !== 'healthy' && !isListedAsWorking(it, cluster),
  );
  if (!isReplaced || left.length === 0) return undefined;
  const idsOf = (some: readonly InstanceRecord[]) =>
    some
      .map((it) => it.id)
      .sort()
      .join(' ');
  const instances = idsOf(
    left.filter(({ id, state }) => !isStoppingOrStopped(state) && !refounding.fenced?.includes(id)),
  );
  return { resource: idsOf(left), ...(instances && { instances }) };
};
