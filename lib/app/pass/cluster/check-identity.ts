import {
  clusterIdentityAfterCheck,
  identityConflictText,
  liveClusterIdentity,
} from '../../../core/cluster/identity.js';
import { membersWithData } from '../../../core/cluster/without-list.js';
import type { GroupStatus } from '../../../core/group/group-status.js';
import { clusterPathIfGroupCanFound } from '../../health/ended-cluster.js';
import type { PassState } from '../pass-state.js';
import { retryLaterIfCallFails } from '../unless-call-fails.js';

/**
 * Compares the cluster ID in Parameter Store with the one in the group's status. If they differ, the member list may belong to a
 * second, empty cluster, so it is treated as unreadable.
 */
export const checkClusterIdentity = async (state: PassState): Promise<void> => {
  const { runtime, revision, group, records, cluster: view } = state;
  const path = revision.quorum && clusterPathIfGroupCanFound(runtime, revision);
  state.identityDoubt = undefined;
  if (group.watch !== 'watched') return;
  const known = path === undefined ? undefined : liveClusterIdentity(state.identity, path, records);
  state.identity = known;
  if (path === undefined || (known === undefined && membersWithData(records).length === 0)) return;
  const compare = async () => {
    const { id: named } = await runtime.clusters.claim(path);
    // If the ID has changed, the group's record is read again, because a recovery takes no lease, and may have begun during this
    // pass.
    const { refounding } = (known && named !== known.id && (await runtime.store.read(group.id))) || group;
    const { configHash } = revision.spec;
    const now = runtime.clock.now();
    state.identity = clusterIdentityAfterCheck(known, {
      path,
      named,
      view,
      records,
      configHash,
      refounding,
      now,
    });
  };
  const isRead = await retryLaterIfCallFails(state, compare());
  const { identity } = state;
  if (isRead && identity?.conflict === undefined) return;
  const reason = identity?.conflict
    ? identityConflictText(identity)
    : `the parameter ${path}/cluster cannot be read`;
  state.identityDoubt = reason;
  // With conflicting IDs, the servers may still be serving clients: a node that finds another ID in Parameter Store answers as if
  // its server were down.
  const mayServe = view?.kind !== 'unreadable' || view.mayServe || identity?.conflict !== undefined;
  if (view?.kind !== 'lost')
    state.cluster = { kind: 'unreadable', reason, hasMembers: true, ...(mayServe && { mayServe }) };
};

export const clusterIdentityStatus = ({
  group,
  revision,
  identity,
}: PassState): Pick<GroupStatus, 'identity'> => {
  if (identity === undefined || revision.quorum === undefined) return {};
  if (group.watch === 'destroying' || group.watch === 'destroyed') return {};
  return { identity: group.watch === 'watched' ? identity : { ...identity, wasUnwatched: true } };
};
