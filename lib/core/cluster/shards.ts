/** The rules of a store whose members each have a part of the data (docs/internals/protocol/clusters.md#sharded-stores). */

import { getAtPath } from '../base/json-path.js';
import { unfinishedDataCopy } from '../member/copy.js';
import { type InstanceRecord, isLiveMember, wasEverHealthy } from '../member/instance.js';
import type { ShardMoveDetails } from '../problem/cause-facts/shard-facts.js';
import type { Revision } from '../spec/group-spec.js';
import { petsReturningWithData } from '../volumes/returning.js';
import { type ClusterView, isWaitingToJoin, memberRunsOnInstance } from './cluster.js';
import type { ClusterFacts } from './without-list.js';

/** Whether terminating the member could lose shards: it may hold some, and no replacement would inherit its volumes. */
export const mayTerminationLoseShards = (facts: ClusterFacts, member: InstanceRecord): boolean => {
  const { group, revision, volumes, cluster } = facts;
  if (!revision.quorum?.sharded || isWaitingToJoin(cluster, member)) return false;
  if (!wasEverHealthy(member) && !wasAdmitted(member) && !takesPartInCluster(cluster, member)) return false;
  return (
    member.logicalId === undefined || !petsReturningWithData(group, revision, volumes).has(member.logicalId)
  );
};

/**
 * Whether the member's turn to join has come. A store gives shards to a new member as soon as it joins, which may be a minute
 * before a health check sees it.
 */
const wasAdmitted = ({ copy }: InstanceRecord): boolean =>
  copy !== undefined && (!copy.queued || copy.endedAt !== undefined);

/**
 * Whether the cluster's member list shows the member as reachable or copying data. If so, the store's claim that all shards have a
 * copy may depend on this member.
 */
export const takesPartInCluster = (view: ClusterView | undefined, member: InstanceRecord): boolean =>
  view?.kind === 'read' &&
  view.members.some((it) => memberRunsOnInstance(member, it) && (it.reachable || it.copying));

/** Whether the member is `Copying` its shards away, because it is no longer declared, or is replaced without volumes. */
export const isMovingShardsAway = ({ quorum, spec, volumes }: Revision, member: InstanceRecord): boolean => {
  const copy = quorum?.sharded && isLiveMember(member) ? unfinishedDataCopy(member) : undefined;
  if (copy === undefined || copy.queued) return false;
  return !isDeclaredPet(spec, member) || (wasEverHealthy(member) && !volumes?.length);
};

export const isDeclaredPet = ({ allocation }: Revision['spec'], { logicalId }: InstanceRecord): boolean =>
  allocation.kind === 'logicalIds' && allocation.logicalIds.some((id) => id === logicalId);

/**
 * Returns the config key `NetworkInterfaceIds` if that setting no longer has an interface for this member, and an empty object
 * otherwise. The key is reported as part of the reason why the member moves its shards away.
 */
export const removedInterfaceConfigKey = (
  { spec, interfaces }: Revision,
  { logicalId }: InstanceRecord,
): ShardMoveDetails =>
  interfaces === undefined ||
  logicalId === undefined ||
  getAtPath(spec.instance.properties, ['NetworkInterfaceIds', logicalId])
    ? {}
    : { key: 'Instance.Properties.NetworkInterfaceIds' };

export const MAY_BE_LAST_SHARD_TEXT =
  'it may have the last copy of a shard: Members does not print "Complete": true';
