import type { StatusReport } from '../../../core/group/group-status.js';
import { imageForPool } from '../../../core/revision/candidate.js';
import { rolloutFailureOf } from '../../../core/rollout.js';
import { loadFormerRevision } from '../look/observation-of.js';
import type { PassState } from '../pass-state.js';

const failureText = ({ rollout, rolledBack }: StatusReport): string | undefined =>
  rollout?.problem?.name === 'rollout failed' ? rollout.problem.why : rolledBack?.details.why;

/**
 * Returns the image that a failed revision has introduced, so that groups which fail with the same new image can be reported as one
 * incident.
 */
export const imageOfFailedRevision = async (
  state: PassState,
  status: StatusReport,
): Promise<string | undefined> => {
  const { group, records } = state;
  const why = failureText(status);
  const failure = group.rollout && rolloutFailureOf(group.rollout);
  if (why === undefined || failure === undefined || failure.agent !== undefined) return undefined;
  if (why === failureText(group.status)) return group.status.failedImage;
  const failed = group.history.find(({ number }) => number === failure.revision);
  const culprit = records.find(({ id }) => id === failure.instance);
  // The image is not blamed if the failed instance has another config, as when an old member's drain has failed.
  if (culprit !== undefined && culprit.configHash !== failed?.configHash) return undefined;
  const [next = [], before = []] = await Promise.all(
    [failed, group.steady].map(async (entry) => {
      const revision = entry && (await loadFormerRevision(state, entry));
      return revision?.pools.flatMap((pool) => imageForPool(revision, pool) ?? []);
    }),
  );
  return next.find((image) => !before.includes(image));
};
