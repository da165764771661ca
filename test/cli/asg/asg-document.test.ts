import type { LifecycleHook, ScalingPolicy } from '@aws-sdk/client-auto-scaling';
import { describe, expect, it } from 'vitest';
import { ARN, CONFIGURATION, cpu, tracking, translate } from './translated.js';

const stepping = (more: Partial<ScalingPolicy>): ScalingPolicy => ({
  PolicyName: 'out',
  PolicyType: 'StepScaling',
  AdjustmentType: 'ChangeInCapacity',
  Alarms: [{ AlarmName: 'web-slow' }],
  ...more,
});

/** As AWS's user guide computes the backlog for each instance. */
const backlog = (Namespace: string, MetricName: string, Name: string, Value: string) =>
  tracking({
    TargetValue: 100,
    CustomizedMetricSpecification: {
      Metrics: [
        {
          Id: 'm1',
          MetricStat: { Metric: { Namespace, MetricName, Dimensions: [{ Name, Value }] }, Stat: 'Sum' },
        },
        {
          Id: 'm2',
          MetricStat: {
            Metric: { Namespace: 'AWS/AutoScaling', MetricName: 'GroupInServiceInstances' },
            Stat: 'Average',
          },
        },
        { Id: 'e1', Expression: 'm1 / m2' },
      ],
    },
  });

describe('asgDocument', () => {
  it('writes only Allocation, Repair, Instance and Flavor for a simple group', () => {
    expect(translate({ MinSize: 3, MaxSize: 3 })).toMatchObject({
      properties: {
        Allocation: { Size: 3 },
        Instance: {
          Plugin: 'aws/ec2-instance',
          Properties: {
            RunInstancesInput: { LaunchTemplate: { LaunchTemplateName: 'web', Version: '3' } },
            Subnets: ['subnet-1', 'subnet-2'],
          },
        },
        Flavor: { Plugin: 'vanilla' },
      },
      left: [],
    });
    expect(Object.keys(translate({ MinSize: 3, MaxSize: 3 }).properties)).toEqual([
      'Allocation',
      'Repair',
      'Instance',
      'Flavor',
    ]);
  });

  it.each([
    ['CPU', cpu(60), { CPU: 60 }],
    [
      'requests',
      tracking({
        PredefinedMetricSpecification: {
          PredefinedMetricType: 'ALBRequestCountPerTarget',
          ResourceLabel: 'app/web/1/targetgroup/web/73e2d6bc24d8a067',
        },
        TargetValue: 3000,
      }),
      { TargetGroup: ARN, RequestsPerMinute: 3000 },
    ],
    [
      'a total of the user',
      backlog('App', 'Sessions', 'Site', 'eu'),
      {
        Metric: { Namespace: 'App', Name: 'Sessions', Dimensions: { Site: 'eu' }, Stat: 'Sum' },
        PerInstance: 100,
      },
    ],
  ])('tracks %s with the same target value', (_, policy, item) => {
    const { properties, left } = translate(
      { TargetGroupARNs: [ARN], HealthCheckType: 'ELB' },
      { policies: [policy] },
    );
    expect(properties.Scaling).toEqual({ Min: 2, Max: 10, Track: [item] });
    expect(left).toEqual([]);
  });

  it.each([
    ['aws', 'eu-west-1', 'amazonaws.com'],
    ['aws-cn', 'cn-north-1', 'amazonaws.com.cn'],
  ])('tracks the backlog of a queue in the partition %s', (partition, region, dnsSuffix) => {
    const { properties, said } = translate(
      { AutoScalingGroupARN: `arn:${partition}:autoscaling:${region}:123456789012:autoScalingGroup:1` },
      {
        dnsSuffix,
        policies: [backlog('AWS/SQS', 'ApproximateNumberOfMessagesVisible', 'QueueName', 'jobs')],
      },
    );
    const Queue = `https://sqs.${region}.${dnsSuffix}/123456789012/jobs`;
    expect(properties.Scaling).toMatchObject({ Track: [{ Queue, PerInstance: 100 }] });
    expect(said).toBe('policy one: messages in flight count as well as visible ones');
  });

  it('tracks no queue when the metric lacks a QueueName or is not the backlog', () => {
    const nameless = translate(
      {},
      { policies: [backlog('AWS/SQS', 'ApproximateNumberOfMessagesVisible', 'A', 'b')] },
    );
    expect(nameless.properties.Scaling).toEqual({ Min: 2, Max: 10 });
    expect(nameless.said).toContain('its SQS metric has no QueueName');
    const sent = translate(
      {},
      { policies: [backlog('AWS/SQS', 'NumberOfMessagesSent', 'QueueName', 'jobs')] },
    );
    expect(sent.properties.Scaling).toMatchObject({ Track: [{ Metric: { Name: 'NumberOfMessagesSent' } }] });
  });

  it('follows the lower of two targets for one load', () => {
    const { properties, said } = translate({}, { policies: [cpu(70), { ...cpu(40), PolicyName: 'two' }] });
    expect(properties.Scaling).toMatchObject({ Track: [{ CPU: 40 }] });
    expect(said).toContain('policy one: its load is taken from policy two');
  });

  it('uses the first step with a nonzero adjustment for each alarm of the policy', () => {
    const policy = stepping({
      AdjustmentType: 'PercentChangeInCapacity',
      Alarms: [{ AlarmName: 'cpu-high' }, { AlarmName: 'memory-high' }],
      StepAdjustments: [
        { MetricIntervalLowerBound: 0, MetricIntervalUpperBound: 10, ScalingAdjustment: 0 },
        { MetricIntervalLowerBound: 10, MetricIntervalUpperBound: 20, ScalingAdjustment: 10 },
        { MetricIntervalLowerBound: 20, ScalingAdjustment: 30 },
      ],
    });
    const { properties, said } = translate({}, { policies: [policy] });
    expect(properties.Scaling).toMatchObject({
      Rules: [
        { Alarm: 'cpu-high', Change: '+10%' },
        { Alarm: 'memory-high', Change: '+10%' },
      ],
    });
    expect(said).toContain("its step +10% begins 10 from the alarm's threshold");
    expect(said).toContain('a share is rounded up here and down there');
  });

  it('never lets an alarm remove instances when it may also add them', () => {
    const steps = [
      { MetricIntervalUpperBound: 0, ScalingAdjustment: -1 },
      { MetricIntervalLowerBound: 0, ScalingAdjustment: 2 },
    ];
    const removing = stepping({ PolicyName: 'in', PolicyType: 'SimpleScaling', ScalingAdjustment: -1 });
    const { properties } = translate({}, { policies: [removing, stepping({ StepAdjustments: steps })] });
    expect(properties.Scaling).toMatchObject({ Rules: [{ Alarm: 'web-slow', Change: '+2' }] });
  });

  it('counts instances where the group counts weighted units', () => {
    const Overrides = [
      { InstanceType: 'm7i.xlarge', WeightedCapacity: '4' },
      { InstanceType: 'm7i.2xlarge', WeightedCapacity: '8' },
    ];
    const { properties, said } = translate({
      ...{ MinSize: 8, DesiredCapacity: 18, MaxSize: 64 },
      MixedInstancesPolicy: { LaunchTemplate: { Overrides } },
    });
    expect(properties).toMatchObject({ Allocation: { Size: 5 }, Scaling: { Min: 2, Max: 16 } });
    expect(said).toContain('divided by the smallest weight, 4');
  });

  it.each([
    [
      'InstanceRequirements',
      { InstanceRequirements: { VCpuCount: { Min: 2 } } },
      { VCpuCount: { Min: 2 }, MemoryMiB: { Min: 0 } },
    ],
    ['DisableApiTermination', { DisableApiTermination: true }, undefined],
  ])(
    'inlines a launch template with %s, which Holdfast cannot use directly',
    (setting, more, InstanceRequirements) => {
      const { properties, said } = translate(
        { Instances: [{ InstanceType: 'c7i.large' }] as never },
        { template: { ImageId: 'ami-1', RamDiskId: 'ari-1', UserData: 'IyEvYmluL3NoCg==', ...more } },
      );
      expect(properties.Instance).toEqual({
        Plugin: 'aws/ec2-instance',
        Properties: {
          RunInstancesInput: {
            ...{ ImageId: 'ami-1', RamdiskId: 'ari-1', UserData: '#!/bin/sh\n' },
            MetadataOptions: { HttpTokens: 'optional' },
          },
          InstanceRequirements,
          Subnets: ['subnet-1', 'subnet-2'],
        },
      });
      expect(said).toContain(`${setting} of the launch template`);
    },
  );

  it('names the role and the volume key that the control plane must be given', () => {
    const template = {
      IamInstanceProfile: { Name: 'web' },
      BlockDeviceMappings: [{ DeviceName: '/dev/xvda', Ebs: { KmsKeyId: 'alias/web' } }],
    };
    const { said } = translate({}, { template });
    expect(said).toContain('IamInstanceProfile web: add its role to nodeRoles');
    expect(said).toContain('KmsKeyId alias/web: add it to volumeKeys');
  });

  it('reports that IMDSv2 is required when the previous setting is unknown', () => {
    expect(translate({}, { metadata: undefined }).said).toContain('new instances require IMDSv2');
    const configuration = { ...CONFIGURATION, MetadataOptions: { HttpPutResponseHopLimit: 2 } };
    expect(translate({}, { configuration, metadata: undefined }).properties.Instance).toMatchObject({
      Properties: {
        RunInstancesInput: { MetadataOptions: { HttpTokens: 'optional', HttpPutResponseHopLimit: 2 } },
      },
    });
  });

  it.each([
    [
      'ASGAverageNetworkIn',
      { PredefinedMetricSpecification: { PredefinedMetricType: 'ASGAverageNetworkIn' } },
    ],
    [
      'takes totals',
      { CustomizedMetricSpecification: { Namespace: 'App', MetricName: 'Load', Statistic: 'Average' } },
    ],
  ] as const)('omits a policy whose metric has no total: %s', (says, metric) => {
    const { properties, said } = translate({}, { policies: [tracking({ ...metric, TargetValue: 5 })] });
    expect(properties.Scaling).toEqual({ Min: 2, Max: 10 });
    expect(said).toContain(says);
  });

  it('creates a rule for each alarm, from the step closest to its threshold', () => {
    const steps = [
      { MetricIntervalLowerBound: 10, ScalingAdjustment: 4 },
      { MetricIntervalLowerBound: 0, MetricIntervalUpperBound: 10, ScalingAdjustment: 2 },
    ];
    const { properties, said } = translate(
      { DefaultInstanceWarmup: 120 },
      {
        policies: [
          stepping({ StepAdjustments: steps }),
          stepping({
            ...{ PolicyName: 'in', PolicyType: 'SimpleScaling', AdjustmentType: 'PercentChangeInCapacity' },
            ...{ ScalingAdjustment: -10, Alarms: [{ AlarmName: 'web-idle' }] },
          }),
          stepping({ PolicyName: 'exact', AdjustmentType: 'ExactCapacity', ScalingAdjustment: 5 }),
          stepping({ PolicyName: 'by-hand', Alarms: [] }),
          { PolicyName: 'forecast', PolicyType: 'PredictiveScaling' },
        ],
      },
    );
    expect(properties.Scaling).toMatchObject({
      Rules: [
        { Alarm: 'web-slow', Change: '+2', Cooldown: '2m' },
        { Alarm: 'web-idle', Change: '-10%', Cooldown: '5m' },
      ],
    });
    expect(said).toContain('policy out: a rule has one change; left out: +4');
    expect(said).toContain('policy exact: alarm "web-slow" sets an exact size');
    expect(said).toContain('policy by-hand: no alarm starts it');
    expect(said).toContain('policy forecast: a predictive policy is not imported');
    expect(said).toContain('AutoScalingGroupName falls silent');
  });

  it('disables scale-in when no policy allows it, and raises a minimum of 0 to 1 for CPU tracking', () => {
    const { properties, said } = translate({ MinSize: 0, DesiredCapacity: 0 }, { policies: [cpu(60, true)] });
    expect(properties).toMatchObject({
      Allocation: { Size: 1 },
      Scaling: { Min: 1, ScaleIn: { Enabled: false } },
    });
    expect(said).toContain('MinSize 0: without an instance in service');
  });

  it('splits Spot and on-demand as the mixed instances policy does', () => {
    const types = ['m7i.large', 'm6i.large', 'm5.large'];
    const { properties, said } = translate({
      LaunchTemplate: undefined,
      CapacityRebalance: true,
      MixedInstancesPolicy: {
        LaunchTemplate: {
          LaunchTemplateSpecification: { LaunchTemplateId: 'lt-1', Version: '$Latest' },
          Overrides: types.map((InstanceType) => ({ InstanceType })),
        },
        InstancesDistribution: {
          ...{ OnDemandBaseCapacity: 2, OnDemandPercentageAboveBaseCapacity: 30 },
          ...{ SpotAllocationStrategy: 'lowest-price', SpotMaxPrice: '0.05' },
        },
      },
    });
    expect(properties).toMatchObject({
      Spot: { OnDemandBase: 2, Share: '70%', OnRebalance: 'replace' },
      Instance: {
        Properties: {
          InstanceTypes: types,
          RunInstancesInput: { LaunchTemplate: { LaunchTemplateId: 'lt-1', Version: '$Latest' } },
        },
      },
    });
    expect(said).toContain('allocation strategy lowest-price');
    expect(said).toContain('SpotMaxPrice 0.05');
  });

  it("copies a launch template's network interface, because EC2 refuses a separate subnet with it", () => {
    const template = {
      NetworkInterfaces: [
        {
          DeviceIndex: 0,
          AssociatePublicIpAddress: true,
          Groups: ['sg-1'],
          SubnetId: 'subnet-1',
          Ipv6Addresses: [],
        },
      ],
      MetadataOptions: { HttpTokens: 'optional' as const },
    };
    expect(translate({}, { template }).properties.Instance).toMatchObject({
      Properties: {
        RunInstancesInput: {
          NetworkInterfaces: [{ DeviceIndex: 0, AssociatePublicIpAddress: true, Groups: ['sg-1'] }],
          MetadataOptions: { HttpTokens: 'optional' },
        },
      },
    });
  });

  it('inlines a launch configuration', () => {
    const configuration = {
      ...{
        LaunchConfigurationName: 'old',
        CreatedTime: new Date(0),
        ImageId: 'ami-1',
        InstanceType: 't2.small',
      },
      ...{ KeyName: 'ops', SecurityGroups: ['sg-1'], IamInstanceProfile: 'web', EbsOptimized: false },
      UserData: Buffer.from('#!/bin/sh\necho on').toString('base64'),
      BlockDeviceMappings: [{ DeviceName: '/dev/xvda', Ebs: { VolumeSize: 20 } }],
      InstanceMonitoring: { Enabled: true },
    };
    const { properties } = translate({ LaunchTemplate: undefined }, { configuration });
    expect(properties.Instance).toMatchObject({
      Properties: {
        RunInstancesInput: {
          ...{ ImageId: 'ami-1', InstanceType: 't2.small', KeyName: 'ops', SecurityGroupIds: ['sg-1'] },
          ...{ IamInstanceProfile: { Name: 'web' }, UserData: '#!/bin/sh\necho on' },
          BlockDeviceMappings: [{ DeviceName: '/dev/xvda', Ebs: { VolumeSize: 20 } }],
          ...{ Monitoring: { Enabled: true }, MetadataOptions: { HttpTokens: 'optional' } },
        },
      },
    });
  });

  it('carries over the replacement policy and the maximum instance lifetime', () => {
    const { properties } = translate({
      InstanceMaintenancePolicy: { MinHealthyPercentage: 90, MaxHealthyPercentage: 120 },
      HealthCheckGracePeriod: 600,
      MaxInstanceLifetime: 30 * 86_400,
      DeletionProtection: 'prevent-all-deletion',
    });
    expect(properties).toMatchObject({
      Updating: { MaxUnavailable: '10%', MaxSurge: '20%' },
      Repair: { Grace: '10m' },
      Lifetime: '30d',
      Protect: true,
    });
  });

  it('keeps a long grace period from delaying the repair of a later failure', () => {
    const { properties, left } = translate({ HealthCheckGracePeriod: 1200 });
    expect(properties).toMatchObject({ Repair: { Grace: '20m', UnhealthyTimeout: '10m' } });
    expect(JSON.stringify(left)).not.toContain('HealthCheckGracePeriod');
    expect(translate({ HealthCheckGracePeriod: 600 }).properties).not.toHaveProperty(
      'Repair.UnhealthyTimeout',
    );
  });

  it('translates launch and termination lifecycle hooks', () => {
    const hook = (LifecycleHookName: string, end: string, more: LifecycleHook = {}): LifecycleHook => ({
      ...{ LifecycleHookName, LifecycleTransition: `autoscaling:EC2_INSTANCE_${end}`, ...more },
    });
    const { properties, said } = translate(
      {},
      {
        hooks: [
          hook('warm', 'LAUNCHING', { HeartbeatTimeout: 300, DefaultResult: 'CONTINUE' }),
          hook('logs', 'TERMINATING', { HeartbeatTimeout: 900, DefaultResult: 'CONTINUE' }),
          hook('dns', 'TERMINATING'),
        ],
      },
    );
    expect(properties.Hooks).toEqual({
      BeforeService: { Timeout: '5m', OnTimeout: 'continue' },
      BeforeEnd: { Timeout: '15m' },
    });
    expect(said).toContain('handler of warm, logs: let it take the event');
    expect(said).toContain('lifecycle hook dns: a group has one hook');
    const usual = translate({}, { hooks: [hook('warm', 'LAUNCHING')] });
    expect(usual.properties.Hooks).toEqual({ BeforeService: { Timeout: '1h', OnTimeout: 'fail' } });
  });

  it.each([
    [{ MinSize: 2 }, 7],
    [{ MaxGroupPreparedCapacity: 4, MinSize: 2 }, 2],
    [{ MaxGroupPreparedCapacity: 8 }, 5],
  ])('sizes the warm pool to the current size of the pool %j', (WarmPoolConfiguration, Size) => {
    const { properties, said } = translate({ WarmPoolConfiguration });
    expect(properties.Warm).toEqual({ Size, Ready: '10m' });
    expect(said).toContain(`${Size} wait whatever the size`);
  });

  it('sets Repair.Rebalance unless AZRebalance is suspended', () => {
    expect(translate({}).properties).toHaveProperty('Repair.Rebalance', true);
    expect(translate({ SuspendedProcesses: [{ ProcessName: 'AZRebalance' }] }).properties).not.toHaveProperty(
      'Repair',
    );
  });

  it('lists every setting that has no Holdfast key', () => {
    const { left } = translate({
      ...{ TargetGroupARNs: [ARN], HealthCheckType: 'EC2,EBS', HealthCheckGracePeriod: 60 },
      ...{ NewInstancesProtectedFromScaleIn: true, TerminationPolicies: ['OldestInstance'] },
      SuspendedProcesses: [{ ProcessName: 'AZRebalance' }, { ProcessName: 'HealthCheck' }],
      ...{
        DefaultInstanceWarmup: 60,
        EnabledMetrics: [{ Metric: 'GroupMinSize' }],
        DesiredCapacityType: 'vcpu',
      },
      AvailabilityZoneDistribution: { CapacityDistributionStrategy: 'balanced-only' },
      AvailabilityZoneImpairmentPolicy: { ZonalShiftEnabled: true },
      InstanceLifecyclePolicy: { RetentionTriggers: { TerminateHookAbandon: 'retain' } },
      Tags: [{ Key: 'cost', Value: '1', PropagateAtLaunch: false }],
      LoadBalancerNames: ['classic'],
      TrafficSources: [{ Identifier: 'arn:aws:vpc-lattice:x', Type: 'vpc-lattice' }],
      CapacityReservationSpecification: { CapacityReservationPreference: 'capacity-reservations-only' },
      MaxInstanceLifetime: 100_000,
    });
    expect(left.map(({ setting }) => setting)).toEqual([
      'LoadBalancerNames: classic',
      'TrafficSources: arn:aws:vpc-lattice:x',
      'Tags of the group alone: cost',
      'DesiredCapacityType vcpu',
      'MaxInstanceLifetime 100000',
      'HealthCheckType EC2,EBS',
      'HealthCheckType EBS',
      'HealthCheckGracePeriod 60',
      'TerminationPolicies: OldestInstance',
      'SuspendedProcesses: HealthCheck',
      'DefaultInstanceWarmup 60',
      'EnabledMetrics',
      'NewInstancesProtectedFromScaleIn',
      'AvailabilityZoneDistribution.CapacityDistributionStrategy balanced-only',
      'AvailabilityZoneImpairmentPolicy.ZonalShiftEnabled',
      'CapacityReservationSpecification.CapacityReservationPreference capacity-reservations-only',
      'InstanceLifecyclePolicy.RetentionTriggers.TerminateHookAbandon retain',
    ]);
    expect(left).toContainEqual({
      setting: 'TerminationPolicies: OldestInstance',
      why: expect.stringContaining('then the newest in the fullest zone'),
    });
  });
});
