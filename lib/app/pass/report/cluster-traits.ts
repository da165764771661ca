import { fencedMemberIds } from '../../../core/cluster/abandoned.js';
import {
  type ClusterTraits,
  findRestoringMember,
  unresponsiveRestoringMember,
} from '../../../core/cluster/recovery.js';
import { findUnfoundedCluster } from '../../../core/revision/unfounded-cluster.js';
import { dataRecencyOf } from '../../../core/volumes/newest-data.js';
import { type LogArchive, recoveryMethodOf } from '../../../ports/flavor.js';
import { clusterLocationOfRevision } from '../../health/ended-cluster.js';
import { remainingRestoreSecondsByNode } from '../../health/restore-notes.js';
import type { PassState } from '../pass-state.js';
import { membersMovingShards } from './shard-problems.js';

/**
 * Returns whether a cluster with a log archive is new, being restored, or has had data (`founded`). The volumes' records are
 * checked too, because a destroy resets `status.current` but not them.
 */
const stageOf = (
  { group, revision }: PassState,
  { restore }: LogArchive,
): NonNullable<ClusterTraits['archive']> => {
  const hasData = group.volumes?.some(
    (it) => dataRecencyOf(it) > 0 && revision.volumes?.some(({ name }) => name === it.name),
  );
  if (hasData || group.status.current !== undefined) return 'founded';
  return restore === undefined ? 'new' : 'restoring';
};

/** Returns the facts about the cluster that the advice in `holdfast status` depends on; `undefined` if the members form no cluster. */
export const clusterFactsForAdvice = (state: PassState): ClusterTraits | undefined => {
  const { runtime, revision } = state;
  const { plugin, properties } = revision.spec.flavor;
  const flavor = runtime.flavors.find(plugin);
  const place = clusterLocationOfRevision(runtime, revision);
  const archive = flavor?.archive?.(properties);
  const known = state.group.refounding?.failure ? undefined : state.group.status.cluster?.restoring;
  const secondsLeft = remainingRestoreSecondsByNode(state.probed?.notes);
  const restoring = findRestoringMember(state, secondsLeft, known, runtime.clock.now());
  const silent = unresponsiveRestoringMember(state.records, state.group.refounding, secondsLeft);
  const unfounded = findUnfoundedCluster(state);
  const fenced = fencedMemberIds(state);
  return (
    place && {
      path: place.path,
      recovery: recoveryMethodOf(flavor, properties),
      restoresAlone: flavor?.restoresAlone?.(properties) ?? false,
      ...(restoring && { restoring }),
      ...(silent && { silentRestorer: silent }),
      ...(fenced && { fenced }),
      ...(archive && { archive: stageOf(state, archive) }),
      ...(unfounded && { unfounded }),
      ...(revision.quorum?.sharded && { shards: { moving: membersMovingShards(state) } }),
    }
  );
};
