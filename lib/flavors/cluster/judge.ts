import type { InstanceId } from '../../core/base/ids.js';
import type { ListedClusterMember } from '../../core/cluster/cluster.js';
import { stuckReplicaText } from '../../core/cluster/stuck-replica.js';
import type { HealthReport } from '../../core/member/instance.js';
import { type ClusterMemberAnswer, mayBeCopyingData, memberStateText, usableMemberLists } from './answers.js';
import type { ClusterLeadership } from './leader.js';

/**
 * Returns each member's health, from the member lists that the members print. A member is healthy if its own list is usable and all
 * usable lists show it as a healthy voter, and unhealthy if none does. With `Quorum: leader`, the lists count only when they
 * confirm a leader, and a replica need not vote.
 */
export function judgeClusterMembers(
  answers: readonly ClusterMemberAnswer[],
  leadership?: ClusterLeadership,
): ReadonlyMap<InstanceId, HealthReport> {
  const lists = leadership === undefined || leadership.kind === 'confirmed' ? usableMemberLists(answers) : [];
  return new Map(
    answers.map((answer) => {
      const entries = lists.map((list) => list.find(({ address }) => address === answer.address));
      const { member, printed, syntaxErrors } = answer;
      const report = reportOf(answer, entries, leadership);
      // Syntax errors in the user's commands are only added to the reason. They do not make the member unhealthy, because its
      // replacement would get the same commands.
      const reason = syntaxErrors === undefined ? report.reason : `${syntaxErrors}; ${report.reason}`;
      return [member.id, { ...report, reason, ...(printed ? { output: printed } : {}) }];
    }),
  );
}

/** Returns an unknown health that is no reason to terminate the member, even if it has never been healthy. */
const inconclusive = (reason: string): HealthReport => ({ health: 'unknown', reason, unanswered: true });

/** Returns one member's health. `entries` has the member's entry in each usable list. */
function reportOf(
  answer: ClusterMemberAnswer,
  entries: readonly (ListedClusterMember | undefined)[],
  leadership: ClusterLeadership | undefined,
): HealthReport {
  const { stage, list, hasGrace, member } = answer;
  const state = memberStateText(answer);
  // A member that waits for newer data, or is starting within its extended deadline, must not count as a failed launch.
  if (stage === 'held' || (stage === 'starting' && hasGrace && entries.length === 0))
    return inconclusive(state);
  if (stage === 'waiting') return inconclusive(`${state}${conditionOf(entries)}`);
  if (entries.length === 0 && list?.kind === 'usable' && leadership !== undefined && 'reason' in leadership)
    return inconclusive(`no leader is confirmed: ${leadership.reason}`);
  if (entries.length === 0)
    return stage === 'started' ? inconclusive(state) : { health: 'unknown', reason: state };
  if (stage === 'abandoned' || stage === 'failed') return { health: 'unhealthy', reason: state };
  // A replica that can never catch up is not replaced, because its replacement would get the same data.
  if (answer.stuck) return inconclusive(stuckReplicaText(answer.stuck));
  if (mayBeCopyingData(answer) && entries.some((entry) => entry?.copying))
    return inconclusive('copying data, or catching up');
  const good = entries.filter((entry) => entry?.reachable && (entry.votes || leadership !== undefined));
  if (good.length === 0) {
    const reason = list?.kind === 'usable' ? listedAs(entries) : `${listedAs(entries)}; ${state}`;
    return hasGrace && !member.isEstablished ? inconclusive(reason) : { health: 'unhealthy', reason };
  }
  if (good.length < entries.length) return inconclusive("the members' lists disagree about it");
  if (stage !== 'started' && stage !== 'silent' && !hasGrace) return { health: 'unknown', reason: state };
  if (list?.kind !== 'usable') return inconclusive(`listed as healthy, but ${state}`);
  return good.every((entry) => entry?.leader)
    ? { health: 'healthy', reason: 'leader', leader: true }
    : { health: 'healthy', reason: leadership === undefined ? 'voter' : 'replica' };
}

const conditionOf = (entries: readonly (ListedClusterMember | undefined)[]): string => {
  if (entries.length === 0) return ' once a usable list shows a quorum';
  return entries.some((entry) => entry !== undefined) ? ' once Remove has removed its predecessor' : '';
};

const listedAs = ([entry]: readonly (ListedClusterMember | undefined)[]): string => {
  if (entry === undefined) return 'not in the member list';
  return entry.reachable ? 'listed, but not as a voter' : 'listed as not healthy';
};
