import type { NoCauseDetails } from './shared-facts.js';

interface AlarmFacts {
  /** The name of the alarm. */
  readonly resource: string;
}

interface HeldMemberFacts {
  /** The member that the rollout cannot replace. */
  readonly resource: string;
}

/** The details of a rollout's obstacle whose instance may be known only from the rollout's last failure. */
interface FailedInstanceFacts {
  /** The instance whose drain or boot has failed, if the failure names one. */
  readonly resource?: string;
}

/** Maps each obstacle that can block a rollout to the details that it carries. */
export interface DetailsByRolloutObstacle {
  'alarm-missing': AlarmFacts;
  'alarm-without-data': AlarmFacts;
  'alarm-firing': AlarmFacts;
  'alarms-unreadable': NoCauseDetails;
  /** The commands of a drain do not start, because of the node's clock. */
  clock: HeldMemberFacts;
  /** The commands of a drain do not start, because of the node's SSM agent. */
  agent: FailedInstanceFacts;
  drain: FailedInstanceFacts;
  hook: HeldMemberFacts;
  quorum: NoCauseDetails;
  protection: HeldMemberFacts;
  evacuation: {
    /** The evacuated zone. */
    readonly resource: string;
  };
  /** New instances fail, and `MaxFailures` or `OnFailure` lets the rollout try again. */
  failures: FailedInstanceFacts;
}

/** The name of the obstacle that blocks a rollout. */
export type RolloutObstacleKind = keyof DetailsByRolloutObstacle;

/** An obstacle that blocks a rollout, together with its details. */
export type StuckRolloutObstacle<On extends RolloutObstacleKind = RolloutObstacleKind> = {
  [Each in On]: { readonly stuckOn: Each } & DetailsByRolloutObstacle[Each];
}[On];
