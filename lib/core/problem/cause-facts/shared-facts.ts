/** Facts that causes of several families have. */

/** The facts of a cause whose kind says all that is known. */
export type NoCauseDetails = Record<never, never>;

/** The members whose termination may end an outage. A symptom has these facts while its cluster gives no member list. */
export interface OutageDetails {
  /** The members whose hosts have failed, separated by spaces. Their termination restores the quorum, and loses no write. */
  readonly failedHosts?: string;
  /** The successors that have turned themselves off, or have started no server within their grace, separated by spaces. */
  readonly lateBoots?: string;
}

/** The old copies of the data from which a cluster can be recovered. */
export interface OldDataCopyDetails {
  /** The waiting member that a recovery can start with its old data. */
  readonly survivor?: string;
  /** A logical ID that is no longer declared, and whose volume has a copy of the cluster's data. */
  readonly removedCopy?: string;
}
