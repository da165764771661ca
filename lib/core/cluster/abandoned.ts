import type { GroupRecord } from '../group/group-record.js';
import type { StatusReport } from '../group/group-status.js';
import {
  type InstanceRecord,
  isLiveMember,
  isStoppingOrStopped,
  wasEverHealthy,
} from '../member/instance.js';
import { type ClusterView, memberRunsOnInstance } from './cluster.js';
import type { ClusterIdentity } from './identity.js';

interface Facts {
  readonly group: GroupRecord;
  readonly records: readonly InstanceRecord[];
  readonly cluster: ClusterView | undefined;
  readonly identity?: ClusterIdentity | undefined;
}

/**
 * Returns the members that predate a finished quorum recovery and have not joined the recovered cluster. They are reported until
 * the group converges.
 */
export const abandonedMembers = ({ group, records, cluster, identity }: Facts): StatusReport['abandoned'] => {
  const { refounding, status } = group;
  if (refounding?.survivor === undefined || cluster?.kind !== 'read') return undefined;
  const { at, id, survivor } = refounding;
  const hasFinished = id !== undefined || identity?.refoundedAt === at;
  if (!hasFinished || (status.unconvergedSince ?? Number.POSITIVE_INFINITY) > at) return undefined;
  const takesPart = (member: InstanceRecord) =>
    member.health === 'healthy' ||
    cluster.members.some((it) => memberRunsOnInstance(member, it) && (it.reachable || it.copying));
  const left = records.filter(
    (it) =>
      isLiveMember(it) && wasEverHealthy(it) && it.launchedAt < at && it.id !== survivor && !takesPart(it),
  );
  const idsOf = (some: readonly InstanceRecord[]) =>
    some
      .map((it) => it.id)
      .sort()
      .join(' ');
  const instances = idsOf(left.filter(({ state }) => !isStoppingOrStopped(state)));
  return left.length === 0 ? undefined : { resource: idsOf(left), ...(instances && { instances }) };
};
