import type { GroupRecord } from '../../core/group/group-record.js';
import type { Revision } from '../../core/spec/group-spec.js';
import type { GroupSummary } from '../../ports/group-store.js';
import { clusterPathIfGroupCanFound } from '../health/ended-cluster.js';
import type { Runtime } from '../runtime.js';

export interface ClusterGroupContext {
  readonly runtime: Runtime;
  readonly group: GroupRecord;
  readonly revision: Revision;
}

/**
 * Returns the other groups whose members have the data of this group's cluster, including groups that are no longer managed. A
 * group with a different cluster ID under the same Parameter Store path is omitted, because its data must outlive a recovery of
 * this cluster.
 */
export const groupsSharingClusterData = async ({
  runtime,
  group,
  revision,
}: ClusterGroupContext): Promise<readonly GroupSummary[]> => {
  const path = revision.quorum && clusterPathIfGroupCanFound(runtime, revision);
  if (path === undefined) return [];
  const own = group.status.identity?.id;
  return (await runtime.store.list()).filter(
    ({ id, watch, status: { identity } }) =>
      id !== group.id &&
      watch !== 'destroying' &&
      identity?.path === path &&
      (own === undefined ? identity.conflict === undefined : identity.id === own),
  );
};
