import { lastStderrMessage } from '../../core/text/last-line.js';
import type { NodeOutput } from '../../ports/flavor.js';
import { NOT_IN_CLUSTER_EXIT_CODE, QUORUM_LOST_EXIT_CODE } from '../node/boot-script.js';

const STATES = ['leader', 'follower', 'unstarted', 'unreachable'] as const;

/** One entry of etcd's member list. IDs are hexadecimal text, because 64 bits do not fit a JavaScript number. */
export interface ListedEtcdMember {
  readonly id: string;
  readonly address: string | undefined;
  readonly votes: boolean;
  readonly state: (typeof STATES)[number];
}

/** A member's report on itself and the others; see `look.sh`. */
export interface EtcdMemberReport {
  readonly self: string;
  /** Whether the member has just read through a quorum. */
  readonly reads: boolean;
  /** The reason for a failed read. */
  readonly reason: string;
  readonly members: readonly ListedEtcdMember[];
  /** The cluster's active alarms, such as `NOSPACE`. */
  readonly alarms: readonly string[];
}

/** One node's answer to the health check. */
export type EtcdCheckAnswer =
  | { readonly kind: 'look'; readonly look: EtcdMemberReport }
  /** The member runs, and sees no quorum. */
  | { readonly kind: 'lost'; readonly look: EtcdMemberReport | undefined; readonly reason: string }
  /** No cluster was founded yet. */
  | { readonly kind: 'unfounded'; readonly reason: string }
  | { readonly kind: 'cannot-say'; readonly reason: string };

/**
 * Parses a node's answer to the health check.
 * @returns `undefined` for output that is truncated or malformed.
 */
export const parseEtcdAnswer = ({ exitCode, stdout, stderr }: NodeOutput): EtcdCheckAnswer | undefined => {
  const lines = completeLines(stdout);
  if (exitCode === NOT_IN_CLUSTER_EXIT_CODE)
    return { kind: lines?.[0] === 'unfounded' ? 'unfounded' : 'cannot-say', reason: lastWords(stderr) };
  const look = lines === undefined ? undefined : parseEtcdReport(lines, stderr);
  if (exitCode === QUORUM_LOST_EXIT_CODE)
    return look?.reads ? undefined : { kind: 'lost', look, reason: lastWords(stderr) };
  return exitCode === 0 && look !== undefined ? { kind: 'look', look } : undefined;
};

const lastWords = (stderr: string): string => lastStderrMessage(stderr) || 'its state is unknown';

const completeLines = (stdout: string): readonly string[] | undefined => {
  const lines = stdout.trimEnd().split('\n');
  return lines.pop() === `end ${lines.length}` ? lines : undefined;
};

const parseEtcdReport = (
  [first = '', second = '', ...rest]: readonly string[],
  stderr: string,
): EtcdMemberReport | undefined => {
  const self = /^self ([0-9a-f]{1,16})$/.exec(first)?.[1];
  const [, health, reason = ''] = /^health (true|false)(?: (.*))?$/.exec(second) ?? [];
  const members = rest.flatMap((line) => listedOf(line) ?? []);
  if (self === undefined || health === undefined || members.length < rest.length) return undefined;
  const alarms = [...stderr.matchAll(/^holdfast: alarm ([A-Z]{1,20})$/gm)].map(([, name = '']) => name);
  return { self, reads: health === 'true', reason, members, alarms };
};

const listedOf = (line: string): ListedEtcdMember | undefined => {
  const [, id, address, role, word] =
    /^member ([0-9a-f]{1,16}) ([0-9.]{7,15}|-) (voter|learner) ([a-z]+)$/.exec(line) ?? [];
  const state = STATES.find((known) => known === word);
  if (id === undefined || state === undefined) return undefined;
  return { id, address: address === '-' ? undefined : address, votes: role === 'voter', state };
};
