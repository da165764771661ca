import type { NoCauseDetails } from './shared-facts.js';
import type { StuckRolloutObstacle } from './stuck-facts.js';

/** The details of a failed rollout that the advice to operators uses. */
export interface FailedRolloutDetails {
  /** The image of the failed revision. `status` shows all groups that fail on the same image as one problem. */
  readonly resource?: string;
  /** The old member whose SSM agent has failed its drain. */
  readonly agent?: string;
  /** Set if the drain of an old member failed for a reason other than its SSM agent. */
  readonly stuckOn?: 'drain';
}

/** A pet on whose volumes a release may have written, so that no older software starts there by itself. */
export interface NewerDataDetails {
  /** `kept`: repair leaves its instance. `down`: it waits for another instance of the release. */
  readonly state: 'kept' | 'down' | 'healthy';
  /** The kept instance. */
  readonly instance?: string;
  /** One snapshot of the set that was taken before the release. */
  readonly snapshot?: string | undefined;
}

export interface NewerDataFacts {
  readonly newerData?: NewerDataDetails;
}

interface LoadSourceFacts {
  /** The source of the load in words, such as `queue jobs`. */
  readonly resource: string;
}

/**
 * Maps each kind of problem cause that concerns a whole group, its rollout, its scaling or the control plane to the details that it
 * carries.
 */
export interface GroupCauseDetails {
  frozen: NoCauseDetails;
  'fleet-frozen': NoCauseDetails;
  'observe-only': NoCauseDetails;
  /** A user has overridden the repair circuit breaker, until the cause's `retryAt`. */
  'breaker-overridden': NoCauseDetails;
  'rollout-failed': FailedRolloutDetails &
    NewerDataFacts & {
      /** The failed rollout is a rollback, and has verified an instance of its target. */
      readonly targetWorks?: true;
    };
  /** The rollout makes no progress. If `stuckOn` names no obstacle, all it lacks is a running Step Functions execution. */
  'rollout-stuck': NewerDataFacts & (StuckRolloutObstacle | { readonly stuckOn?: undefined });
  'rollout-stopped': NewerDataFacts;
  /** A running rollout has kept a pet out of service for ten minutes. */
  'pet-down': NewerDataFacts;
  'rollout-without-capacity': NoCauseDetails;
  'awaiting-approval': {
    /** The revision that the approval is for; absent if an earlier release has stored the problem. */
    readonly revision?: number;
  };
  'rolled-back': FailedRolloutDetails & {
    /** The size that the restored revision declared, if the rollback kept a different size. */
    readonly count?: number;
  };
  'start-denied': NoCauseDetails;
  'tags-refused': NoCauseDetails;
  'volume-change-refused': {
    /** The ID of the volume that EC2 refuses to modify. */
    readonly resource: string;
    /** The config key that declares the volume's settings. */
    readonly key: string;
  };
  'load-unknown': LoadSourceFacts;
  'period-too-long': LoadSourceFacts;
  'rules-without-data': NoCauseDetails;
  'at-maximum': {
    /** The size that the load needs. */
    readonly count: number;
    /** The config key that sets the current maximum size. */
    readonly key: string;
  };
  'differs-from-file': NoCauseDetails;
  'differs-from-stack': {
    /** The config key `NetworkInterfaceIds`, if the rollback has kept the interfaces of pets that have names and form no cluster. */
    readonly key?: string;
  };
  'destroy-skipped': {
    /** The config key `Protect`, if that setting is why the group was not destroyed. */
    readonly key?: string;
  };
  'unwatch-skipped': NoCauseDetails;
  'not-observed': NoCauseDetails;
  'ec2-unavailable': NoCauseDetails;
  /** EC2 refuses the periodic sweep's call that reads the instances. */
  'read-refused': NoCauseDetails;
  'plugin-failing': {
    /** The name of the instance plugin, if the status has it. */
    readonly resource?: string;
  };
  unknown: NoCauseDetails;
}
