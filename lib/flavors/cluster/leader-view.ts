import type { ClusterView } from '../../core/cluster/cluster.js';
import { type MembersWithCurrentData, nextCurrentMembers } from '../../core/cluster/current-members.js';
import { type ClusterMemberAnswer, memberStateText } from './answers.js';
import {
  clusterLeadershipOf,
  createNewestDataPredicate,
  findRecoverySurvivor,
  memberListEntryOf,
  membersWithoutLeader,
} from './leader.js';
import {
  type CanAdmitMember,
  clusterViewFromMemberLists,
  quorumLossFromStaleDataReason,
  unreadableClusterView,
} from './view.js';

/** The state of a cluster with `Quorum: leader`. Only a confirmed leader makes its member list readable. */
export function leaderClusterView(
  answers: readonly ClusterMemberAnswer[],
  declared: readonly string[],
  stored: MembersWithCurrentData | undefined,
): ClusterView {
  const leadership = clusterLeadershipOf(answers, stored);
  const isClaimed = answers.some(({ list }) => list?.kind === 'usable' || list?.claimsQuorum);
  const electors = membersWithoutLeader(answers, stored);
  const lost = (reason: string): ClusterView => ({
    kind: 'lost',
    reason,
    leaderless: true,
    ...(electors.length > 0 && { electors }),
    ...(isClaimed && { isClaimed }),
  });
  switch (leadership.kind) {
    case 'confirmed':
      return {
        ...clusterViewFromMemberLists(answers, declared, canAdmitReplica),
        current: currentAfter(answers, leadership.leader, stored),
        ...stuckIn(answers),
      };
    case 'lost':
      return lost(leadership.reason);
    case 'unconfirmed':
      return { ...leadership, kind: 'unreadable', hasMembers: true, mayServe: true };
    case 'several':
      return {
        kind: 'unreadable',
        reason: leadership.reason,
        hasMembers: true,
        mayServe: true,
        leaders: leadership.leaders,
      };
    case 'unnamed': {
      const isFounding =
        stored === undefined &&
        !answers.some(({ member, detail }) => member.isEstablished || detail === 'returned');
      const reason =
        quorumLossFromStaleDataReason(answers) ?? (isFounding ? undefined : whyLost(answers, declared));
      return reason === undefined ? unreadableClusterView(answers, isFounding) : lost(reason);
    }
  }
}

/**
 * Whether another replica may join, which it may only while no member copies data. A new member that is silent, failed or stuck
 * blocks no other, because an empty member cannot outvote the leader.
 */
const canAdmitReplica: CanAdmitMember = (answers, members) =>
  !answers.some(
    ({ member, address, stage, stuck }) =>
      !member.isEstablished &&
      !stuck &&
      (stage === 'starting' || stage === 'started') &&
      !members.some((entry) => entry.address === address && entry.reachable),
  );

/**
 * Returns the first replica that can never catch up with the leader. Only one is reported at a time, because fixing each needs a
 * copy that loads the leader.
 */
function stuckIn(answers: readonly ClusterMemberAnswer[]) {
  const [first] = answers
    .flatMap(({ member, address, stuck }) => (stuck ? { instance: member.id, address, reason: stuck } : []))
    .sort((a, b) => (a.address < b.address ? -1 : 1));
  return first && { stuck: first };
}

/**
 * Returns the members that have the newest data: those that the leader lists as healthy. An instance that has not started and was
 * not known to have that data is left out, because the leader's entry may be about the instance that it replaced.
 */
function currentAfter(
  answers: readonly ClusterMemberAnswer[],
  leader: ClusterMemberAnswer,
  stored: MembersWithCurrentData | undefined,
): MembersWithCurrentData {
  const wasCurrent = createNewestDataPredicate(answers, stored);
  const current = answers.filter(
    (answer) =>
      memberListEntryOf(leader, answer)?.reachable && (answer.stage === 'started' || wasCurrent(answer)),
  );
  const members = Object.fromEntries(current.map(({ address, member }) => [address, member.id]));
  return {
    ...nextCurrentMembers(stored, members, findRecoverySurvivor(answers, stored) !== undefined),
    leader: leader.address,
  };
}

/**
 * Returns why the cluster has no leader, or `undefined` if that is not certain. A failure of the user's `Members` command may only
 * be a bug in it, so it counts only when members with data are missing too.
 */
function whyLost(answers: readonly ClusterMemberAnswer[], declared: readonly string[]): string | undefined {
  if (answers.some(({ list }) => list?.kind === 'unusable' && list.claimsQuorum)) return undefined;
  const witness = answers.find(({ list }) => list?.kind === 'no quorum');
  if (witness !== undefined) return `${witness.member.id} reports no leader`;
  const failing = answers.find(({ exitCode = 0 }) => exitCode !== 0);
  const isReplaced = answers.some(
    ({ stage, address }) => (stage === 'waiting' || stage === 'held') && declared.includes(address),
  );
  return failing === undefined || !isReplaced
    ? undefined
    : `no member names a leader, and on ${failing.member.id} ${memberStateText(failing)}`;
}
