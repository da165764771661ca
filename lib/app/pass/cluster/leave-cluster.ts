/** The effects of a destroy on its cluster's parameters (docs/internals/protocol/clusters.md#destroys). */

import type { Instant } from '../../../core/base/ids.js';
import { hasGroupJoinedCluster, type VoterGroup } from '../../../core/cluster/shared-cluster.js';
import { isLiveMember } from '../../../core/member/instance.js';
import {
  clusterAddressesToJoin,
  clusterPathIfGroupCanFound,
  isAnyInstanceAlive,
} from '../../health/ended-cluster.js';
import { isVoterGroupAbandoned, otherVoterGroups } from '../../other-groups.js';
import type { PassState } from '../pass-state.js';

/**
 * Removes a destroyed group from its cluster's parameters, and deletes them unless another group needs them. The destroy may repeat
 * this while it waits, so parameters written after `endedAt` stay: they belong to the next cluster of that name.
 */
export const cleanUpClusterParameters = async (state: PassState, endedAt: Instant): Promise<void> => {
  const { runtime, group, revision, records } = state;
  const { clusters } = runtime;
  const path = clusterPathIfGroupCanFound(runtime, revision);
  if (path === undefined) return;
  const own = new Set(records.map(({ id }) => id));
  await clusters.forget(path, [...own]);
  const others = await otherVoterGroups(runtime, revision);
  for (const other of others) if (await isInCluster(state, other)) return;
  const speakers = (await clusters.speakers(path)).filter((id) => !own.has(id));
  if (await isAnyInstanceAlive(runtime, speakers)) return;
  const waiting = others.flatMap((it) => it.records);
  if (!waiting.some(isLiveMember)) return clusters.remove(path, endedAt);
  // The waiting members have certificates of this cluster's CA, so the parameters stay. They found a new cluster if the old one has
  // ended with this group.
  const { id, founder } = await clusters.claim(path);
  const wasOurs =
    hasGroupJoinedCluster({ group, revision, records }) || records.some((it) => it.id === founder);
  if (id !== undefined && wasOurs && !waiting.some((it) => it.id === founder)) await clusters.unfound(path);
};

/**
 * Whether another group still needs the cluster's parameters. A group that is down or unwatched is still in its cluster. A group
 * that is being destroyed deletes the parameters itself.
 */
const isInCluster = async ({ runtime }: PassState, other: VoterGroup): Promise<boolean> => {
  const { group, revision, records } = other;
  if (group.watch === 'destroying') return records.some(isLiveMember);
  // If EC2 does not answer, this throws and the destroy tries again.
  if (group.watch !== 'watched') return !(await isVoterGroupAbandoned(runtime, other));
  return (
    hasGroupJoinedCluster(other) ||
    (clusterAddressesToJoin(runtime, revision.spec).length > 0 && records.some(isLiveMember))
  );
};

/**
 * Whether a destroy may update its cluster's parameters. A control plane that only observes deletes none, so the destroy of a
 * cluster waits until it may act.
 */
export const mayCleanUpClusterParameters = ({ runtime, revision }: PassState): boolean =>
  !runtime.observes || clusterPathIfGroupCanFound(runtime, revision) === undefined;
