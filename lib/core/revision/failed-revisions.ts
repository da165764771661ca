import type { CommittedRevision } from '../group/group-record.js';
import type { Rollout, RolloutFailure } from '../rollout.js';
import type { Revision } from '../spec/group-spec.js';
import type { RevisionFacts } from './revision-standing.js';
import { hasRevisionConverged, trackRecordOfRevision } from './revision-standing.js';

/** The revisions whose rollout failed, by number. */
export const failedRevisions = (
  group: RevisionFacts,
  rollouts: readonly Rollout[],
): ReadonlyMap<number, RolloutFailure> =>
  new Map(
    group.history.flatMap(({ number }) => {
      const { failure } = trackRecordOfRevision(group, number, rollouts);
      return failure === undefined ? [] : [[number, failure]];
    }),
  );

/**
 * Returns the earlier revisions whose failure suggests that this new one will fail: those with the same config hash since that
 * config last converged. If the config has converged before, a later failure was due to its images, so only revisions with the
 * identical spec count.
 */
export const earlierAttemptsAtConfig = (
  group: RevisionFacts,
  { spec, specHash }: Revision,
): readonly CommittedRevision[] => {
  const same = group.history.filter(({ configHash }) => configHash === spec.configHash);
  const converged = same.findIndex(({ number }) => hasRevisionConverged(group, number));
  return converged < 0 ? same : same.slice(0, converged).filter((it) => it.specHash === specHash);
};
