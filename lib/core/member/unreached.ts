/** A member is *unreached* when its health checks run and it has never answered one, as in a subnet without a route to Systems Manager. */

import type { ClassifiedMember } from './classify.js';
import type { InstanceRecord } from './instance.js';

/** Whether the member's boot is overdue, and its checks have got no answer or could not run. */
export const hasNeverAnswered = ({ member, bucket, proving, noVerdict }: ClassifiedMember): boolean => {
  if (member.everHealthy) return false;
  if (proving) return noVerdict === true;
  if (bucket === 'unknown') return Boolean(member.unreached ?? member.unasked ?? member.checks);
  // This covers a member whose rollout has ended, and that is still `booting` because `Repair.Grace` is longer than
  // `HealthTimeout`.
  return bucket === 'booting' && member.checks?.unreached === true && member.unanswered === true;
};

/** Whether the last check ran, and the node gave no answer. A denied or throttled check is no such evidence. */
const lastCheckMissed = ({ member, proving }: ClassifiedMember): boolean =>
  (proving ? member.checks?.unreached : member.unreached) === true;

export const isUnresponsiveSinceBoot = (entry: ClassifiedMember): boolean =>
  hasNeverAnswered(entry) && (entry.pastGrace || entry.proving) && lastCheckMissed(entry);

/** Whether the node's agent was not Online, or returned no result. For a rollout's new instance, the rollout's own checks decide. */
export const nodeGaveNoAnswer = ({ proving, checks, unreached }: InstanceRecord): boolean =>
  (unreached ?? (proving !== undefined && checks?.unreached)) === true;

/** Whether the node has run its last health check, so its agent, its role and its network work. */
export const hasAnsweredLastCheck = (member: InstanceRecord): boolean =>
  member.state === 'running' &&
  !nodeGaveNoAnswer(member) &&
  (member.unasked ?? member.unstarted) === undefined;
