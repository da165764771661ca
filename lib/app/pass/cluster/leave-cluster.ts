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
 * Removes a destroyed group's nodes from its cluster's Parameter Store path, and deletes the parameters unless another group needs
 * them. The destroy may call this repeatedly, so parameters written after `endedAt` are kept: they belong to a new cluster with the
 * same name.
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
  // The parameters are kept, because another group's waiting members have certificates from this cluster's CA. If the cluster has
  // ended with this group, those members are allowed to create a new one.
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
  // An unmanaged group is looked up in EC2. If EC2 does not answer, the error propagates, and the destroy tries again later.
  if (group.watch !== 'watched') return !(await isVoterGroupAbandoned(runtime, other));
  return (
    hasGroupJoinedCluster(other) ||
    (clusterAddressesToJoin(runtime, revision.spec).length > 0 && records.some(isLiveMember))
  );
};

/**
 * Whether a destroy may update its cluster's Parameter Store path now. In observe-only mode it may not, so the destroy of a cluster
 * waits until that mode ends.
 */
export const mayCleanUpClusterParameters = ({ runtime, revision }: PassState): boolean =>
  !runtime.observes || clusterPathIfGroupCanFound(runtime, revision) === undefined;
