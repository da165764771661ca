import type {
  CreateAutoScalingGroupCommandInput,
  CreateLaunchConfigurationCommandInput,
  LifecycleHook,
  NotificationConfiguration,
  ScalingPolicy,
  ScheduledUpdateGroupAction,
} from '@aws-sdk/client-auto-scaling';
import type { Instant } from '../../core/base/ids.js';

/** An instance in an Auto Scaling group. */
export interface ScalingGroupMember {
  readonly id: string;
  readonly version?: string;
  /** The end of connection draining for a detached instance. */
  readonly detachedUntil?: Instant;
}

/** An Auto Scaling group. It is plain JSON, except for the dates of schedules. */
export interface ScalingGroup {
  readonly name: string;
  readonly createdAt: Instant;
  /** The settings from creation and updates. The fields below take precedence. */
  readonly settings: CreateAutoScalingGroupCommandInput;
  /** The launch configuration that `settings` names. Launch configurations are immutable. */
  readonly configuration?: CreateLaunchConfigurationCommandInput | undefined;
  readonly min: number;
  readonly max: number;
  readonly desired: number;
  readonly suspended: readonly string[];
  readonly members: readonly ScalingGroupMember[];
  readonly policies: readonly ScalingPolicy[];
  readonly schedules: readonly ScheduledUpdateGroupAction[];
  readonly hooks: readonly LifecycleHook[];
  readonly notifications?: readonly NotificationConfiguration[];
}

/** The members that count towards the capacity. A detached member stays listed while its connections drain. */
export const membersCountingForCapacity = ({ members }: ScalingGroup): readonly ScalingGroupMember[] =>
  members.filter(({ detachedUntil }) => detachedUntil === undefined);

/** The tag by which AWS marks a member. */
export const ASG_NAME_TAG = 'aws:autoscaling:groupName';
