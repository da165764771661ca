import type { GroupRecord } from '../../../lib/core/group/group-record.js';

/**
 * Everything that the witnesses take from the control plane's own writes, and not from the cloud. A wrong write could hide behind
 * each of these, so each is limited to what a sentence of docs/internals/protocol allows.
 */
export class Exceptions {
  /** Instances that a commit or watch has chosen, with the config hash of that commit. They are members, and not outdated by it. */
  readonly adopted = new Map<string, string>();
  /** Running instances whose `BeforeService` hook has no `done` on record. They are not in service. */
  readonly unprepared = new Set<string>();
  /** Members that were never healthy, and failed the last check of their rollout or answered none. A commit does not put them in service. */
  readonly failedOwnCheck = new Set<string>();
  /** Members that have passed their `HealthCheck`, which is not waived now. They need to pass it even when they are outdated. */
  readonly passedOwnCheck = new Set<string>();
  /** Launched members that were never healthy. They need to pass a `HealthCheck` that no commit has changed. */
  readonly neverHealthy = new Set<string>();
  /** When each member was last in standby, in an evacuated or failing zone, failed, halting, unreached, or named while silent. A stand-in that was ordered by then may still be launched. */
  readonly stoodBy = new Map<string, number>();
  /** Warm members whose termination was ordered while their start was open. They do not count against the ceiling. */
  readonly overruled = new Set<string>();
  /** Members whose destroy order was blocked when a launch was ordered. Some of them do not count against the ceiling. */
  readonly refused = new Set<string>();
  /** Cattle that were draining, not for a rollout, when a launch was ordered. Some of them do not count against the ceiling. */
  readonly drained = new Set<string>();
  /** Members whose termination was ordered because their group had too many. Only these count as a step of scaling in, until an unwatch. */
  readonly scaledIn = new Set<string>();
  /** Volumes of members that a pass has recorded as healthy. Only these are known to hold data. */
  readonly servedWith = new Set<string>();
  /** Instances whose group was unwatched while they ran. One that loses its tag meanwhile is no member any more. */
  readonly freed = new Set<string>();
  /** The termination times of instances whose termination is not on record yet. They still count as in service for a while. */
  readonly unheard = new Map<string, number>();
  /** Whether a group has a record of an instance. One that had both tags when its group was watched is a member by that record. */
  readonly isOnRecord: (stack: string, group: string, id: string) => boolean;
  /** Whether a user's report that a member is unhealthy is on record. That member is not in service. */
  readonly isReported: (id: string, group: string) => boolean;
  /** Whether an instance is on record as a stand-in, until it takes over a place. It holds back no refill, and is no step of a scale-in. */
  readonly isStandIn: (id: string, group: string) => boolean;
  /** Whether a volume's group no longer declares it. A member that has served stays in service without it, until it is declared again. */
  readonly isUndeclared: (volume: string) => boolean;
  /** The pets whose volumes a release may have written. They stay down with that release, although the steady revision would work (rollouts.md#newer-data). */
  readonly petsOnNewerData = ({ volumes = [] }: GroupRecord): ReadonlySet<string> =>
    new Set(volumes.flatMap(({ slot, newerData }) => (newerData ? slot : [])));

  constructor(
    isOnRecord: Exceptions['isOnRecord'],
    isReported: Exceptions['isReported'],
    isStandIn: Exceptions['isStandIn'],
    isUndeclared: Exceptions['isUndeclared'],
  ) {
    this.isUndeclared = isUndeclared;
    this.isStandIn = isStandIn;
    this.isReported = isReported;
    this.isOnRecord = isOnRecord;
  }
}
