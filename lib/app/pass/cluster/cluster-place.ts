import type { InstanceRecord } from '../../../core/member/instance.js';
import type { ClusterLocation } from '../../../ports/flavor.js';
import { clusterLocationOfRevision } from '../../health/ended-cluster.js';
import type { PassState } from '../pass-state.js';
import { publishPassEvent } from '../pass-state.js';

const placeOf = ({ runtime, revision }: PassState): ClusterLocation | undefined => {
  const place = clusterLocationOfRevision(runtime, revision);
  return place?.founds ? place : undefined;
};

const isTerminated = ({ goneAt, state }: InstanceRecord): boolean =>
  goneAt !== undefined || state === 'terminated';

/**
 * Handles a cluster that has not been created yet. An unreadable member list is then ignored, because there is no data to lose, so
 * members that never came up may be replaced. If the instance that claimed the cluster's creation is terminated, its claim is
 * released; that cannot create a second cluster, because a node must first write the cluster's ID.
 */
export const handleNotYetCreatedCluster = async (state: PassState): Promise<void> => {
  if (state.group.watch !== 'watched' || state.cluster?.kind === 'read') return;
  if (state.identity !== undefined || state.identityDoubt !== undefined) return;
  const ended = state.records.filter(isTerminated);
  const unread = state.cluster?.kind === 'unreadable';
  const place = ended.length === 0 && !unread ? undefined : placeOf(state);
  if (place === undefined) return;
  const { clusters } = state.runtime;
  const { founder, id: founded } = await clusters.claim(place.path);
  if (founded !== undefined) return;
  if (unread) state.cluster = undefined;
  if (state.runtime.observes) return;
  if (founder === undefined || !ended.some(({ id }) => id === founder)) return;
  const words = 'it was to found the cluster and is gone: another member may found it';
  await publishPassEvent(state, 'cluster.claim-released', words, { instance: founder });
  await clusters.releaseClaim(place.path);
};
