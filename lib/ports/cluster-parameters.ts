import type { InstanceId, Instant } from '../core/base/ids.js';

/**
 * The parameters that a cluster's nodes share under one path of Parameter Store. The control plane never decrypts the
 * secrets among them. `lib/core/cluster/parameter-names.ts` lists them.
 */
export interface ClusterParameters {
  /** Returns the instances that have registered under `<path>/managers/` as able to report on the whole cluster. */
  speakers(path: string): Promise<readonly InstanceId[]>;
  /** The instance that has claimed to found the cluster, and whether the cluster is founded. */
  claim(path: string): Promise<FoundingClaim>;
  /** Lets another node found the cluster. Call it only if the claimant is gone and has founded nothing. */
  releaseClaim(path: string): Promise<void>;
  /** Lets a node found a new cluster after all members of the old one are gone. The other parameters are kept. */
  unfound(path: string): Promise<void>;
  /** Deletes the addresses of these instances, and ignores missing ones. */
  forget(path: string, ids: readonly InstanceId[]): Promise<void>;
  /** Deletes the cluster's parameters that were last written by `writtenBy`. Deeper paths are kept, because they may belong to another cluster. */
  remove(path: string, writtenBy: Instant): Promise<void>;
}

export interface FoundingClaim {
  readonly founder?: InstanceId;
  /** The cluster's ID; absent until it is founded. */
  readonly id?: string;
}
