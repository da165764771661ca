import type { Instant } from '../../base/ids.js';
import type { TargetGroupCheckResponse } from '../../member/instance.js';
import type { NoCauseDetails, OutageDetails } from './shared-facts.js';

/** The details that members which fail at the same time have in common. */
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

/** Maps each kind of problem cause that concerns the health, placement or termination of members to the details that it carries. */
export interface MemberCauseDetails {
  'members-failing': SharedFailureDetails & OutageDetails;
  /**
   * The repair circuit breaker is open. If the cause has `retryAt`, new instances are healthy, and the next repair is allowed at
   * that time.
   */
  'many-failures': SharedFailureDetails & {
    /** Every member is healthy again, so only past failures keep the breaker open. It is derived when the status is read. */
    readonly hasRecovered?: true;
  };
  /** Members fail only in one zone. If the cause has `since`, the repair circuit breaker has been open since that time. */
  'zone-failing': {
    /** The name of the failing availability zone. */
    readonly resource: string;
    /** The number of failed members that an evacuation would move. */
    readonly count: number;
  };
  'zone-avoided': {
    /** The name of the availability zone that launches avoid. */
    readonly resource: string;
    /** When launches use the zone again. */
    readonly retryAt: Instant;
  };
  /** All members are in one zone. If the cause has `retryAt`, `Repair.Rebalance` is on, and the next move waits until that time. */
  'one-zone': NoCauseDetails;
  /** The drain of a move between zones has failed. */
  'move-refused': NoCauseDetails;
  /** Spot instances are reclaimed again and again before they are healthy. */
  'spot-reclaimed': {
    /** The config key that allows more On-Demand instances; absent if the config has no `Spot`. */
    readonly key?: string;
  };
  /** Instances keep failing soon after their launch. */
  'failing-young': NoCauseDetails;
  /** Instances keep being terminated outside Holdfast soon after their launch. */
  'terminated-young': NoCauseDetails;
  /** Working instances keep being replaced soon after their launch. */
  'replaced-young': NoCauseDetails;
  'member-flapping': {
    /** Set if the cluster cannot lose this member, so that the advice does not suggest terminating it. */
    readonly offers?: 'nothing';
  };
  'members-flapping': {
    /** The config key that raises the group's size, set if the members share a load. */
    readonly key?: string;
  };
  'repair-disabled': NoCauseDetails;
  'health-unknown': OutageDetails & {
    /**
     * What the advice suggests if terminating the member would not work or not be safe: reporting it as unhealthy, fixing a failed
     * AWS call, or nothing.
     */
    readonly offers?: 'report' | 'call' | 'nothing';
    /**
     * The instances that did not answer their health check, as a list for display. Only for these can the SSM agent, the IAM role
     * or the network be at fault.
     */
    readonly unreached?: string;
    /** The instance whose SSM agent fails its commands. */
    readonly agent?: string;
  };
  /** The workers' health is unknown, because it is read from their cluster's managers, which return no member list. */
  'managers-unavailable': NoCauseDetails;
  'check-never-passed': NoCauseDetails;
  'target-group-missing': TargetGroupFacts;
  /** No load balancer sends the target group traffic, or none in the member's zone. */
  'target-group-unused': TargetGroupFacts & {
    /** The member's zone, if its record has one. */
    readonly zone?: string;
    /** The config key of the group's subnets, set if the load balancer serves the group's other zones. */
    readonly key?: string;
  };
  /** A target group cannot be read, refuses a registration, or runs no health checks. */
  'target-group-failing': TargetGroupFacts;
  'deregistration-refused': Pick<TargetGroupFacts, 'resource'>;
  'drain-refused': NoCauseDetails;
  'instance-hanging': {
    /** The logical ID that gets no replacement until the instance has finished shutting down; absent if there is none. */
    readonly resource?: string;
  };
  'instance-stopped': NoCauseDetails;
  'retirement-scheduled': ScheduledEventFacts & {
    /** The config key `Lifetime`, set if that setting makes Holdfast replace these members by itself. */
    readonly key?: string;
  };
  'reboot-scheduled': ScheduledEventFacts;
  'instance-retained': {
    /** The retained instances, separated by spaces. */
    readonly instances: string;
  };
  'termination-refused': {
    /** The ID of the instance that EC2 refuses to terminate. */
    readonly resource: string;
    /** The device of a volume that EC2 would delete with the instance, if that is the obstacle. */
    readonly device?: string;
    /** The config key that sets stop protection, if that is what blocks the termination. */
    readonly key?: string;
  };
  /** Members have lost Holdfast's tags. The planner leaves both details out, and the reconcile pass fills them in. */
  'tags-lost': {
    /** The name of the control plane, which is the value of the stack tag. */
    readonly resource?: string;
    /** The members without their tags, separated by spaces. */
    readonly instances?: string;
  };
  'no-logical-id': {
    /** The ID of the instance that has no logical ID. */
    readonly resource: string;
  };
  'instance-missing': NoCauseDetails;
  'duplicate-instance': NoCauseDetails;
}
