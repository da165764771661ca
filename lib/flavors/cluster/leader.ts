import type { InstanceId } from '../../core/base/ids.js';
import type { ListedClusterMember } from '../../core/cluster/cluster.js';
import type { MembersWithCurrentData } from '../../core/cluster/current-members.js';
import { type ClusterMemberAnswer, memberStateText } from './answers.js';

/** The cluster's leadership, as derived from the members' answers (docs/internals/protocol/clusters.md#clusters-with-a-leader). */
export type ClusterLeadership =
  | { readonly kind: 'confirmed'; readonly leader: ClusterMemberAnswer }
  /** No member prints a usable list. */
  | { readonly kind: 'unnamed' }
  /** The lists name a leader that accepts no writes, or that may lack the cluster's data. */
  | { readonly kind: 'lost'; readonly reason: string }
  | { readonly kind: 'unconfirmed'; readonly reason: string; readonly outnumberedBy?: readonly InstanceId[] }
  | { readonly kind: 'several'; readonly reason: string; readonly leaders: readonly InstanceId[] };

/**
 * Returns the marker that a recovery leaves on its surviving member. It names the stored version of the list of members with the
 * newest data, so that the recovery overrides that version and no later one.
 */
export const quorumRecoveryMarker = (stored: MembersWithCurrentData | undefined): string =>
  `current-${stored?.version ?? 0}`;

/**
 * Returns the member on which a quorum recovery has run, if the stored list of members with the newest data does not reflect that
 * recovery yet.
 */
export const findRecoverySurvivor = (
  answers: readonly ClusterMemberAnswer[],
  stored: MembersWithCurrentData | undefined,
) =>
  answers.find(
    ({ stage, abandons }) => stage === 'started' && abandons.includes(quorumRecoveryMarker(stored)),
  );

/**
 * Returns a predicate for whether a member has the cluster's newest data. A replacement instance counts only if it has returned
 * with the data of the instance that it replaced.
 */
export function createNewestDataPredicate(
  answers: readonly ClusterMemberAnswer[],
  stored: MembersWithCurrentData | undefined,
): (answer: ClusterMemberAnswer) => boolean {
  const survivor = findRecoverySurvivor(answers, stored);
  // Whether a user has founded the cluster anew. Each address takes part in a founding only once, so a second founding instance at
  // one address means a new cluster.
  const isFoundedAgain = answers.some(
    ({ member, address, stage, detail }) =>
      stage === 'started' && detail === 'founding' && (stored?.members[address] ?? member.id) !== member.id,
  );
  return (answer) => {
    const { member, address, stage, detail } = answer;
    if (survivor !== undefined) return answer === survivor;
    if (stage === 'abandoned' || stage === 'held') return false;
    const origin = stage === 'started' && !answer.wasStale ? detail : undefined;
    if (stored === undefined || isFoundedAgain)
      return member.isEstablished === true || origin === 'founding' || origin === 'returned';
    const holder = stored.members[address];
    return holder === member.id || (holder !== undefined && origin === 'returned');
  };
}

export function clusterLeadershipOf(
  answers: readonly ClusterMemberAnswer[],
  stored: MembersWithCurrentData | undefined,
): ClusterLeadership {
  const running = answers.filter(({ member }) => !member.isDown);
  const at = (address: string) => running.find((answer) => answer.address === address);
  const named = [...new Set(answers.flatMap(leadersNamedBy))].sort();
  const [address, other] = named;
  if (address === undefined) return { kind: 'unnamed' };
  if (other !== undefined) return disagreement(named, at);
  const leader = at(address);
  if (leader === undefined)
    return { kind: 'lost', reason: `the lists name ${address} as the leader, which is not a running member` };
  const { id } = leader.member;
  if (leader.list?.kind !== 'usable') {
    const isDenied = leader.list?.kind === 'no quorum' || cannotLead(leader);
    const reason = `the lists name ${id} as the leader, but ${memberStateText(leader)}`;
    return { kind: isDenied ? 'lost' : 'unconfirmed', reason };
  }
  const isCurrent = createNewestDataPredicate(answers, stored);
  const namers = answers.filter(({ list }) => list?.kind === 'usable');
  // The members that gave no answer but may have the newest data. That includes a replacement at such a member's address, which may
  // have returned with its volume.
  const silent = running.filter(
    (answer) => answer.stage === 'silent' && (isCurrent(answer) || stored?.members[answer.address]),
  );
  // A silent member whose host has just failed only breaks a tie. It is not counted as stopped, because its server may still run.
  const hasFailed = silent.some(({ member }) => member.hasJustFailed);
  if (namers.length + Number(hasFailed) <= silent.length) {
    const ids = silent.map(({ member }) => member.id);
    const reason = `${id} leads, but ${ids.join(', ')} did not answer and may follow another leader: restore or stop ${silent.length === 1 ? 'it' : 'them'}`;
    return { kind: 'unconfirmed', reason, outnumberedBy: ids };
  }
  // The leader is not trusted unless a member with the newest data follows it, because a member that cannot follow may hold the
  // only copy of that data.
  if (!namers.some((answer) => isCurrent(answer) && memberListEntryOf(leader, answer)?.reachable))
    return { kind: 'lost', reason: `${id} leads, but was not among the members with the newest data` };
  return { kind: 'confirmed', leader };
}

/** The entry of a member in another member's usable list. */
export const memberListEntryOf = (
  { list }: ClusterMemberAnswer,
  { address }: ClusterMemberAnswer,
): ListedClusterMember | undefined =>
  list?.kind === 'usable' ? list.members.find((entry) => entry.address === address) : undefined;

const cannotLead = ({ stage }: ClusterMemberAnswer): boolean =>
  ['held', 'waiting', 'abandoned'].includes(stage);

/** Returns the started members with current data that name no leader, or a leader that waits for newer data. */
export function membersWithoutLeader(
  answers: readonly ClusterMemberAnswer[],
  stored: MembersWithCurrentData | undefined,
): readonly InstanceId[] {
  const held = answers.filter(({ stage }) => stage === 'held').map(({ address }) => address);
  return answers
    .filter(createNewestDataPredicate(answers, stored))
    .filter((it) => it.list?.kind === 'no quorum' || leadersNamedBy(it).some((at) => held.includes(at)))
    .map(({ member }) => member.id);
}

const leadersNamedBy = ({ list }: ClusterMemberAnswer): readonly string[] => {
  if (list?.kind === 'unusable') return list.leaders ?? [];
  return list?.kind === 'usable'
    ? list.members.filter(({ leader }) => leader).flatMap(({ address }) => address ?? [])
    : [];
};

/**
 * Returns the leadership when the lists name different leaders. A leader that is terminated or has stepped down may still be
 * listed, and does not count as a second one.
 */
function disagreement(
  named: readonly string[],
  at: (address: string) => ClusterMemberAnswer | undefined,
): ClusterLeadership {
  const mayLead = (answer: ClusterMemberAnswer) =>
    answer.stage === 'silent' || leadersNamedBy(answer).includes(answer.address);
  const leaders = named.flatMap((address) => at(address) ?? []).filter(mayLead);
  if (leaders.length < 2)
    return { kind: 'unconfirmed', reason: `the lists name different leaders: ${named.join(' and ')}` };
  const names = leaders.map(({ member, address }) => `${member.id} (${address})`);
  return {
    kind: 'several',
    reason: `${names.join(' and ')} are each listed as the leader`,
    leaders: leaders.map(({ member }) => member.id),
  };
}
