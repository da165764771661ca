import type { Instant } from '../../base/ids.js';
import type { TargetGroupCheckResponse } from '../../member/instance.js';
import type { NoCauseDetails, OutageDetails } from './shared-facts.js';

/** The facts of members that fail together. */
export interface SharedFailureDetails {
  /** The answer to a target group's health check, if all these members fail only because of it. */
  readonly targetAnswer?: TargetGroupCheckResponse;
}

interface TargetGroupFacts extends OutageDetails {
  /** The ARN of the target group. */
  readonly resource: string;
}

/** The facts of EC2's scheduled events. `retryAt` is the time of the first event. */
interface ScheduledEventFacts {
  /** The affected members, separated by spaces. */
  readonly instances: string;
}

/** The causes that concern the health, placement or termination of members, each with its facts. */
export interface MemberCauseDetails {
  'members-failing': SharedFailureDetails & OutageDetails;
  /** The breaker is open. With `retryAt`, stand-ins work, and the next repair passes the breaker at that time. */
  'many-failures': SharedFailureDetails;
  /** With `since`, the breaker has been open since that time. */
  'zone-failing': {
    /** The zone. */
    readonly resource: string;
    /** The number of failed members that an evacuation would move. */
    readonly count: number;
  };
  'zone-avoided': {
    /** The zone. */
    readonly resource: string;
    /** When launches use the zone again. */
    readonly retryAt: Instant;
  };
  /** With `retryAt`, `Repair.Rebalance` is set, and the next move waits until that time. */
  'one-zone': NoCauseDetails;
  /** The drain of a move between zones has failed. */
  'move-refused': NoCauseDetails;
  /** Spot instances are reclaimed again and again before they are healthy. */
  'spot-reclaimed': {
    /** The key that allows more on-demand instances; absent if the document has no `Spot`. */
    readonly key?: string;
  };
  /** Young instances keep failing. */
  'failing-young': NoCauseDetails;
  /** Young instances keep being terminated outside Holdfast. */
  'terminated-young': NoCauseDetails;
  /** Young instances keep being replaced although they work. */
  'replaced-young': NoCauseDetails;
  'member-flapping': {
    /** Set if the cluster cannot lose the member, so that no step terminates it. */
    readonly offers?: 'nothing';
  };
  'members-flapping': {
    /** The key that raises the size, if the members share a load. */
    readonly key?: string;
  };
  'repair-disabled': NoCauseDetails;
  'health-unknown': OutageDetails & {
    /** The step instead of terminating the member, if that would not work or not be safe. */
    readonly offers?: 'report' | 'call' | 'nothing';
    /** The instances that did not answer their check, in words. Only they can have a fault of the agent, the role or the network. */
    readonly unreached?: string;
    /** The instance whose SSM agent fails its commands. */
    readonly agent?: string;
  };
  /** Workers are checked through their managers, which give no member list. */
  'managers-unavailable': NoCauseDetails;
  'check-never-passed': NoCauseDetails;
  'target-group-missing': TargetGroupFacts;
  /** No load balancer sends the target group traffic, or none in the member's zone. */
  'target-group-unused': TargetGroupFacts & {
    /** The member's zone, if its record has one. */
    readonly zone?: string;
    /** The key of the group's subnets, if the load balancer serves the group's other zones. */
    readonly key?: string;
  };
  /** A target group cannot be read, refuses a registration, or runs no health checks. */
  'target-group-failing': TargetGroupFacts;
  'deregistration-refused': Pick<TargetGroupFacts, 'resource'>;
  'drain-refused': NoCauseDetails;
  'instance-hanging': {
    /** The logical ID that gets no new instance meanwhile, if there is one. */
    readonly resource?: string;
  };
  'instance-stopped': NoCauseDetails;
  'retirement-scheduled': ScheduledEventFacts & {
    /** `Lifetime`, if Holdfast replaces these members by itself. */
    readonly key?: string;
  };
  'reboot-scheduled': ScheduledEventFacts;
  'instance-retained': {
    /** The retained instances, separated by spaces. */
    readonly instances: string;
  };
  'termination-refused': {
    /** The instance. */
    readonly resource: string;
    /** The device of a volume that EC2 would delete with the instance, if that is the obstacle. */
    readonly device?: string;
    /** The key that sets stop protection, if that is the obstacle. */
    readonly key?: string;
  };
  /** The planner's cause has no facts, and the pass adds both. */
  'tags-lost': {
    /** The name of the control plane, which is the value of the stack tag. */
    readonly resource?: string;
    /** The members without their tags, separated by spaces. */
    readonly instances?: string;
  };
  'no-logical-id': {
    /** The instance. */
    readonly resource: string;
  };
  'instance-missing': NoCauseDetails;
  'duplicate-instance': NoCauseDetails;
}
