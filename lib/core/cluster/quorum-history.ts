import type { InstanceId, Instant } from '../base/ids.js';
import type { ClusterView } from './cluster.js';

/** Members also report a missing quorum during an election, which takes a few seconds. */
const ELECTION_MS = 30_000;
/** A failover waits for the leader's lease to expire: 30 s by default in Patroni (`ttl`) and in Sentinel (`down-after-milliseconds`). */
export const LEADER_FAILOVER_MS = 90_000;

/** The history of a cluster's quorum over successive health checks. */
export interface QuorumHistory {
  /** When members first reported no quorum, with no good read since. */
  readonly noQuorumSince?: Instant;
  /** Set together with `noQuorumSince` if what the cluster lacks is a leader, not a majority. */
  readonly leaderless?: true;
  /** A running member with up-to-date data that reports no leader, and since when it has done so. */
  readonly elector?: { readonly instance: InstanceId; readonly since: Instant };
  /** The cluster's own reason for the lost quorum. It is set once the loss has lasted longer than an election takes. */
  readonly quorumLost?: string;
  /** When the member list was first read successfully after the last report of no quorum. */
  readonly quorumRegainedAt?: Instant;
}

/** The history after a health check. An unreadable member list neither confirms a loss nor ends it. */
export const nextQuorumHistory = (
  before: QuorumHistory,
  view: ClusterView | undefined,
  now: Instant,
): QuorumHistory => {
  const { noQuorumSince, leaderless, elector, quorumLost, quorumRegainedAt } = before;
  if (view?.kind === 'read' && lacksQuorum(before)) return { quorumRegainedAt: now };
  if (view?.kind === 'lost') {
    const since = noQuorumSince ?? now;
    const isConfirmed = quorumLost !== undefined || view.allEnded || now >= since + electionTimeoutMs(view);
    const [instance] = view.electors ?? [];
    const isSame = elector !== undefined && view.electors?.includes(elector.instance);
    return {
      noQuorumSince: since,
      ...(instance && { elector: isSame ? elector : { instance, since: now } }),
      ...(view.leaderless && { leaderless: true }),
      ...(isConfirmed ? { quorumLost: view.reason } : {}),
    };
  }
  return {
    ...(noQuorumSince === undefined ? {} : { noQuorumSince }),
    ...(leaderless && { leaderless }),
    ...(elector && { elector }),
    ...(quorumLost === undefined ? {} : { quorumLost }),
    ...(quorumRegainedAt === undefined ? {} : { quorumRegainedAt }),
  };
};

/** Whether members have reported no quorum, confirmed or not. A stored status may have only `quorumLost`. */
export const lacksQuorum = ({ noQuorumSince, quorumLost }: QuorumHistory): boolean =>
  noQuorumSince !== undefined || quorumLost !== undefined;

/**
 * Returns the time from which another report of no quorum confirms the loss; `undefined` if no loss is suspected, or it is already
 * confirmed.
 */
export const quorumLossConfirmableAt = (history: QuorumHistory = {}): Instant | undefined =>
  history.noQuorumSince === undefined || history.quorumLost !== undefined
    ? undefined
    : history.noQuorumSince + electionTimeoutMs(history);

const electionTimeoutMs = ({ leaderless }: Pick<QuorumHistory, 'leaderless'>): number =>
  leaderless ? LEADER_FAILOVER_MS : ELECTION_MS;
