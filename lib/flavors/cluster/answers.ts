import type { ListedClusterMember } from '../../core/cluster/cluster.js';
import { STUCK_REPLICA_REASONS, type StuckReplicaReason } from '../../core/cluster/stuck-replica.js';
import type { FlavorMember, NodeOutput, ProbeAnswer } from '../../ports/flavor.js';
import { COMMAND_TIMEOUT_SECONDS } from './documents.js';
import { type ParsedMemberList, parseLeaderMemberList, parseMajorityMemberList } from './member-list.js';
import type { QuorumMode } from './quorum.js';

const STAGES = ['booting', 'held', 'waiting', 'starting', 'failed', 'started'] as const;

/** One member, and its answer to the health check script `look.sh`. */
export interface ClusterMemberAnswer {
  readonly member: FlavorMember;
  readonly address: string;
  /**
   * How far the member's boot has come. `held` means that it waits for a member with newer data, `silent` that it gave no readable
   * answer, and `abandoned` that a recovery on another member has excluded it.
   */
  readonly stage: (typeof STAGES)[number] | 'silent' | 'abandoned';
  /**
   * A description when the stage is `booting` or `failed`, and sometimes when `starting`. When `started`, why the member was
   * allowed to start: `founding`, `admitted` or `returned`.
   */
  readonly detail: string;
  /** Whether the member is `starting`, and restores an archive first. */
  readonly isRestoring: boolean;
  /** Whether the member has not started, and has data that a recovery can use. */
  readonly hasOldData: boolean;
  /** Whether the member started although another one had newer data. */
  readonly wasStale: boolean;
  /** Whether the member's deadline for starting is extended by the time that it waited for other members. */
  readonly hasGrace: boolean;
  /** If a quorum recovery ran on this member: the IDs of the instances that the recovery excluded, and its `quorumRecoveryMarker`. */
  readonly abandons: readonly string[];
  /** The user's commands that are not valid bash, with bash's messages. */
  readonly syntaxErrors?: string;
  /**
   * The cluster's member list, as this member printed it. This field and the following ones are set only when the stage is
   * `started`.
   */
  readonly list?: ParsedMemberList;
  /** Why the member can never catch up, according to its own log. Only the `Members` command of `postgres` reports this. */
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
  // Parses a member's list of a cluster that decides by majority. Members that have returned with their volumes can form a quorum,
  // even if none of these instances has been healthy yet.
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

/**
 * Whether this instance may be copying data, so that `Copying` at its address in a member list can refer to it and not to the
 * instance that it replaced. A starting member counts, because its `Init` script may run the copy.
 */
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
      return detail || 'it has not run its boot script';
    case 'failed':
      return detail || 'its boot script has failed; see /var/log/holdfast.log';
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

/**
 * Whether the exit code means a timeout. `timeout` exits with 124, or with 137 when it has to kill (GNU coreutils, "timeout
 * invocation").
 */
const isTimeout = (exitCode: number): boolean => exitCode === 124 || exitCode === 137;

/**
 * Matches the reason that the `Members` command of `postgres` prints when it fails. That command is Holdfast's, so its text may be
 * quoted.
 */
const OWN_REASON = /^holdfast: (Patroni [a-z ]{1,40})$/;

const failure = (exitCode: number, error: string): ParsedMemberList => ({
  kind: 'unusable',
  why: isTimeout(exitCode)
    ? `Members timed out; its limit is ${COMMAND_TIMEOUT_SECONDS.Members} s`
    : (OWN_REASON.exec(error)?.[1] ?? `Members exited with ${exitCode}`),
});

/** Returns the output's lines by their first word, or none if the output is incomplete. */
function fieldsOf(output: NodeOutput | undefined): ReadonlyMap<string, string> {
  const lines = output?.exitCode === 0 ? output.stdout.trimEnd().split('\n') : [];
  return new Map(lines.at(-1) === `end ${lines.length - 1}` ? lines.map(firstWord) : []);
}

const firstWord = (line: string): [string, string] => {
  const [word = ''] = line.split(' ', 1);
  return [word, line.slice(word.length).trim()];
};
