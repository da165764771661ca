import type { NoFacts } from './shared-facts.js';
import type { StuckObstacle } from './stuck-facts.js';

/** The facts of a rollout that has failed. */
export interface FailedRolloutFacts {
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
export interface GroupCauseFacts {
  frozen: NoFacts;
  'fleet-frozen': NoFacts;
  'observe-only': NoFacts;
  /** The override ends at `retryAt`. */
  'breaker-overridden': NoFacts;
  'rollout-failed': FailedRolloutFacts & {
    /** The failed rollout is a rollback, and has verified an instance of its target. */
    readonly targetWorks?: true;
  };
  /** Without an obstacle, the rollout lacks only an execution of its state machine. */
  'rollout-stuck': StuckObstacle | { readonly stuckOn?: undefined };
  'rollout-stopped': NoFacts;
  /** A running rollout has kept a pet out of service for ten minutes. */
  'pet-down': NoFacts;
  'rollout-without-capacity': NoFacts;
  'awaiting-approval': NoFacts;
  'rolled-back': FailedRolloutFacts & {
    /** The size of the restored revision, if the rollback has kept another one. */
    readonly count?: number;
  };
  'start-denied': NoFacts;
  'tags-refused': NoFacts;
  'volume-change-refused': {
    /** The volume. */
    readonly resource: string;
    /** The key that declares the volume's settings. */
    readonly key: string;
  };
  'load-unknown': LoadSourceFacts;
  'period-too-long': LoadSourceFacts;
  'rules-without-data': NoFacts;
  'at-maximum': {
    /** The size that the load needs. */
    readonly count: number;
    /** The key that sets the maximum in force. */
    readonly key: string;
  };
  'differs-from-file': NoFacts;
  'differs-from-stack': NoFacts;
  'destroy-skipped': {
    /** `Protect`, if it is set. */
    readonly key?: string;
  };
  'unwatch-skipped': NoFacts;
  'not-observed': NoFacts;
  'ec2-unavailable': NoFacts;
  /** EC2 refuses the sweep's read. */
  'read-refused': NoFacts;
  'plugin-failing': {
    /** The name of the instance plugin, if the status has it. */
    readonly resource?: string;
  };
  unknown: NoFacts;
}
