import type { OnlyMemberReplacementMethod } from '../../cluster/lone-member.js';
import type { OldNodeData } from '../../cluster/old-data.js';
import type { NoCauseDetails, OldDataCopyDetails, OutageDetails } from './shared-facts.js';

/** The details that any cause of a lost quorum may carry, for the advice to operators. */
export type QuorumLossDetails = OldDataCopyDetails & OutageDetails;

interface StoppedMembersFacts {
  /** The IDs of the stopped instances, separated by spaces. */
  readonly instances: string;
}

interface ServerUnitFacts {
  /** The systemd unit whose journal is the server's log; absent if the flavor has none, or the node does not answer. */
  readonly unit?: string;
}

interface ClusterIdentityFacts {
  /** The SSM Parameter Store path of the cluster's parameters. */
  readonly resource: string;
  /** The cluster ID that the SSM parameter `cluster` used to hold, if it is safe to paste into a shell. */
  readonly clusterId?: string;
  /** The members that are not known to belong to the original cluster, separated by spaces. */
  readonly instances?: string;
}

interface FailingDiskFacts {
  /** The instance that has the disk. */
  readonly resource: string;
}

/** The details of a disk that is short of space. If the cause has `retryAt`, the volume is being enlarged until that time. */
interface DiskSpaceFacts extends FailingDiskFacts {
  /** The config key that sets the disk's size; absent if a larger size would have no effect now. */
  readonly key?: string;
  /** Old data that the node has moved out of its data directory, and that takes space on this disk. */
  readonly oldData?: OldNodeData;
}

/**
 * Maps each kind of problem cause that concerns a cluster's quorum, member list, certificates, backups or disks to the details that
 * it carries.
 */
export interface ClusterCauseDetails {
  /** The quorum is lost, and a majority of the members may still run. */
  'quorum-lost': QuorumLossDetails &
    ServerUnitFacts & {
      /** The number of members that still run; absent if the cause is that of a blocked termination. */
      readonly count?: number;
      /** The members whose nodes answer while their servers do not, separated by spaces. */
      readonly instances?: string;
      /** Replacements for the members in `instances` would start on the same volumes, with the same config. */
      readonly canResume?: true;
      /** The members that did not answer their health check, as a list for display. */
      readonly unreached?: string;
    };
  'majority-stopped': QuorumLossDetails & StoppedMembersFacts;
  /** A majority of the members is terminated, and their replacements will inherit their volumes. */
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
  /** No server returns a member list. If both `unreached` and `instances` are set, a rollout's new instance does not answer. */
  'servers-down': OutageDetails &
    ServerUnitFacts & {
      /** The members whose nodes do not answer, as a list for display. */
      readonly unreached?: string;
      /** The members whose successors would get all their data, separated by spaces. */
      readonly instances?: string;
    };
  /** A group's only member returns no cluster member list, and is therefore not repaired automatically. */
  'only-member-down': ServerUnitFacts & {
    /** The instance ID of the group's only member. */
    readonly resource: string;
    /** The member's instance ID again, set if the cluster's other groups have the quorum and the data, so that it can be terminated. */
    readonly instances?: string;
  };
  /** The volumes hold marker files from an earlier attempt that formed no cluster, so no member creates a new one. */
  'never-founded': OutageDetails & {
    /** The name of the volume that holds the markers of the earlier attempt. */
    readonly resource: string;
    /** The config key of the command that lists the cluster's members, if the user supplied that command. */
    readonly key?: string;
  };
  /** The members of a cluster that has never worked shut themselves down, because they may not format their volumes. */
  'never-formatted': OutageDetails & {
    /** The names of the volumes that may not be formatted, quoted and separated by commas. */
    readonly resource: string;
    /** The last instance that has turned itself off; absent while no check confirms the outage. */
    readonly instances?: string;
  };
  /** The failing members are those that a recovery has left out. */
  'members-abandoned': {
    /** The IDs of all members that the recovery left out, separated by spaces. */
    readonly resource: string;
    /** The IDs of the left-out members whose servers may still run, separated by spaces. */
    readonly instances?: string;
  };
  'recovery-failed': {
    /** The cluster gives a member list again, so it needs no further recovery. */
    readonly hasQuorum?: true;
  };
  /** The SSM parameter that holds the cluster's ID is missing, or names another cluster. */
  'parameters-lost': ClusterIdentityFacts;
  /** The cluster's ID parameter is correct again, but the member list comes from a second cluster that was created meanwhile. */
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
    /** The config key of the user-supplied command that may be at fault. */
    readonly key?: string;
    /** The last attempt to remove the member from the cluster reported success, although it is still listed. */
    readonly wasRemoved?: true;
  };
  /** The cluster's members are unevenly spread over zones. If the cause has `retryAt`, a zone is evacuated until that time. */
  'zones-unbalanced': {
    /** A member that can move to another zone, and is not the leader. */
    readonly resource?: string;
  };
  'zones-too-few': {
    /** The config key that limits the group to too few zones. */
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
    /** The instance ID again, set if it is a pet whose repair waits for a larger volume. */
    readonly instances?: string;
  };
  'disk-nearly-full': DiskSpaceFacts;
  'disk-not-grown': DiskSpaceFacts;
  'disk-read-only': FailingDiskFacts;
  'disk-stalled': FailingDiskFacts;
  /** A restore, a recovery or a backup ran out of disk space. */
  'disk-too-small': {
    /** The config key that sets the disk's size. */
    readonly key: string;
    /** The name of the volume; absent for a root disk. */
    readonly resource?: string;
  };
}
