import type { Instant } from '../base/ids.js';
import type { ClusterView } from './cluster.js';

/** Members also report a missing quorum during an election, which takes a few seconds. */
const ELECTION_MS = 30_000;

/** The history of a cluster's quorum over successive health checks. */
export interface QuorumHistory {
  /** When members first reported no quorum, with no good read since. */
  readonly noQuorumSince?: Instant;
  /** Set when a report has outlasted an election, with the reason that the cluster gives. */
  readonly quorumLost?: string;
  /** The first good read after the last report of no quorum. */
  readonly quorumRegainedAt?: Instant;
}

/** The history after a health check. An unreadable member list neither confirms a loss nor ends it. */
export const quorumHistory = (
  before: QuorumHistory,
  view: ClusterView | undefined,
  now: Instant,
): QuorumHistory => {
  const { noQuorumSince, quorumLost, quorumRegainedAt } = before;
  if (view?.kind === 'read' && lacksQuorum(before)) return { quorumRegainedAt: now };
  if (view?.kind === 'lost') {
    const since = noQuorumSince ?? now;
    const isConfirmed = quorumLost !== undefined || view.allEnded || now >= since + ELECTION_MS;
    return { noQuorumSince: since, ...(isConfirmed ? { quorumLost: view.reason } : {}) };
  }
  return {
    ...(noQuorumSince === undefined ? {} : { noQuorumSince }),
    ...(quorumLost === undefined ? {} : { quorumLost }),
    ...(quorumRegainedAt === undefined ? {} : { quorumRegainedAt }),
  };
};

/** Members have reported no quorum, confirmed or not. Earlier releases stored only `quorumLost`. */
export const lacksQuorum = ({ noQuorumSince, quorumLost }: QuorumHistory): boolean =>
  noQuorumSince !== undefined || quorumLost !== undefined;

/** When a second report can confirm the first; `undefined` when no report awaits that. */
export const confirmationTime = ({ noQuorumSince, quorumLost }: QuorumHistory = {}): Instant | undefined =>
  noQuorumSince === undefined || quorumLost !== undefined ? undefined : noQuorumSince + ELECTION_MS;
