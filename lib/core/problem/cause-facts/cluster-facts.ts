import type { OnlyMemberReplacementMethod } from '../../cluster/lone-member.js';
import type { OldNodeData } from '../../cluster/old-data.js';
import type { NoCauseDetails, OldDataCopyDetails, OutageDetails } from './shared-facts.js';

/** The facts that each cause of a lost quorum may have. */
export type QuorumLossDetails = OldDataCopyDetails & OutageDetails;

interface StoppedMembersFacts {
  /** The stopped members, separated by spaces. */
  readonly instances: string;
}

interface ServerUnitFacts {
  /** The systemd unit whose journal is the server's log; absent if the flavor has none, or the node does not answer. */
  readonly unit?: string;
}

interface ClusterIdentityFacts {
  /** The path of the cluster's parameters. */
  readonly resource: string;
  /** The value that the parameter `cluster` had, if it is safe to paste into a shell. */
  readonly clusterId?: string;
  /** The members that are not known to belong to the original cluster, separated by spaces. */
  readonly instances?: string;
}

interface FailingDiskFacts {
  /** The instance that has the disk. */
  readonly resource: string;
}

/** With `retryAt`, the volume is being enlarged until that time. */
interface DiskSpaceFacts extends FailingDiskFacts {
  /** The key that makes the disk larger; absent if a larger size would have no effect now. */
  readonly key?: string;
  /** The data that the node has set aside on this disk. */
  readonly oldData?: OldNodeData;
}

/** The causes that concern a cluster's quorum, member list, certificates, backups or disks, each with its facts. */
export interface ClusterCauseDetails {
  /** The quorum is lost, and a majority of the members may still run. */
  'quorum-lost': QuorumLossDetails &
    ServerUnitFacts & {
      /** The number of members that still run; absent if the cause is that of a blocked termination. */
      readonly count?: number;
      /** The members whose nodes answer while their servers do not, separated by spaces. */
      readonly instances?: string;
      /** The successors of `instances` would resume on their volumes, with the same config. */
      readonly canResume?: true;
      /** The members that did not answer their check, in words. */
      readonly unreached?: string;
    };
  'majority-stopped': QuorumLossDetails & StoppedMembersFacts;
  /** A majority is terminated, and the successors get their volumes. */
  'majority-returning': QuorumLossDetails & {
    /** The number of members that still run; absent if no server runs, so that none can recover the cluster. */
    readonly count?: number;
  };
  'majority-terminated': QuorumLossDetails & {
    /** The number of members that still run. */
    readonly count: number;
  };
  'all-terminated': QuorumLossDetails & {
    /** The URL of the newest backup, if there is one. */
    readonly resource?: string;
  };
  'cluster-stopped': OutageDetails & StoppedMembersFacts;
  /** No server gives a member list. With both `unreached` and `instances`, a successor in a rollback is silent. */
  'servers-down': OutageDetails &
    ServerUnitFacts & {
      /** The members whose nodes do not answer, in words. */
      readonly unreached?: string;
      /** The members whose successors would get all their data, separated by spaces. */
      readonly instances?: string;
    };
  /** A group's only member gives no member list, so nothing repairs it. */
  'only-member-down': ServerUnitFacts & {
    /** The member. */
    readonly resource: string;
    /** The same member, if the cluster's other groups have the quorum and the data. */
    readonly instances?: string;
  };
  /** The volumes have the marks of an attempt that formed no cluster, so no member founds one. */
  'never-founded': OutageDetails & {
    /** The name of the volume with the marks. */
    readonly resource: string;
    /** The key of the command that lists the members, if it is the user's. */
    readonly key?: string;
  };
  /** The members of a cluster that has never worked turn themselves off, on volumes that they may not format. */
  'never-formatted': OutageDetails & {
    /** The names of these volumes, quoted and separated by commas. */
    readonly resource: string;
    /** The last instance that has turned itself off; absent while no check confirms the outage. */
    readonly instances?: string;
  };
  /** The failing members are those that a recovery has left out. */
  'members-abandoned': {
    /** All these members, separated by spaces. */
    readonly resource: string;
    /** The members among them that are not stopped, separated by spaces. */
    readonly instances?: string;
  };
  /** The parameter `cluster` is missing, or names another cluster. */
  'parameters-lost': ClusterIdentityFacts;
  /** The parameter is right again, but the member list comes from a cluster that was founded meanwhile. */
  'second-cluster': ClusterIdentityFacts;
  'quorum-too-small': NoCauseDetails;
  'last-copy': {
    /** How the member can be replaced without a loss. */
    readonly way: OnlyMemberReplacementMethod;
  };
  /** A group's only voter gives no member list, and the cluster's other groups show no copy of its data. */
  'peers-unhealthy': NoCauseDetails;
  'member-not-removed': {
    /** The names of the former members in the member list, separated by spaces. */
    readonly resource: string;
    /** The key of the user's command that may be at fault. */
    readonly key?: string;
    /** The last removal has reported success. */
    readonly wasRemoved?: true;
  };
  /** With `retryAt`, a zone is evacuated until that time. */
  'zones-unbalanced': {
    /** A member that can move to another zone, and is not the leader. */
    readonly resource?: string;
  };
  'zones-too-few': {
    /** The key that limits the zones. */
    readonly key: string;
  };
  'cluster-alarm': {
    /** Set if the members cannot open new connections to each other; absent if the database is full. */
    readonly resource?: 'network';
  };
  'false-claim': {
    /** The name of the node in the member list. */
    readonly resource: string;
  };
  'overlay-down': {
    /** The members whose containers cannot use overlay networks, separated by spaces. */
    readonly instances: string;
  };
  'certificate-expiring': {
    /** The certificate's file, if kubeadm or Patroni uses it. */
    readonly resource?: string;
  };
  'backup-failing': NoCauseDetails;
  'disk-full': DiskSpaceFacts & {
    /** The same instance, if it is a pet whose repair waits for a larger volume. */
    readonly instances?: string;
  };
  'disk-nearly-full': DiskSpaceFacts;
  'disk-not-grown': DiskSpaceFacts;
  'disk-read-only': FailingDiskFacts;
  'disk-stalled': FailingDiskFacts;
  /** A restore, a recovery or a backup did not fit. */
  'disk-too-small': {
    /** The key that makes the disk larger. */
    readonly key: string;
    /** The name of the volume; absent for a root disk. */
    readonly resource?: string;
  };
}
