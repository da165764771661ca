import type {
  AutoScalingGroup,
  LaunchConfiguration,
  LaunchTemplateSpecification,
  LifecycleHook,
  NotificationConfiguration,
  ScalingPolicy,
  ScheduledUpdateGroupAction,
} from '@aws-sdk/client-auto-scaling';
import type { ResponseLaunchTemplateData } from '@aws-sdk/client-ec2';

/**
 * Classifies every field of AWS's models for `import asg`. The compiler and a test fail when the SDK gains a field that
 * is missing here, and the test checks each entry against the translation.
 */

/** How `import asg` treats a field of AWS's API models, and all fields nested in it. */
export type FieldTreatment =
  /** The field is copied to the config document. The document's opening comment reports values that cannot be copied. */
  | { readonly fate: 'carried' }
  /**
   * The field is only reported, in the document's opening comment. If `why` is set, it is printed unless the value matches `usual`;
   * otherwise the code that translates related fields reports it.
   */
  | { readonly fate: 'named'; readonly why?: string; readonly usual?: RegExp }
  | { readonly fate: 'no effect'; readonly why: string };

export type FieldTreatmentTree = { readonly [field: string]: FieldTreatment | FieldTreatmentTree };

type Item<T> = NonNullable<T extends readonly (infer Element)[] ? Element : T>;

/** The treatment of each field of a structure. A structure that is carried over must list its fields, so that a new one is noticed. */
type FieldsOf<T> = {
  readonly [Key in keyof T]-?: Item<T[Key]> extends string | number | boolean | Date
    ? FieldTreatment
    : FieldsOf<Item<T[Key]>> | Exclude<FieldTreatment, { fate: 'carried' }>;
};

const CARRIED = { fate: 'carried' } as const;
const NAMED = { fate: 'named' } as const;
const named = (why: string, usual?: RegExp) => ({ fate: 'named', why, ...(usual && { usual }) }) as const;
const noEffect = (why: string) => ({ fate: 'no effect', why }) as const;
const carried = <const Key extends string>(...keys: readonly Key[]) =>
  Object.fromEntries(keys.map((key) => [key, CARRIED])) as Record<Key, typeof CARRIED>;

const IDENTITY = noEffect('it only identifies or labels the resource');
const STATE = noEffect('it reports a state, and configures nothing');
const RESERVED = noEffect('AWS reserves it');
const BY_SUBNETS = noEffect("the group's subnets decide");
const DIMENSION = carried('Name', 'Value');

const TEMPLATE_NAME: FieldsOf<LaunchTemplateSpecification> = carried(
  'LaunchTemplateId',
  'LaunchTemplateName',
  'Version',
);

const GROUP: FieldsOf<AutoScalingGroup> = {
  ...carried('MinSize', 'MaxSize', 'DesiredCapacity', 'DesiredCapacityType', 'DefaultCooldown'),
  ...carried('DefaultInstanceWarmup', 'VPCZoneIdentifier', 'PlacementGroup', 'TargetGroupARNs'),
  ...carried('HealthCheckGracePeriod', 'MaxInstanceLifetime', 'CapacityRebalance', 'DeletionProtection'),
  // The import needs the name to recognize the group's own metrics, and the ARN for the region and account of a queue.
  ...carried('AutoScalingGroupName', 'AutoScalingGroupARN'),
  LaunchConfigurationName: noEffect('the configuration is written out'),
  LaunchTemplate: TEMPLATE_NAME,
  MixedInstancesPolicy: {
    LaunchTemplate: {
      LaunchTemplateSpecification: TEMPLATE_NAME,
      Overrides: {
        ...carried('InstanceType', 'WeightedCapacity'),
        InstanceRequirements: NAMED,
        LaunchTemplateSpecification: NAMED,
        ImageId: NAMED,
      },
    },
    InstancesDistribution: {
      ...carried('OnDemandBaseCapacity', 'OnDemandPercentageAboveBaseCapacity'),
      OnDemandAllocationStrategy: NAMED,
      SpotAllocationStrategy: NAMED,
      SpotInstancePools: NAMED,
      SpotMaxPrice: NAMED,
      DistributionSegments: named('instances are on-demand or Spot; reservations are not tried in an order'),
    },
  },
  AvailabilityZones: BY_SUBNETS,
  AvailabilityZoneIds: BY_SUBNETS,
  LoadBalancerNames: NAMED,
  TrafficSources: { Identifier: CARRIED, Type: NAMED },
  HealthCheckType: NAMED,
  Instances: {
    ...carried('InstanceType', 'WeightedCapacity'),
    ProtectedFromScaleIn: NAMED,
    InstanceId: IDENTITY,
    ...{ AvailabilityZone: STATE, AvailabilityZoneId: STATE, LifecycleState: STATE, HealthStatus: STATE },
    ...{ LaunchConfigurationName: STATE, LaunchTemplate: STATE, ImageId: STATE },
  },
  SuspendedProcesses: { ProcessName: NAMED, SuspensionReason: STATE },
  EnabledMetrics: named('metrics are in the namespace Holdfast; change what reads them'),
  Tags: { ...carried('Key', 'Value', 'PropagateAtLaunch'), ResourceId: IDENTITY, ResourceType: IDENTITY },
  TerminationPolicies: NAMED,
  NewInstancesProtectedFromScaleIn: named('protect single instances, for a time: `holdfast group protect`'),
  ServiceLinkedRoleARN: named(
    'the control plane launches with its own role; name the keys that only this role may use in volumeKeys',
    /\/AWSServiceRoleForAutoScaling$/,
  ),
  WarmPoolConfiguration: {
    ...carried('MaxGroupPreparedCapacity', 'MinSize', 'Status'),
    PoolState: named('warm instances are stopped', /^Stopped$/),
    InstanceReusePolicy: {
      ReuseOnScaleIn: named('instances are terminated at scale-in, and do not return to the pool'),
    },
  },
  InstanceMaintenancePolicy: carried('MinHealthyPercentage', 'MaxHealthyPercentage'),
  AvailabilityZoneDistribution: {
    CapacityDistributionStrategy: named(
      'zones are balanced as far as they have capacity',
      /^balanced-best-effort$/,
    ),
  },
  AvailabilityZoneImpairmentPolicy: {
    ZonalShiftEnabled: named('a zonal shift moves no instances; use `holdfast evacuate` when a zone fails'),
    ImpairedZoneHealthCheckBehavior: named(
      'unhealthy instances are replaced in every zone, until the breaker opens',
      /^ReplaceUnhealthy$/,
    ),
  },
  CapacityReservationSpecification: {
    CapacityReservationPreference: named(
      'write CapacityReservationSpecification into RunInstancesInput or the launch template',
      /^default$/,
    ),
    CapacityReservationTarget: named(
      'RunInstancesInput takes one reservation, or one resource group of them',
    ),
  },
  InstanceLifecyclePolicy: {
    RetentionTriggers: {
      TerminateHookAbandon: named(
        'set Hooks.BeforeEnd.OnFailure to retain, which also retains after a timeout',
        /^terminate$/,
      ),
    },
  },
  Operator: {
    Principal: named('this service manages the Auto Scaling group, and will not manage the new group'),
  },
  ...{ PredictedCapacity: STATE, CreatedTime: STATE, Status: STATE, WarmPoolSize: STATE, Context: RESERVED },
};

/**
 * How each field of a launch template is treated when the template is copied into the document. If the document only refers to the
 * template, all its fields stay in effect.
 */
const TEMPLATE: FieldsOf<ResponseLaunchTemplateData> = {
  ...carried('ImageId', 'InstanceType', 'KernelId', 'RamDiskId', 'KeyName', 'EbsOptimized', 'UserData'),
  ...carried('SecurityGroupIds', 'InstanceInitiatedShutdownBehavior'),
  SecurityGroups: NAMED,
  IamInstanceProfile: carried('Arn', 'Name'),
  BlockDeviceMappings: {
    ...carried('DeviceName', 'VirtualName', 'NoDevice'),
    Ebs: {
      ...carried('Encrypted', 'KmsKeyId', 'DeleteOnTermination', 'SnapshotId', 'VolumeSize', 'VolumeType'),
      ...carried('Iops', 'Throughput', 'VolumeInitializationRate', 'EbsCardIndex'),
    },
  },
  NetworkInterfaces: {
    ...carried('AssociateCarrierIpAddress', 'AssociatePublicIpAddress', 'Description', 'Groups'),
    ...carried('DeviceIndex', 'NetworkCardIndex', 'InterfaceType', 'EnaQueueCount', 'PrimaryIpv6'),
    ...carried('Ipv6AddressCount', 'SecondaryPrivateIpAddressCount', 'Ipv4PrefixCount', 'Ipv6PrefixCount'),
    EnaSrdSpecification: { EnaSrdEnabled: CARRIED, EnaSrdUdpSpecification: carried('EnaSrdUdpEnabled') },
    ConnectionTrackingSpecification: carried('TcpEstablishedTimeout', 'UdpTimeout', 'UdpStreamTimeout'),
    ...{ NetworkInterfaceId: NAMED, PrivateIpAddress: NAMED, PrivateIpAddresses: NAMED },
    ...{ Ipv6Addresses: NAMED, Ipv4Prefixes: NAMED, Ipv6Prefixes: NAMED, DeleteOnTermination: NAMED },
    SubnetId: BY_SUBNETS,
  },
  SecondaryInterfaces: {
    ...carried(
      'DeviceIndex',
      'PrivateIpAddressCount',
      'SecondarySubnetId',
      'InterfaceType',
      'NetworkCardIndex',
    ),
    PrivateIpAddresses: NAMED,
    DeleteOnTermination: CARRIED,
  },
  Placement: {
    ...carried(
      'Affinity',
      'GroupName',
      'GroupId',
      'PartitionNumber',
      'HostId',
      'HostResourceGroupArn',
      'Tenancy',
    ),
    ...{ AvailabilityZone: NAMED, AvailabilityZoneId: NAMED, SpreadDomain: RESERVED },
  },
  InstanceMarketOptions: {
    MarketType: CARRIED,
    SpotOptions: {
      MaxPrice: CARRIED,
      ...{ SpotInstanceType: NAMED, InstanceInterruptionBehavior: NAMED },
      ...{ BlockDurationMinutes: NAMED, ValidUntil: NAMED },
    },
  },
  MetadataOptions: {
    ...carried(
      'HttpTokens',
      'HttpPutResponseHopLimit',
      'HttpEndpoint',
      'HttpProtocolIpv6',
      'InstanceMetadataTags',
    ),
    State: STATE,
  },
  CapacityReservationSpecification: {
    CapacityReservationPreference: CARRIED,
    CapacityReservationTarget: carried('CapacityReservationId', 'CapacityReservationResourceGroupArn'),
  },
  TagSpecifications: { ResourceType: CARRIED, Tags: carried('Key', 'Value') },
  Monitoring: carried('Enabled', 'MetricCategoryIds'),
  CreditSpecification: carried('CpuCredits'),
  CpuOptions: carried('CoreCount', 'ThreadsPerCore', 'AmdSevSnp', 'NestedVirtualization'),
  LicenseSpecifications: carried('LicenseConfigurationArn'),
  HibernationOptions: carried('Configured'),
  EnclaveOptions: carried('Enabled'),
  PrivateDnsNameOptions: carried(
    'HostnameType',
    'EnableResourceNameDnsARecord',
    'EnableResourceNameDnsAAAARecord',
  ),
  MaintenanceOptions: carried('AutoRecovery'),
  NetworkPerformanceOptions: carried('BandwidthWeighting'),
  ...{ InstanceRequirements: NAMED, DisableApiTermination: NAMED, DisableApiStop: NAMED },
  ...{ ElasticGpuSpecifications: NAMED, ElasticInferenceAccelerators: NAMED },
  Operator: {
    Managed: named('a service of AWS manages the launch template, and may change or delete it'),
    ...{ Principal: IDENTITY, HiddenByDefault: IDENTITY },
  },
};

const CLASSIC_LINK = named('RunInstances has no ClassicLink');

const CONFIGURATION: FieldsOf<LaunchConfiguration> = {
  ...carried('ImageId', 'InstanceType', 'KernelId', 'RamdiskId', 'KeyName', 'EbsOptimized', 'UserData'),
  ...carried(
    'SecurityGroups',
    'AssociatePublicIpAddress',
    'IamInstanceProfile',
    'SpotPrice',
    'PlacementTenancy',
  ),
  BlockDeviceMappings: {
    ...carried('DeviceName', 'VirtualName', 'NoDevice'),
    Ebs: carried(
      'SnapshotId',
      'VolumeSize',
      'VolumeType',
      'DeleteOnTermination',
      'Iops',
      'Encrypted',
      'Throughput',
    ),
  },
  InstanceMonitoring: carried('Enabled'),
  MetadataOptions: carried('HttpTokens', 'HttpPutResponseHopLimit', 'HttpEndpoint'),
  ...{ ClassicLinkVPCId: CLASSIC_LINK, ClassicLinkVPCSecurityGroups: CLASSIC_LINK },
  ...{ LaunchConfigurationName: IDENTITY, LaunchConfigurationARN: IDENTITY, CreatedTime: STATE },
};

const POLICY: FieldsOf<ScalingPolicy> = {
  ...carried(
    'PolicyType',
    'Enabled',
    'AdjustmentType',
    'ScalingAdjustment',
    'Cooldown',
    'EstimatedInstanceWarmup',
  ),
  StepAdjustments: carried('ScalingAdjustment', 'MetricIntervalLowerBound', 'MetricIntervalUpperBound'),
  Alarms: { AlarmName: CARRIED, AlarmARN: IDENTITY },
  TargetTrackingConfiguration: {
    ...carried('TargetValue', 'DisableScaleIn'),
    PredefinedMetricSpecification: carried('PredefinedMetricType', 'ResourceLabel'),
    CustomizedMetricSpecification: {
      ...carried('Namespace', 'MetricName'),
      Dimensions: DIMENSION,
      ...{ Statistic: NAMED, Period: NAMED },
      Unit: noEffect('CPU has one unit, and a policy with another single metric is named as a whole'),
      Metrics: {
        ...carried('Id', 'Expression', 'ReturnData'),
        MetricStat: {
          Metric: { ...carried('Namespace', 'MetricName'), Dimensions: DIMENSION },
          ...{ Stat: CARRIED, Unit: NAMED, Period: NAMED },
        },
        ...{ Period: NAMED, Label: IDENTITY },
      },
    },
  },
  ...{ PolicyName: NAMED, MinAdjustmentMagnitude: NAMED, MinAdjustmentStep: NAMED },
  MetricAggregationType: noEffect('it selects the step, and a rule has one'),
  PredictiveScalingConfiguration: noEffect('the policy is named as a whole, by its PolicyType'),
  ...{ AutoScalingGroupName: IDENTITY, PolicyARN: IDENTITY },
};

const SCHEDULE: FieldsOf<ScheduledUpdateGroupAction> = {
  ...carried('Recurrence', 'TimeZone', 'MinSize', 'MaxSize', 'DesiredCapacity'),
  ...{ ScheduledActionName: NAMED, StartTime: NAMED, Time: NAMED, EndTime: NAMED },
  ...{ AutoScalingGroupName: IDENTITY, ScheduledActionARN: IDENTITY },
};

const HOOK: FieldsOf<LifecycleHook> = {
  ...carried('LifecycleTransition', 'HeartbeatTimeout', 'DefaultResult'),
  LifecycleHookName: NAMED,
  NotificationTargetARN: named(
    'it gets no messages; send it the event instance.waiting by a rule of EventBridge',
  ),
  NotificationMetadata: named('the event instance.waiting carries no text of yours'),
  RoleARN: noEffect('it only publishes to the NotificationTargetARN, which is named'),
  GlobalTimeout: noEffect('AWS computes it from HeartbeatTimeout'),
  AutoScalingGroupName: IDENTITY,
};

const NOTIFICATION: FieldsOf<NotificationConfiguration> = {
  TopicARN: named(
    "it gets no notifications; use Holdfast's events, or chatTopic (docs/reference/monitoring.md#events)",
  ),
  NotificationType: noEffect('its topic is named'),
  AutoScalingGroupName: IDENTITY,
};

/** How the import treats each field of AWS's models, under the keys of `AsgFacts`. */
export const ASG_FIELD_TREATMENTS = {
  group: GROUP,
  template: TEMPLATE,
  configuration: CONFIGURATION,
  policies: POLICY,
  schedules: SCHEDULE,
  hooks: HOOK,
  notifications: NOTIFICATION,
} satisfies FieldTreatmentTree;

export const isFieldTreatment = (entry: FieldTreatment | FieldTreatmentTree): entry is FieldTreatment =>
  'fate' in entry;
