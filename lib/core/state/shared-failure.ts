import type { GroupStatus } from '../group/group-status.js';
import { type InstanceRecord, isLiveMember } from '../member/instance.js';

/** The reason that all unhealthy members have in common, or one example: reasons often differ only in an ID or a time. */
export const sharedFailureReason = (records: readonly InstanceRecord[]): GroupStatus['sharedFailure'] => {
  const failed = records.filter((it) => isLiveMember(it) && it.everHealthy && it.health === 'unhealthy');
  const reasons = failed.map(({ healthReason }) => healthReason).sort();
  const [first] = reasons;
  if (!first || reasons.length < 2) return undefined;
  const targetAnswer = failed.every((it) => it.targetAnswer) ? failed[0]?.targetAnswer : undefined;
  return {
    ...(targetAnswer && { targetAnswer }),
    why: `${reasons.length} are unhealthy for ${first === reasons.at(-1) ? 'the same reason' : 'reasons such as this'}: ${first}`,
  };
};
