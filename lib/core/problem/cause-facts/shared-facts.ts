/** Details that several kinds of problem cause have in common. */

/** The empty details of a problem cause whose `kind` says all that is known. */
export type NoCauseDetails = Record<never, never>;

/**
 * The members whose termination may end a cluster's outage. Problems that result from the outage carry these details while no
 * member list can be read.
 */
export interface OutageDetails {
  /** The members whose hosts have failed, separated by spaces. Their termination restores the quorum, and loses no write. */
  readonly failedHosts?: string;
  /** The replacement instances that shut themselves down, or started no server within their grace period, separated by spaces. */
  readonly lateBoots?: string;
}

/** The old copies of the data from which a cluster can be recovered. */
export interface OldDataCopyDetails {
  /** The member with stale data from which the cluster can be recovered. */
  readonly survivor?: string;
  /** A logical ID that is no longer declared, and whose volume has a copy of the cluster's data. */
  readonly removedCopy?: string;
}
