import { isRolloutRunning, isRolloutSuspended } from '../../../core/rollout.js';
import type { DeclaredVolume } from '../../../core/volumes/volume.js';
import { loadLastConvergedRevision, loadOlderRevisionsOfMembers } from '../look/observation-of.js';
import type { PassState } from '../pass-state.js';

/**
 * The volumes of the earlier revisions that a pet can return with during a rollout. A cluster has none: its guards know only the
 * declared volumes, so a member with an empty or stale one would start before the members with current data.
 */
export const volumesOfFallbackRevisions = async (state: PassState): Promise<readonly DeclaredVolume[]> => {
  const { rollout } = state.group;
  if (state.revision.quorum !== undefined || !(isRolloutRunning(rollout) || isRolloutSuspended(rollout)))
    return [];
  const revisions = [await loadLastConvergedRevision(state), ...(await loadOlderRevisionsOfMembers(state))];
  return revisions.some((it) => it?.quorum) ? [] : revisions.flatMap((it) => it?.volumes ?? []);
};
