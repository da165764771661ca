import type { NoCauseDetails } from './shared-facts.js';

interface AlarmFacts {
  /** The name of the alarm. */
  readonly resource: string;
}

interface HeldMemberFacts {
  /** The member that the rollout cannot replace. */
  readonly resource: string;
}

/** The facts of an obstacle that may be known only from the rollout's last failure. */
interface FailedInstanceFacts {
  /** The instance whose drain or boot has failed, if the failure names one. */
  readonly resource?: string;
}

/** The obstacles of a stuck rollout, each with its facts. */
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

/** The obstacle of a stuck rollout. */
export type RolloutObstacleKind = keyof DetailsByRolloutObstacle;

/** One of these obstacles, with its facts. */
export type StuckRolloutObstacle<On extends RolloutObstacleKind = RolloutObstacleKind> = {
  [Each in On]: { readonly stuckOn: Each } & DetailsByRolloutObstacle[Each];
}[On];
