import { isRolloutRunning, isRolloutSuspended } from '../../../core/rollout.js';
import type { DeclaredVolume } from '../../../core/volumes/volume.js';
import { loadLastConvergedRevision, loadOlderRevisionsOfMembers } from '../look/observation-of.js';
import type { PassState } from '../pass-state.js';

/**
 * Returns the volumes declared by the earlier revisions from which a pet may be relaunched during a rollout. A cluster gets none:
 * its safety checks know only the currently declared volumes, so a member with an empty or stale one could start before those with
 * current data.
 */
export const volumesOfFallbackRevisions = async (state: PassState): Promise<readonly DeclaredVolume[]> => {
  const { rollout } = state.group;
  if (state.revision.quorum !== undefined || !(isRolloutRunning(rollout) || isRolloutSuspended(rollout)))
    return [];
  const revisions = [await loadLastConvergedRevision(state), ...(await loadOlderRevisionsOfMembers(state))];
  return revisions.some((it) => it?.quorum) ? [] : revisions.flatMap((it) => it?.volumes ?? []);
};
