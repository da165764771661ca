import type { NodeOutput } from '../../ports/flavor.js';

const MODES = ['leader', 'follower', 'observer', 'none', 'down'] as const;

export type ZookeeperMode = (typeof MODES)[number];

const modeOf = (word: string | undefined): ZookeeperMode | undefined => MODES.find((known) => known === word);

export interface ZookeeperServer {
  /** The server's ID, from 1 to 254. */
  readonly id: string;
  readonly address: string;
  readonly role: 'participant' | 'observer';
  /** The mode that the server reported to the checking node, if it was asked. */
  readonly mode?: ZookeeperMode;
}

/** A server's own state, and the configuration from its leader; see `look.sh`. */
export interface ZookeeperReport {
  readonly mode: ZookeeperMode;
  readonly self: string;
  readonly servers: readonly ZookeeperServer[];
}

/** Parses the output of `zookeeper-look`. It returns `undefined` for missing, truncated or unrelated output. */
export const parseZookeeperReport = (output: NodeOutput | undefined): ZookeeperReport | undefined => {
  if (output?.exitCode !== 0) return undefined;
  const lines = output.stdout.trimEnd().split('\n');
  if (lines.pop() !== `end ${lines.length}`) return undefined;
  const [first = '', second = '', ...rest] = lines;
  const mode = modeOf(/^mode ([a-z]+)$/.exec(first)?.[1]);
  const self = /^self ([0-9]{1,3})$/.exec(second)?.[1];
  const servers = rest.map(serverOf).filter((server) => server !== undefined);
  if (mode === undefined || self === undefined || servers.length < rest.length) return undefined;
  return { mode, self, servers };
};

const serverOf = (line: string): ZookeeperServer | undefined => {
  const [, id, address, role, word] = SERVER.exec(line) ?? [];
  const mode = modeOf(word);
  if (id === undefined || address === undefined || (word !== undefined && mode === undefined))
    return undefined;
  if (role !== 'participant' && role !== 'observer') return undefined;
  return { id, address, role, ...(mode === undefined ? {} : { mode }) };
};

const SERVER = /^server ([0-9]{1,3}) ([0-9.]{7,15}) (participant|observer)(?: ([a-z]+))?$/;

export const isLeaderOrFollower = (mode: ZookeeperMode | undefined): mode is 'leader' | 'follower' =>
  mode === 'leader' || mode === 'follower';

/** Whether a server leads or follows in a quorum, and so has a committed configuration. */
export const isServingInQuorum = ({ mode, servers }: ZookeeperReport): boolean =>
  isLeaderOrFollower(mode) && servers.length > 0;
