import type { Instant } from '../../base/ids.js';
import type { QuorumLossDetails } from './cluster-facts.js';
import type { NoCauseDetails, OldDataCopyDetails, OutageDetails } from './shared-facts.js';

/** Maps each kind of problem cause that concerns the data on members' disks to the details that it carries. */
export interface DataCauseDetails {
  /** A member with stale data waits before starting its server. If the cause has `retryAt`, it starts at that time. */
  'stale-data': OldDataCopyDetails & OutageDetails;
  /** The quorum is lost, and every member with data has answered that its data is old. */
  'only-old-data': QuorumLossDetails & Required<Pick<OldDataCopyDetails, 'survivor'>>;
  'cannot-catch-up': {
    /** The replica's address, which is its name in Patroni. */
    readonly resource: string;
  };
  /** Successive instances of a pet have failed on the same volumes. */
  'bad-data': {
    /** The IDs of the suspect volumes, separated by spaces. */
    readonly resource: string;
    /** The instance that has failed last. Releases up to 0.7.0 did not store it. */
    readonly instances?: string;
    /** The other members have a confirmed leader or a quorum, so an empty member can copy from them. */
    readonly canCopy?: true;
    /**
     * The config key that sets the volume's size, because the volume may be full: a pet without a health check does not report its
     * disk usage.
     */
    readonly sizeKey?: string;
  };
  /** EC2 reports that an attached volume completes no I/O. */
  'volume-impaired': {
    /** The IDs of the instances with an impaired volume, separated by spaces. */
    readonly instances: string;
  };
  /** Only the leader has current data. */
  'one-copy': NoCauseDetails;
  'snapshot-failing': {
    /** The member whose termination waits for the snapshot; absent if a scheduled snapshot is late. */
    readonly instances?: string;
    /** No call has failed: the snapshot is only slow. */
    readonly isPending?: true;
  };
  'repair-pending': {
    /** The members that are stopped, among those that a repair will terminate, separated by spaces. */
    readonly instances?: string;
  };
  /** A repair has replaced a pet within the last hour, and the pet's disks are in a snapshot. */
  'pet-emptied': {
    /** When the alarm about the pet's replacement ends. */
    readonly retryAt: Instant;
  };
  'pet-replaced': NoCauseDetails;
}
