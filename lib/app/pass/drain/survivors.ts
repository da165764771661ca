/**
 * The voters of a destroyed group leave the member list while another group's voters stay, which would otherwise lose their quorum
 * (docs/internals/protocol/clusters.md#destroys).
 */

import type { InstanceId } from '../../../core/base/ids.js';
import type { VoterGroup } from '../../../core/cluster/shared-cluster.js';
import { isLiveMember } from '../../../core/member/instance.js';
import { STACK_TAG } from '../../../core/member/tags.js';
import { clusterAddressesToJoin } from '../../health/ended-cluster.js';
import {
  groupsRunSameClusterSoftware,
  mayGroupBeInMemberList,
  otherVoterGroups,
} from '../../other-groups.js';
import type { Runtime } from '../../runtime.js';
import type { PassState, RemainingClusterPeer } from '../pass-state.js';

/**
 * Reads the running members of the cluster's other groups into `state.survivors`. Call it before a drain is ordered or polled: a
 * destroy can begin, in this group or in another, at any time of a pass.
 */
export const readMembersOfRemainingGroups = async (state: PassState): Promise<void> => {
  const { runtime, group, revision } = state;
  state.survivors = undefined;
  // Members with volumes are not removed from the member list. A removed member would clear its volume when it returns, and could
  // create an empty cluster.
  if (group.watch !== 'destroying' || revision.quorum === undefined || revision.volumes?.length) return;
  if (!mayGroupBeInMemberList(runtime, state)) return;
  const survivors: RemainingClusterPeer[] = [];
  const own = new Set(state.records.filter(isLiveMember).flatMap(({ privateIp }) => privateIp ?? []));
  for (const other of await otherVoterGroups(runtime, revision)) {
    if (
      other.group.watch === 'destroying' ||
      !groupsRunSameClusterSoftware(runtime, revision, other.revision)
    )
      continue;
    if (!mayGroupBeInMemberList(runtime, other)) continue;
    const running = await runningIn(runtime, other);
    // A group that has one of this group's addresses is in another network, and is ignored. ZooKeeper's drain identifies servers by
    // address, and would remove that group's servers.
    if (!running.some(({ address }) => address !== undefined && own.has(address))) survivors.push(...running);
  }
  // If a remaining member is listed in `Join`, no survivors are set, because this group's members leave through those servers by
  // themselves.
  const isJoined = clusterAddressesToJoin(runtime, revision.spec).some((old) =>
    survivors.some((it) => it.address === old),
  );
  if (survivors.length > 0 && !isJoined) state.survivors = survivors;
};

/** Returns another group's running members. A member that is not healthy counts too, because it may be about to vote. */
const runningIn = async (
  runtime: Runtime,
  { group, records }: VoterGroup,
): Promise<readonly RemainingClusterPeer[]> => {
  if (group.watch === 'watched')
    return records
      .filter((it) => isLiveMember(it) && it.state === 'running' && !it.untagged)
      .map(({ id, privateIp, health }) => ({ id, address: privateIp, isHealthy: health === 'healthy' }));
  return (await runtime.instances.candidates([group.id]))
    .filter(({ state, tags }) => state === 'running' && tags[STACK_TAG] !== undefined)
    .map(({ id, privateIp }) => ({ id, address: privateIp, isHealthy: false }));
};

/**
 * Returns the members of the cluster's other groups that should run the removal of a destroyed group's member: the healthy ones, or
 * all if none is healthy.
 */
export const remainingNodesToRunDrain = (
  survivors: readonly RemainingClusterPeer[],
): readonly InstanceId[] => {
  const healthy = survivors.filter(({ isHealthy }) => isHealthy);
  return (healthy.length > 0 ? healthy : survivors).map(({ id }) => id).sort();
};
