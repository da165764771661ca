import type { AutoScalingGroup } from '@aws-sdk/client-auto-scaling';
import { isAsgProcessSuspended } from './asg-facts.js';
import { asgTargetGroupsOf, classicLoadBalancersOf } from './asg-traffic.js';
import { applicableRemarks } from './leftover.js';
import { settingsBeforeMoveOf } from './quiet-asg.js';
import type { TaggedInstance } from './tagged-instances.js';

/** Facts of EC2 that decide whether instances can be attached; absent where they could not be read. */
export interface InstanceAttachPreconditions {
  /** The images of the instances that still exist. */
  readonly images?: readonly string[] | undefined;
  /** The VPC of the Auto Scaling group's subnets, and so of its load balancers. */
  readonly vpc?: string | undefined;
}

/**
 * Every reason for which AWS would refuse to attach these instances, or to restore the minimum afterwards. Sources: Auto Scaling User Guide,
 * "Attach EC2 instances" and "Suspend and resume a process"; API Reference, `AutoScalingGroup`.
 */
export function reasonsAsgWouldRefuseAttach(
  group: AutoScalingGroup,
  instances: readonly TaggedInstance[],
  { images, vpc }: InstanceAttachPreconditions,
): readonly string[] {
  const { DesiredCapacity = 0, MaxSize = 0, AvailabilityZones = [], Operator, Status } = group;
  const coming = instances.filter(({ id }) => !isInstanceInAsg(group, id));
  const size = coming.reduce((sum, { type }) => sum + (weightOf(group, type) ?? 1), DesiredCapacity);
  const unit = coming.some(({ type }) => weightOf(group, type) !== undefined) ? 'units' : 'instances';
  const min = settingsBeforeMoveOf(group)?.min ?? 0;
  const isBalanced = asgTargetGroupsOf(group).length + classicLoadBalancersOf(group).length > 0;
  const naming = (
    isRefused: (instance: TaggedInstance) => boolean,
    detail: keyof TaggedInstance,
    why: (list: string) => string,
  ): readonly [boolean, string] => {
    const refused = coming.filter(isRefused).map((instance) => `${instance.id} (${instance[detail]})`);
    return [refused.length > 0, why(refused.join(', '))];
  };
  return applicableRemarks(
    [Boolean(Status), `its status is "${Status}"`],
    [Boolean(Operator?.Principal), `only ${Operator?.Principal} may change it`],
    [size > MaxSize, `it would have ${size} ${unit}, and its maximum is ${MaxSize}: raise that first`],
    [
      size <= MaxSize && min > MaxSize,
      `its minimum was ${min}, and its maximum is ${MaxSize} now: raise that first`,
    ],
    naming(
      ({ zone }) => !AvailabilityZones.includes(zone),
      'zone',
      (list) => `it has no subnet in the zone of ${list}`,
    ),
    naming(
      (instance) => isBalanced && vpc !== undefined && instance.vpc !== vpc,
      'vpc',
      (list) => `its load balancers are in ${vpc}, unlike ${list}`,
    ),
    naming(
      ({ image }) => images !== undefined && !images.includes(image),
      'image',
      (list) => `the image of ${list} no longer exists: replace these instances first`,
    ),
    naming(
      ({ scalingGroup }) => scalingGroup !== undefined && scalingGroup !== group.AutoScalingGroupName,
      'scalingGroup',
      (list) => `another Auto Scaling group has ${list}: detach them there first`,
    ),
    [isAsgProcessSuspended(group, 'Launch'), 'its process Launch is suspended: resume that first'],
  );
}

export const isInstanceInAsg = ({ Instances = [] }: AutoScalingGroup, id: string): boolean =>
  Instances.some(({ InstanceId }) => InstanceId === id);

const weightOf = ({ MixedInstancesPolicy }: AutoScalingGroup, type: string): number | undefined =>
  Number(
    MixedInstancesPolicy?.LaunchTemplate?.Overrides?.find(({ InstanceType }) => InstanceType === type)
      ?.WeightedCapacity,
  ) || undefined;
