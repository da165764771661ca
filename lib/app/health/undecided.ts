import { contentHash } from '../../core/base/content-hash.js';
import type { InstanceId } from '../../core/base/ids.js';
import type { ProbeAnswer } from '../../ports/flavor.js';
import { areStatusChecksInconclusive, type StatusChecks } from '../../ports/instance-provider.js';

const instancesWith = (
  answer: ProbeAnswer,
  holds: (checks: StatusChecks) => boolean,
): readonly InstanceId[] => {
  if (answer.kind === 'several') return answer.answers.flatMap((part) => instancesWith(part, holds));
  return answer.kind === 'status-checks'
    ? [...answer.checks].flatMap(([id, checks]) => (holds(checks) ? id : []))
    : [];
};

/** Returns the instances whose EC2 status checks are inconclusive: one has insufficient data, and neither has failed. */
export const inconclusiveStatusCheckIds = (answer: ProbeAnswer): readonly InstanceId[] =>
  instancesWith(answer, areStatusChecksInconclusive);

/** The instances that fail a status check of EC2. */
export const failedStatusCheckIds = (answer: ProbeAnswer): readonly InstanceId[] =>
  instancesWith(answer, ({ instance, system }) => instance === 'impaired' || system === 'impaired');

/**
 * Returns a hash of the instances with inconclusive status checks. A reconcile pass stores it, and the periodic sweep compares it
 * to detect a change.
 */
export const inconclusiveInstancesHash = (ids: Iterable<InstanceId>): string | undefined => {
  const sorted = [...ids].sort();
  return sorted.length === 0 ? undefined : contentHash(sorted);
};
