import type { NoCauseDetails } from './shared-facts.js';
import type { StuckRolloutObstacle } from './stuck-facts.js';

/** The facts of a rollout that has failed. */
export interface FailedRolloutDetails {
  /** The image of the failed revision, so that groups that fail on one image share an entry of `status`. */
  readonly resource?: string;
  /** The old member whose SSM agent has failed its drain. */
  readonly agent?: string;
  /** Set if the drain of an old member has failed for another reason. */
  readonly stuckOn?: 'drain';
}

interface LoadSourceFacts {
  /** The source of the load in words, such as `queue jobs`. */
  readonly resource: string;
}

/** The causes that concern a whole group, its rollout, its scaling or the control plane, each with its facts. */
export interface GroupCauseDetails {
  frozen: NoCauseDetails;
  'fleet-frozen': NoCauseDetails;
  'observe-only': NoCauseDetails;
  /** The override ends at `retryAt`. */
  'breaker-overridden': NoCauseDetails;
  'rollout-failed': FailedRolloutDetails & {
    /** The failed rollout is a rollback, and has verified an instance of its target. */
    readonly targetWorks?: true;
  };
  /** Without an obstacle, the rollout lacks only an execution of its state machine. */
  'rollout-stuck': StuckRolloutObstacle | { readonly stuckOn?: undefined };
  'rollout-stopped': NoCauseDetails;
  /** A running rollout has kept a pet out of service for ten minutes. */
  'pet-down': NoCauseDetails;
  'rollout-without-capacity': NoCauseDetails;
  'awaiting-approval': NoCauseDetails;
  'rolled-back': FailedRolloutDetails & {
    /** The size of the restored revision, if the rollback has kept another one. */
    readonly count?: number;
  };
  'start-denied': NoCauseDetails;
  'tags-refused': NoCauseDetails;
  'volume-change-refused': {
    /** The volume. */
    readonly resource: string;
    /** The key that declares the volume's settings. */
    readonly key: string;
  };
  'load-unknown': LoadSourceFacts;
  'period-too-long': LoadSourceFacts;
  'rules-without-data': NoCauseDetails;
  'at-maximum': {
    /** The size that the load needs. */
    readonly count: number;
    /** The key that sets the maximum in force. */
    readonly key: string;
  };
  'differs-from-file': NoCauseDetails;
  'differs-from-stack': NoCauseDetails;
  'destroy-skipped': {
    /** `Protect`, if it is set. */
    readonly key?: string;
  };
  'unwatch-skipped': NoCauseDetails;
  'not-observed': NoCauseDetails;
  'ec2-unavailable': NoCauseDetails;
  /** EC2 refuses the sweep's read. */
  'read-refused': NoCauseDetails;
  'plugin-failing': {
    /** The name of the instance plugin, if the status has it. */
    readonly resource?: string;
  };
  unknown: NoCauseDetails;
}
