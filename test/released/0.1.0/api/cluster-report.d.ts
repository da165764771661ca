/** A line of a cluster's own member list. */
export interface ClusterMemberView {
  /** In the cluster's words. */
  readonly Name: string;
  /** The instance or the address that it says it runs on. */
  readonly Instance?: string;
  readonly Address?: string;
  readonly Role: string;
  readonly Votes: boolean;
  readonly Reachable: boolean;
  readonly Leader: boolean;
}
/** What a cluster says of itself. */
export interface ClusterReport {
  /** Whether enough members are left to decide anything; `unknown` when nobody could be asked. */
  readonly Quorum: 'kept' | 'lost' | 'unknown';
  /** Why it is not kept. */
  readonly Reason?: string;
  /** Empty unless it is kept: nobody else can tell. */
  readonly Members: readonly ClusterMemberView[];
}
