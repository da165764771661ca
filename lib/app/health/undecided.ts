import { contentHash } from '../../core/base/content-hash.js';
import type { InstanceId } from '../../core/base/ids.js';
import type { ProbeAnswer } from '../../ports/flavor.js';
import { isUndecided } from '../../ports/instance-provider.js';

/** The instances on which EC2's status checks have no verdict. */
export const undecidedIn = (answer: ProbeAnswer): readonly InstanceId[] => {
  if (answer.kind === 'several') return answer.answers.flatMap(undecidedIn);
  return answer.kind === 'status-checks'
    ? [...answer.checks].flatMap(([id, checks]) => (isUndecided(checks) ? id : []))
    : [];
};

/** A pass stores this, and the sweep compares it. */
export const undecidedDigest = (ids: Iterable<InstanceId>): string | undefined => {
  const sorted = [...ids].sort();
  return sorted.length === 0 ? undefined : contentHash(sorted);
};
