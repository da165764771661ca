import type { ListedClusterMember } from '../../core/cluster/cluster.js';
import { STUCK_REPLICA_REASONS, type StuckReplicaReason } from '../../core/cluster/stuck-replica.js';
import type { FlavorMember, NodeOutput, ProbeAnswer } from '../../ports/flavor.js';
import { COMMAND_TIMEOUT_SECONDS } from './documents.js';
import { type ParsedMemberList, parseLeaderMemberList, parseMajorityMemberList } from './member-list.js';
import type { QuorumMode } from './quorum.js';

const STAGES = ['booting', 'held', 'waiting', 'starting', 'failed', 'started'] as const;

/** One member and its answer to `look.sh`. */
export interface ClusterMemberAnswer {
  readonly member: FlavorMember;
  readonly address: string;
  /** `held`: it waits for a member with newer data. `silent`: no readable answer. `abandoned`: a recovery on another member has left it out. */
  readonly stage: (typeof STAGES)[number] | 'silent' | 'abandoned';
  /** A phrase when `booting` or `failed`, and maybe when `starting`. When `started`, why it could: `founding`, `admitted` or `returned`. */
  readonly detail: string;
  /** It is `starting`, and restores an archive first. */
  readonly isRestoring: boolean;
  /** It has not started, and has data that a recovery can use. */
  readonly hasOldData: boolean;
  /** It started although another member had newer data. */
  readonly wasStale: boolean;
  /** It is making up for the time that it waited. */
  readonly hasGrace: boolean;
  /** The words that a recovery on this member has left: the instances that it left out, and its `recoveryMark`. */
  readonly abandons: readonly string[];
  /** The user's commands that are not valid bash, with bash's messages. */
  readonly syntaxErrors?: string;
  /** The rest is set when it has `started`. */
  readonly list?: ParsedMemberList;
  /** Its own log shows that it can never catch up. Only the `Members` of `postgres` says so. */
  readonly stuck?: StuckReplicaReason | undefined;
  readonly exitCode?: number;
  readonly output?: string;
  readonly printed?: string;
}

export function parseMemberAnswers(
  members: readonly FlavorMember[],
  answer: ProbeAnswer,
  mode: QuorumMode = 'majority',
): readonly ClusterMemberAnswer[] {
  const outputs = answer.kind === 'output' ? answer.byInstance : undefined;
  const all = members.map((member) => ({ member, fields: fieldsOf(outputs?.get(member.id)) }));
  const abandoned = new Set(all.flatMap(({ fields }) => abandonedIn(fields)));
  const established = members.filter(({ id, isEstablished }) => isEstablished && !abandoned.has(id));
  const withData = all.flatMap(({ member, fields }) =>
    !abandoned.has(member.id) && (member.isEstablished || fields.get('stage') === 'started returned')
      ? member
      : [],
  );
  // Members that have returned with their volumes can restore a quorum without any member that has been healthy.
  const majorityList = (output: string, address: string): ParsedMemberList => {
    const among = (some: readonly FlavorMember[]) =>
      parseMajorityMemberList(
        output,
        address,
        some.map(flavorMemberAddress),
        members.map(flavorMemberAddress),
        mode === 'shards',
      );
    const list = among(established);
    const wider = list.kind === 'unusable' && withData.length > established.length ? among(withData) : list;
    return wider.kind === 'usable' ? wider : list;
  };
  return all.map(({ member, fields }): ClusterMemberAnswer => {
    const [word, detail] = firstWord(fields.get('stage') ?? '');
    const isRestoring = word === 'restoring';
    const stage = isRestoring ? 'starting' : (STAGES.find((it) => it === word) ?? 'silent');
    const address = flavorMemberAddress(member);
    const known = {
      member,
      address,
      detail: detail.slice(0, 200),
      isRestoring,
      hasOldData: (stage === 'held' || stage === 'waiting') && detail === 'old',
      wasStale: fields.get('stale') === '1',
      hasGrace: fields.get('grace') === '1',
      abandons: abandonedIn(fields),
      syntaxErrors: fields.get('invalid') || undefined,
    };
    if (abandoned.has(member.id)) return { ...known, stage: 'abandoned' };
    if (stage !== 'started') return { ...known, stage };
    const exitCode = Number(fields.get('exit'));
    const [output = '', error = ''] = [fields.get('output'), fields.get('error')];
    const parsed = () =>
      mode === 'leader' ? parseLeaderMemberList(output, address) : majorityList(output, address);
    return {
      ...known,
      stage,
      stuck: STUCK_REPLICA_REASONS.find((it) => error.endsWith(`holdfast: stuck ${it}`)),
      exitCode,
      list: exitCode === 0 ? parsed() : failure(exitCode, error),
      output,
      printed: [output, error && `(standard error: ${error})`].filter((it) => it !== '').join(' '),
    };
  });
}

const abandonedIn = (fields: ReadonlyMap<string, string>) => fields.get('abandoned')?.split(' ') ?? [];

export const usableMemberLists = (
  answers: readonly ClusterMemberAnswer[],
): readonly (readonly ListedClusterMember[])[] =>
  answers.flatMap(({ list }) => (list?.kind === 'usable' ? [list.members] : []));

/** An entry that says `Copying` can be about this instance, and not about its predecessor. `Init` itself may run the copy. */
export const mayBeCopyingData = ({ stage, member, stuck }: ClusterMemberAnswer): boolean =>
  !member.isDown && !stuck && (stage === 'starting' || stage === 'started' || stage === 'silent');

/** The member's own state, as a phrase. */
export function memberStateText({ stage, detail, list, hasOldData }: ClusterMemberAnswer): string {
  switch (stage) {
    case 'silent':
      return 'it did not answer';
    case 'abandoned':
      return 'the cluster was recovered without it';
    case 'booting':
    case 'failed':
      return detail || 'it has not run its boot script';
    case 'held':
      return 'its data is stale, so it waits for a leader';
    case 'waiting':
      return `it has ${hasOldData ? 'only old' : 'no'} data, and waits to be admitted`;
    case 'starting':
      return /^\d*$/.test(detail) ? 'Init is running' : detail;
    case 'started':
      if (list?.kind === 'unusable') return list.why;
      return list?.kind === 'usable' ? 'its list is usable' : 'it reports no quorum';
  }
}

export const flavorMemberAddress = ({ logicalId, privateIp }: FlavorMember): string =>
  logicalId ?? privateIp ?? '';

/** `timeout` exits with 124, or with 137 when it has to kill (GNU coreutils, "timeout invocation"). */
const isTimeout = (exitCode: number): boolean => exitCode === 124 || exitCode === 137;

/** The `Members` of `postgres` is not the user's, so it says in words why it has failed. */
const OWN_REASON = /^holdfast: (Patroni [a-z ]{1,40})$/;

const failure = (exitCode: number, error: string): ParsedMemberList => ({
  kind: 'unusable',
  why: isTimeout(exitCode)
    ? `Members timed out; its limit is ${COMMAND_TIMEOUT_SECONDS.Members} s`
    : (OWN_REASON.exec(error)?.[1] ?? `Members exited with ${exitCode}`),
});

/** The lines by their first word; none unless the answer is complete. */
function fieldsOf(output: NodeOutput | undefined): ReadonlyMap<string, string> {
  const lines = output?.exitCode === 0 ? output.stdout.trimEnd().split('\n') : [];
  return new Map(lines.at(-1) === `end ${lines.length - 1}` ? lines.map(firstWord) : []);
}

const firstWord = (line: string): [string, string] => {
  const [word = ''] = line.split(' ', 1);
  return [word, line.slice(word.length).trim()];
};
