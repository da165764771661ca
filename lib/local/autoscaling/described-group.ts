import type { AutoScalingGroup, Instance } from '@aws-sdk/client-auto-scaling';
import type { LocalEc2 } from '../ec2/index.js';
import { localArnOf } from '../place.js';
import type { ScalingGroup, ScalingGroupMember } from './scaling-group.js';

/** A group as AWS describes it, including AWS's defaults. */
export const describeScalingGroup = (group: ScalingGroup, ec2: LocalEc2): AutoScalingGroup => {
  const { name, settings, min, max, desired, createdAt, suspended } = group;
  const { Tags = [], VPCZoneIdentifier = '', ...others } = settings;
  const subnets = VPCZoneIdentifier.split(',');
  const zones = ec2.world().subnets.flatMap(({ id, zone }) => (subnets.includes(id) ? [zone] : []));
  return {
    DefaultCooldown: 300,
    HealthCheckType: 'EC2',
    HealthCheckGracePeriod: 0,
    TerminationPolicies: ['Default'],
    AvailabilityZones: [...new Set(zones)],
    NewInstancesProtectedFromScaleIn: false,
    ...others,
    VPCZoneIdentifier,
    AutoScalingGroupARN: localArnOf('autoscaling', `autoScalingGroup:1:autoScalingGroupName/${name}`),
    AutoScalingGroupName: name,
    MinSize: min,
    MaxSize: max,
    DesiredCapacity: desired,
    CreatedTime: new Date(createdAt),
    SuspendedProcesses: suspended.map((ProcessName) => ({ ProcessName })),
    Tags: Tags.map((tag) => ({ ...tag, ResourceId: name, ResourceType: 'auto-scaling-group' })),
    Instances: group.members.flatMap((member) => memberOf(group, member, ec2)),
  };
};

const memberOf = (
  { settings }: ScalingGroup,
  { id, version, detachedUntil }: ScalingGroupMember,
  ec2: LocalEc2,
): readonly Instance[] => {
  const instance = ec2.instance(id);
  if (instance === undefined) return [];
  const template =
    settings.LaunchTemplate ?? settings.MixedInstancesPolicy?.LaunchTemplate?.LaunchTemplateSpecification;
  const inService = instance.state === 'pending' ? 'Pending' : 'InService';
  return [
    {
      InstanceId: id,
      InstanceType: instance.instanceType,
      AvailabilityZone: instance.zone,
      LifecycleState: detachedUntil === undefined ? inService : 'Detaching',
      HealthStatus: instance.state === 'running' || instance.state === 'pending' ? 'Healthy' : 'Unhealthy',
      ProtectedFromScaleIn: false,
      ...(version === undefined ? {} : { LaunchTemplate: { ...template, Version: version } }),
    },
  ];
};
