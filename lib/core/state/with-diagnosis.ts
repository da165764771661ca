import type { StatusReport } from '../group/group-status.js';
import type { Cause } from '../problem/cause.js';
import { causeOf, type Problem, type ProblemName } from '../problem/problem.js';

const OF_ROLLOUT: readonly ProblemName[] = ['rollout failed', 'rollout stuck', 'rollout stopped'];

/** Adds what the last pass found out about the rollout and about a rollback. A rollback that is known to fail is not offered. */
export const withDiagnosis = (
  given: Problem,
  { rolloutCause, rollbackCheck, failedImage, toKeep, breakerFollowsRelease }: StatusReport,
): Problem => {
  const problem: Problem =
    given.name === 'breaker open' && breakerFollowsRelease ? { ...given, canRollBack: true } : given;
  const because: Cause | undefined = OF_ROLLOUT.includes(problem.name) ? rolloutCause : undefined;
  const isOfImage = failedImage !== undefined && ['rollout failed', 'rolled back'].includes(problem.name);
  const withImage = isOfImage
    ? { ...problem, cause: { resource: failedImage, ...causeOf(problem) } }
    : problem;
  const isOfRevision = OF_ROLLOUT.includes(problem.name) || causeOf(problem).kind === 'never-healthy';
  const explained = {
    ...(because === undefined ? withImage : { ...problem, because }),
    ...(isOfRevision && toKeep && { toKeep }),
  };
  if (!problem.canRollBack || rollbackCheck?.why === undefined) return explained;
  const { canRollBack: _, ...rest } = explained;
  return { ...rest, why: `${problem.why}; a rollback would not help: ${rollbackCheck.why}` };
};
