import type { ClusterView } from '../../core/cluster/cluster.js';
import type { MemberGauges } from '../../core/member/instance.js';

/** An entry of a cluster's own member list. */
export interface ClusterMemberView {
  /** The member's name in the cluster. */
  readonly Name: string;
  /** The instance or the address that the member reports. */
  readonly Instance?: string;
  readonly Address?: string;
  readonly Role: string;
  readonly Votes: boolean;
  readonly Reachable: boolean;
  readonly Leader: boolean;
}

/** A cluster's state, as its members report it. */
export interface ClusterReport {
  /** `unknown` when no member could be queried. */
  readonly Quorum: 'kept' | 'lost' | 'unknown';
  /** Why the quorum is lost or unknown. */
  readonly Reason?: string;
  /** No original member is left, so a recovery creates an empty cluster. */
  readonly AllEnded?: true;
  /** Why `Flavor.Recover` would refuse every survivor of the lost quorum. */
  readonly NoRecovery?: string;
  /** The cluster needs one leader to work, instead of a majority. */
  readonly ByLeader?: true;
  /** Each member has only a part of the data. */
  readonly Sharded?: true;
  /** The cluster's member list. It is empty without a quorum, because the list cannot be read then. */
  readonly Members: readonly ClusterMemberView[];
}

/** The disk and replication figures that a member of the flavor `postgres` reports. */
export interface PostgresGaugesView {
  /** The member's volumes, and its root disk. */
  readonly Disks?: readonly {
    readonly Mount: string;
    readonly UsedBytes: number;
    readonly FreeBytes: number;
  }[];
  /** The primary's commits wait for this replica. */
  readonly Synchronous?: true;
  /** How far a replica is behind its primary's log. */
  readonly LagBytes?: number;
}

export const postgresGaugesView = ({ disks, isSynchronous, lagBytes }: MemberGauges): PostgresGaugesView => ({
  Disks: disks.map((it) => ({ Mount: it.mount, UsedBytes: it.usedBytes, FreeBytes: it.freeBytes })),
  ...(isSynchronous && { Synchronous: true }),
  ...(lagBytes !== undefined && { LagBytes: lagBytes }),
});

/** A running member of a cluster that has lost its quorum, as a candidate for the recovery. */
export interface RecoveryCandidateView {
  readonly ID: string;
  /** A `learner` has never voted, and `none` has no usable data. */
  readonly Role: 'voter' | 'learner' | 'none' | 'unknown';
  /** How new its data is, such as `seqno=31`; absent where the software does not say. */
  readonly Position?: string;
  /** The member has the newest data of the voters that answered. */
  readonly Recommended?: true;
  /** What a recovery from this member would lose. Set if the member has stale data, and waits to start. */
  readonly Loses?: string;
  /** Why `Flavor.Recover` would refuse the member. */
  readonly Refused?: string;
  /** The member did not answer. */
  readonly Silent?: true;
}

export const clusterReport = (view: ClusterView): ClusterReport => {
  if (view.kind !== 'read')
    return {
      Quorum: view.kind === 'lost' ? 'lost' : 'unknown',
      Reason: view.reason,
      ...(view.kind === 'lost' && view.allEnded ? { AllEnded: true } : {}),
      Members: [],
    };
  return {
    Quorum: 'kept',
    ...(view.current && { ByLeader: true }),
    Members: view.members.map(({ name, instance, address, role, votes, reachable, leader }) => ({
      Name: name,
      ...(instance === undefined ? {} : { Instance: instance }),
      ...(address === undefined ? {} : { Address: address }),
      Role: role,
      Votes: votes,
      Reachable: reachable,
      Leader: leader,
    })),
  };
};
