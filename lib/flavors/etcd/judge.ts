import type { InstanceId } from '../../core/base/ids.js';
import type { HealthReport } from '../../core/member/instance.js';
import type { FlavorMember, ProbeAnswer } from '../../ports/flavor.js';
import type { EtcdCheckAnswer, ListedEtcdMember } from './member-status.js';
import {
  type EtcdAnswersByNode,
  type EtcdVoterWithQuorum,
  etcdVotersWithQuorum,
  isEtcdLeader,
  isEtcdMemberUp,
  parseEtcdAnswers,
} from './witnesses.js';

/**
 * Returns each etcd member's health. A voter is healthy if it has just completed a quorum read and another such voter lists it, or
 * if its only peers are `old` (the unchecked members of an existing cluster that the group has joined). A member is unhealthy only
 * if all other such voters report it as not listed, a learner, or unable to read.
 */
export const judgeEtcdMembers = (
  members: readonly FlavorMember[],
  answer: ProbeAnswer,
  old: readonly string[] = [],
): ReadonlyMap<InstanceId, HealthReport> => {
  const answers = parseEtcdAnswers(answer);
  const witnesses = etcdVotersWithQuorum(answers);
  return new Map(members.map((member) => [member.id, reportOf(member, answers, witnesses, old)]));
};

const reportOf = (
  member: FlavorMember,
  answers: EtcdAnswersByNode,
  witnesses: readonly EtcdVoterWithQuorum[],
  old: readonly string[],
): HealthReport => {
  const own = answers.get(member.id);
  const address = member.privateIp ?? member.logicalId;
  const others = witnesses.filter(({ id }) => id !== member.id);
  const self = witnesses.find(({ id }) => id === member.id);
  if (self !== undefined) return reader(self, others, old);
  if (own?.kind === 'look' && own.look.reads)
    return unknown('it reads through a quorum, but members disagree about who is listed');
  const [witness] = others;
  if (witness === undefined || address === undefined) return unknown(unanswered(own));
  const entries = others.map(({ look }) => look.members.find((listed) => listed.address === address));
  return byOthers(entries, own, witness.id);
};

const reader = (
  { look }: EtcdVoterWithQuorum,
  others: readonly EtcdVoterWithQuorum[],
  old: readonly string[],
): HealthReport => {
  const voters = look.members.filter(({ votes, address = '' }) => votes && !old.includes(address)).length;
  if (others.length === 0 && voters > 1) return UNCONFIRMED;
  const leader = isEtcdLeader(look, look.self);
  const alarms = look.alarms.map((name) => `; alarm ${name}`).join('');
  return {
    health: 'healthy',
    reason: `${leader ? 'leader' : 'voter'}, reads through a quorum${alarms}`,
    ...(leader ? { leader } : {}),
  };
};

/** Judges a member that cannot read, or did not answer, by the reports of the others. */
const byOthers = (
  entries: readonly (ListedEtcdMember | undefined)[],
  own: EtcdCheckAnswer | undefined,
  witness: InstanceId,
): HealthReport => {
  const listed = entries.filter((entry) => entry !== undefined);
  if (listed.length === 0) return unhealthy(`not in the cluster, according to ${witness}`, own);
  if (listed.length < entries.length) return unknown('members disagree about whether it is listed');
  if (listed.every(({ state }) => state === 'unstarted'))
    return unhealthy(`listed, but never started, according to ${witness}`, own);
  if (listed.every(({ votes }) => !votes)) return unhealthy(`still a learner, according to ${witness}`, own);
  if (listed.every((entry) => !isEtcdMemberUp(entry)))
    return unhealthy(`listed, but ${witness} gets no answer from it`, own);
  return own === undefined ? UNHEARD : unknown(`${unanswered(own)}, though others reach it`);
};

/** The report for a silent member that other members reach, so that only its health check was lost. */
const UNHEARD: HealthReport = { health: 'unknown', reason: 'it did not answer', unanswered: true };

/**
 * The report for a member that reads through a quorum, but that no other member has confirmed. Only their answers are missing,
 * which is no reason to replace it.
 */
const UNCONFIRMED: HealthReport = {
  health: 'unknown',
  reason: 'it reads through a quorum; no other member confirmed that it is listed',
  unanswered: true,
};

const unknown = (reason: string): HealthReport => ({ health: 'unknown', reason });

const unhealthy = (reason: string, own: EtcdCheckAnswer | undefined): HealthReport => ({
  health: 'unhealthy',
  reason: own === undefined || own.kind === 'look' ? reason : `${reason}; ${own.reason}`,
});

const unanswered = (own: EtcdCheckAnswer | undefined): string => {
  if (own === undefined) return 'it did not answer';
  return own.kind === 'look'
    ? `it cannot read through a quorum: ${own.look.reason || 'no reason given'}`
    : own.reason;
};
