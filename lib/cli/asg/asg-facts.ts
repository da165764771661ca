import type {
  AutoScalingClient,
  AutoScalingGroup,
  LaunchConfiguration,
  LaunchTemplateSpecification,
  LifecycleHook,
  NotificationConfiguration,
  ScalingPolicy,
  ScheduledUpdateGroupAction,
} from '@aws-sdk/client-auto-scaling';
import type {
  EC2Client,
  InstanceMetadataOptionsRequest,
  ResponseLaunchTemplateData,
} from '@aws-sdk/client-ec2';

/** Clients for the account that an Auto Scaling group is in. */
export interface AsgAccount {
  readonly autoScaling: AutoScalingClient;
  readonly ec2: EC2Client;
}

/** An Auto Scaling group as AWS describes it, with its policies, hooks and launch template or configuration. */
export interface AsgFacts {
  readonly group: AutoScalingGroup;
  readonly policies: readonly ScalingPolicy[];
  readonly schedules: readonly ScheduledUpdateGroupAction[];
  readonly hooks: readonly LifecycleHook[];
  /** The group's notification configurations. Absent if they could not be read. */
  readonly notifications?: readonly NotificationConfiguration[] | undefined;
  /** The version of the launch template that the group uses now. */
  readonly template?: ResponseLaunchTemplateData | undefined;
  /** The launch template of each override, by its index; `undefined` where it has none, or that could not be read. */
  readonly overrideTemplates?: readonly (ResponseLaunchTemplateData | undefined)[];
  /** The architecture of each image, if overrides have their own images. */
  readonly architectures?: Readonly<Record<string, string | undefined>>;
  /** The launch configuration, which older groups have instead of a launch template. */
  readonly configuration?: LaunchConfiguration | undefined;
  /** The subnets of a group that names zones only. */
  readonly defaultSubnets: readonly string[];
  /** The IDs of the security groups that template or configuration list by name, as far as they were found. */
  readonly securityGroups?: ReadonlyMap<string, string> | undefined;
  /** The metadata options that EC2 applies where template or configuration name none; absent when unknown. */
  readonly metadata?: InstanceMetadataOptionsRequest | undefined;
  /** The DNS suffix of AWS's endpoints in the group's partition, such as `amazonaws.com.cn`. */
  readonly dnsSuffix: string;
}

/** The launch template that all instance types share. */
export const asgLaunchTemplateOf = (group: AutoScalingGroup): LaunchTemplateSpecification | undefined =>
  group.LaunchTemplate ?? group.MixedInstancesPolicy?.LaunchTemplate?.LaunchTemplateSpecification;

export const isAsgProcessSuspended = (
  { SuspendedProcesses = [] }: AutoScalingGroup,
  process: string,
): boolean => SuspendedProcesses.some(({ ProcessName }) => ProcessName === process);

export const asgSubnetsOf = ({ VPCZoneIdentifier = '' }: AutoScalingGroup): readonly string[] => [
  ...new Set(VPCZoneIdentifier.split(',').flatMap((id) => id.trim() || [])),
];
