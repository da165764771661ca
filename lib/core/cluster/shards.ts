/** The rules of a store whose members each have a part of the data (docs/internals/protocol/clusters.md#sharded-stores). */

import { getAt } from '../base/json-path.js';
import { openCopy } from '../member/copy.js';
import { type InstanceRecord, isPresent, wasHealthy } from '../member/instance.js';
import type { MoveFacts } from '../problem/cause-facts/shard-facts.js';
import type { Revision } from '../spec/group-spec.js';
import { returningPlaces } from '../volumes/returning.js';
import { type ClusterView, isWaitingIn, runsOn } from './cluster.js';
import type { ClusterFacts } from './without-list.js';

/** The member may have shards, and no successor would get them with its volumes. */
export const takesShardsAlong = (facts: ClusterFacts, member: InstanceRecord): boolean => {
  const { group, revision, volumes, cluster } = facts;
  if (!revision.quorum?.sharded || isWaitingIn(cluster, member)) return false;
  if (!wasHealthy(member) && !wasAdmitted(member) && !takesPart(cluster, member)) return false;
  return member.logicalId === undefined || !returningPlaces(group, revision, volumes).has(member.logicalId);
};

/** A store gives shards to a new member as soon as it joins, which may be a minute before a health check sees it. */
const wasAdmitted = ({ copy }: InstanceRecord): boolean =>
  copy !== undefined && (!copy.queued || copy.endedAt !== undefined);

/** The list shows the member as healthy or copying, so `Complete` may rely on its shards. */
export const takesPart = (view: ClusterView | undefined, member: InstanceRecord): boolean =>
  view?.kind === 'read' && view.members.some((it) => runsOn(member, it) && (it.reachable || it.copying));

/** The member is `Copying` on its way out: it is no longer declared, or is replaced without volumes. */
export const isMovingAway = ({ quorum, spec, volumes }: Revision, member: InstanceRecord): boolean => {
  const copy = quorum?.sharded && isPresent(member) ? openCopy(member) : undefined;
  if (copy === undefined || copy.queued) return false;
  return !isDeclared(spec, member) || (wasHealthy(member) && !volumes?.length);
};

export const isDeclared = ({ allocation }: Revision['spec'], { logicalId }: InstanceRecord): boolean =>
  allocation.kind === 'logicalIds' && allocation.logicalIds.some((id) => id === logicalId);

/** For the cause of a move: the key of the group's network interfaces, if it no longer names one for the member. */
export const removedInterface = ({ spec, interfaces }: Revision, { logicalId }: InstanceRecord): MoveFacts =>
  interfaces === undefined ||
  logicalId === undefined ||
  getAt(spec.instance.properties, ['NetworkInterfaceIds', logicalId])
    ? {}
    : { key: 'Instance.Properties.NetworkInterfaceIds' };

export const MAY_BE_LAST_SHARD =
  'it may have the last copy of a shard: Members does not print "Complete": true';
