import { hasPoweredOffAtBoot } from '../cluster/servers-down.js';
import { type InstanceRecord, isLiveMember } from '../member/instance.js';
import { causeOfProblem, type Problem } from '../problem/problem.js';

/**
 * Returns `launches failing` for the pet's next successor, if that one has turned itself off. Its failure is counted only after its grace,
 * and until then the steps would be those of the earlier failure, whose cause may be fixed.
 */
export const updateProblemToLatestFailure = (
  problem: Problem,
  records: readonly InstanceRecord[],
): Problem => {
  const { kind, retryAt } = causeOfProblem(problem);
  if (problem.name !== 'launches failing' || (kind !== 'volume-stuck' && kind !== 'never-healthy'))
    return problem;
  const { logicalId } = records.find(({ id }) => id === problem.instance) ?? {};
  const newer = records.find(
    (it) =>
      it.logicalId === logicalId && it.id !== problem.instance && isLiveMember(it) && hasPoweredOffAtBoot(it),
  );
  if (logicalId === undefined || newer === undefined) return problem;
  return {
    ...problem,
    why: `${problem.why}; its successor ${newer.id} has turned itself off`,
    instance: newer.id,
    cause: { kind: 'never-healthy', retryAt },
  };
};
