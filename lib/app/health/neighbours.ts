import type { GroupId } from '../../core/base/ids.js';
import type { Revision } from '../../core/spec/group-spec.js';
import { loadRevision } from '../load-revision.js';
import type { Runtime } from '../runtime.js';
import { undefinedIfGroupDamaged } from '../unless-damaged.js';
import { clusterLocationOfRevision, clusterPathIfGroupCanFound } from './ended-cluster.js';

/** Other groups with nodes in the same cluster, such as its workers. */
export const otherGroupsInCluster = async (
  runtime: Runtime,
  id: GroupId,
  revision: Revision,
): Promise<readonly GroupId[]> => {
  const path = clusterPathIfGroupCanFound(runtime, revision);
  if (path === undefined) return [];
  const found: GroupId[] = [];
  for (const { id: other, watch, status, revision: number } of await runtime.store.list()) {
    if (watch !== 'watched' || status.asksNodes === undefined || other === id) continue;
    const theirs = await undefinedIfGroupDamaged(
      loadRevision(runtime, { id: other, specHash: status.asksNodes, revision: number }),
    );
    if (theirs && clusterLocationOfRevision(runtime, theirs)?.path === path) found.push(other);
  }
  return found;
};
