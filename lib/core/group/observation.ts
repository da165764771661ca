import type { GroupId, InstanceId, Instant, RolloutId } from '../base/ids.js';
import type { ClusterView } from '../cluster/cluster.js';
import type { ClusterIdentity } from '../cluster/identity.js';
import type { QuorumHistory } from '../cluster/quorum-history.js';
import type { InstanceRecord } from '../member/instance.js';
import type { DuplicateInstances } from '../member/plugin-absence.js';
import type { FailuresBelowThreshold, UncheckedMembers } from '../member/unchecked.js';
import type { Cause } from '../problem/cause.js';
import type { AlarmState, AlarmStates } from '../scaling/follow-rules.js';
import type { RecentLoad } from '../scaling/load-source.js';
import type { SizeLimits } from '../scaling/size-limits.js';
import type { Revision } from '../spec/group-spec.js';
import type { SpotPrice } from '../spec/markets.js';
import type { VolumeDescription } from '../volumes/volume.js';
import type { MemberRemovalFailure } from './group-status.js';
import type { QuotaRefusal } from './quota-refusal.js';
import type { CapacityShortage } from './shortage.js';

/**
 * The input of the planner: the group's stored member records and what EC2 and the health checks report, read while holding the
 * group's lease.
 */
export interface Observation {
  /** Every member on record, including terminated ones while they still matter. */
  readonly members: readonly InstanceRecord[];
  /** Instances that carry our tags without being members: reported, not counted, never touched. */
  readonly foreign: readonly InstanceId[];
  /** Members without a verdict of EC2's status checks. The sweep wakes the group when that changes. */
  readonly undecided?: ReadonlySet<InstanceId>;
  /** Instances of a plugin that share a member's identity; absent for EC2. */
  readonly duplicates?: DuplicateInstances;
  /** The last revision that converged, if it differs from the declared one. */
  readonly steady?: Revision;
  /** Other revisions that terminated pets last ran, or that all healthy members of a cluster run, while a rollout is open. */
  readonly earlier?: readonly Revision[];
  /** An unused random id, for a rollout that the plan may begin; without one, none begins. */
  readonly freshId?: RolloutId;
  /** The states of the alarms that a rollout watches, by name; an alarm that does not exist has no entry. Absent: not read. */
  readonly alarms?: ReadonlyMap<string, AlarmState> | 'unreadable';
  /** The member list of the cluster that the members form; absent when they form none, or it was not read. */
  readonly cluster?: ClusterView;
  /** The number of voters in other groups, and one that is being terminated. Read only for a group with one copy of the data. */
  readonly partners?: {
    readonly voters: number;
    readonly leaving?: InstanceId;
    /** Another group whose voter is gone, and whose successor has not been healthy yet. */
    readonly awaited?: GroupId;
  };
  readonly identity?: ClusterIdentity;
  /** Why a new member without data might create or join a different cluster than the one in `identity`. */
  readonly identityDoubt?: string | undefined;
  /** The history of the cluster's quorum, up to and including the health check that produced `cluster`. */
  readonly quorum?: QuorumHistory;
  /** Names of listed members whose instance has terminated. They are removed from the list before their replacements join. */
  readonly terminatedMembers?: readonly string[];
  readonly untidied?: MemberRemovalFailure;
  readonly unchecked?: UncheckedMembers;
  /** Absent until this pass has checked the members' health. */
  readonly belowThreshold?: FailuresBelowThreshold;
  /** Members whose drain has just been refused, and why. */
  readonly kept?: ReadonlyMap<InstanceId, string>;
  /** Whether voluntary disruption is allowed now; absent: always. */
  readonly window?: MaintenanceWindowState;
  /** The minimum and maximum size now; absent when the group does not scale. */
  readonly limits?: SizeLimitsInForce;
  /** The total of each source that `Scaling` tracks, in the spec's order; absent: not read. */
  readonly totals?: readonly RecentLoad[];
  /** The alarms of its `Scaling.Rules`. */
  readonly ruleAlarms?: AlarmStates;
  /** Volumes that EC2 shows for the group; absent: not read. */
  readonly volumes?: readonly VolumeDescription[];
  /** Recent insufficient-capacity errors that any group of this control plane has received. */
  readonly shortages?: readonly CapacityShortage[];
  /** Recent quota errors of all groups. */
  readonly quotaRefusals?: readonly QuotaRefusal[];
  /** When the group may launch again under the account's rate limit on launched instances; set only while it waits. */
  readonly launchTurn?: Instant;
  /** Whether this pass has run a launch check; absent if the group gets none. */
  readonly launchCheck?: 'done' | 'possible';
  /** Set if the declared boot script is too long for EC2. `steadyFits`: repairs can use the steady revision. */
  readonly longScript?: { readonly why: string; readonly cause: Cause; readonly steadyFits: boolean };
  /** Current Spot prices; absent: not read, or not known. */
  readonly prices?: readonly SpotPrice[];
}

export interface SizeLimitsInForce extends SizeLimits {
  /** When the upcoming scheduled minimum size (`soonMin`) takes effect. */
  readonly soonAt?: Instant;
  /** When a schedule opens or closes next; absent when none does within a year. */
  readonly changesAt?: Instant;
}

export interface MaintenanceWindowState {
  readonly open: boolean;
  /** When the window opens or closes next; absent if it does neither within a year. */
  readonly changesAt?: Instant;
}
