import type { QuorumLossDetails } from './cluster-facts.js';
import type { NoCauseDetails } from './shared-facts.js';

/** Maps each kind of problem cause that concerns a cluster with a leader and replicas to the details that it carries. */
export interface LeaderCauseDetails {
  'no-leader': QuorumLossDetails & {
    /** The stopped members with current data, separated by spaces. */
    readonly instances?: string;
    /** A member whose volumes hold up-to-date data, preferably the last leader. Replacing its instance may bring its server back. */
    readonly resource?: string;
  };
  'two-leaders': {
    /** The members that claim to lead, separated by spaces. */
    readonly instances: string;
    /** Each leads a cluster with a majority of its own, so none will step down. */
    readonly isSplit?: true;
  };
  /** A member acts as leader, but cannot be confirmed because other members are on failed hosts and do not answer. */
  'leader-unconfirmed': {
    /** The members on failed hosts, separated by spaces. */
    readonly instances: string;
    /** Set if the advice offers no termination, because the replacement of one of these members would not inherit its data. */
    readonly offers?: 'nothing';
  };
  'failover-paused': NoCauseDetails;
  'etcd-unreachable': {
    /** The name of the etcd cluster. */
    readonly resource: string;
  };
  /** Declared PostgreSQL parameters are not in effect. At least one of `key` and `instances` is set. */
  'parameters-not-applied': {
    /** The config key of the parameters, set if PostgreSQL ignores some of them. */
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
