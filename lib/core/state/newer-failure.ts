import { hasPoweredOffAtBoot } from '../cluster/servers-down.js';
import { type InstanceRecord, isLiveMember } from '../member/instance.js';
import { causeOfProblem, type Problem } from '../problem/problem.js';

/**
 * Returns the problem `launches failing` updated to the pet's latest instance, if that has shut itself down during boot. Its
 * failure is counted only after its grace period. Until then the advice would describe the earlier failure, whose cause may be
 * fixed.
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
