import type { QuorumLossDetails } from './cluster-facts.js';
import type { NoCauseDetails } from './shared-facts.js';

/** The causes that concern a cluster with a leader and replicas, each with its facts. */
export interface LeaderCauseDetails {
  'no-leader': QuorumLossDetails & {
    /** The stopped members with current data, separated by spaces. */
    readonly instances?: string;
    /** A member that keeps current data on volumes, the last leader if possible. A new instance may bring its server back. */
    readonly resource?: string;
  };
  'two-leaders': {
    /** The members that claim to lead, separated by spaces. */
    readonly instances: string;
  };
  /** A member leads, but silent members on failed hosts keep it from being confirmed. */
  'leader-unconfirmed': {
    /** The members on failed hosts, separated by spaces. */
    readonly instances: string;
    /** Set if Holdfast would refuse to terminate one of them, because its successor would not get its data. */
    readonly offers?: 'nothing';
  };
  'failover-paused': NoCauseDetails;
  'etcd-unreachable': {
    /** The name of the etcd cluster. */
    readonly resource: string;
  };
  /** At least one of the two facts is set. */
  'parameters-not-applied': {
    /** The key of the parameters, if PostgreSQL ignores some. */
    readonly key?: string;
    /** The members with a pending restart, separated by spaces. */
    readonly instances?: string;
  };
  copying: NoCauseDetails;
  'copy-slow': NoCauseDetails;
  'no-healthy-target': {
    /** The ARN of the target group. */
    readonly resource: string;
  };
}
