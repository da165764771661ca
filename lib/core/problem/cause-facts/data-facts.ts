import type { Instant } from '../../base/ids.js';
import type { QuorumLossDetails } from './cluster-facts.js';
import type { NoCauseDetails, OldDataCopyDetails, OutageDetails } from './shared-facts.js';

/** The causes that concern the data on members' disks, each with its facts. */
export interface DataCauseDetails {
  /** A member waits with stale data. With `retryAt`, it starts at that time. */
  'stale-data': OldDataCopyDetails & OutageDetails;
  /** The quorum is lost, and every member with data has answered that its data is old. */
  'only-old-data': QuorumLossDetails & Required<Pick<OldDataCopyDetails, 'survivor'>>;
  'cannot-catch-up': {
    /** The replica's address, which is its name in Patroni. */
    readonly resource: string;
  };
  /** Successive instances of a pet have failed on the same volumes. */
  'bad-data': {
    /** The volumes, separated by spaces. */
    readonly resource: string;
    /** The instance that has failed last. Releases up to 0.7.0 did not store it. */
    readonly instances?: string;
    /** The other members have a confirmed leader or a quorum, so an empty member can copy from them. */
    readonly canCopy?: true;
    /** The key that enlarges a volume which may be full. A pet without a health check reports no disks. */
    readonly sizeKey?: string;
  };
  /** EC2 reports that an attached volume completes no I/O. */
  'volume-impaired': {
    /** The members with such a volume, separated by spaces. */
    readonly instances: string;
  };
  /** Only the leader has current data. */
  'one-copy': NoCauseDetails;
  'snapshot-failing': {
    /** The member whose termination waits for the snapshot; absent if a scheduled snapshot is late. */
    readonly instances?: string;
  };
  'repair-pending': {
    /** The members that are stopped, among those that a repair will terminate, separated by spaces. */
    readonly instances?: string;
  };
  /** A repair has replaced a pet within the last hour, and the pet's disks are in a snapshot. */
  'pet-emptied': {
    /** When the alarm ends. */
    readonly retryAt: Instant;
  };
  'pet-replaced': NoCauseDetails;
}
