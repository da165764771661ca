import type { Revision } from '../../../core/spec/group-spec.js';
import { userHealthCheckOf } from '../../health/own-check.js';
import type { Runtime } from '../../runtime.js';
import type { CommitEffects } from '../commit-effects.js';

/**
 * Returns the plan's line for a commit that changes the `HealthCheck` while members still run an older config. Failing the new
 * check does not make those members unhealthy.
 */
export const explainWaivedCheck = (
  { before, revision, members }: CommitEffects,
  runtime: Runtime,
): readonly string[] => {
  const checkOf = (it: Revision) => userHealthCheckOf(runtime, it)?.id;
  if (before === undefined || members.outdated === 0) return [];
  const check = checkOf(revision);
  return check === undefined || check === checkOf(before)
    ? []
    : ["Until they are replaced, members that fail the new check are judged only by EC2's status checks"];
};
