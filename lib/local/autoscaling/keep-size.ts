import type { LocalEc2 } from '../ec2/index.js';
import { resolveLaunchTemplateVersion } from '../ec2/launch-templates.js';
import {
  ASG_NAME_TAG,
  membersCountingForCapacity,
  type ScalingGroup,
  type ScalingGroupMember,
} from './scaling-group.js';

/** Brings the group to its desired capacity at once. AWS takes up to a minute. */
export const scaleToDesiredCapacity = (group: ScalingGroup, ec2: LocalEc2): ScalingGroup => {
  const { desired, suspended, members } = group;
  const missing = desired - membersCountingForCapacity(group).length;
  if (missing > 0 && !suspended.includes('Launch')) {
    let grown = group;
    for (let count = 0; count < missing; count++)
      grown = { ...grown, members: [...grown.members, launched(grown, ec2)] };
    return grown;
  }
  if (missing >= 0 || suspended.includes('Terminate')) return group;
  const surplus = membersCountingForCapacity(group).slice(0, -missing);
  for (const { id } of surplus) ec2.others.terminate(id);
  return { ...group, members: members.filter((member) => !surplus.includes(member)) };
};

/**
 * Launches from the launch template or configuration into the emptiest subnet, with the tags that propagate at launch.
 */
const launched = (group: ScalingGroup, ec2: LocalEc2): ScalingGroupMember => {
  const { settings, name } = group;
  const { InstancesDistribution, LaunchTemplate } = settings.MixedInstancesPolicy ?? {};
  const template = settings.LaunchTemplate ?? LaunchTemplate?.LaunchTemplateSpecification ?? {};
  const { version, data } =
    group.configuration === undefined
      ? resolveLaunchTemplateVersion(ec2.world(), template)
      : { version: undefined, data: group.configuration };
  const there = membersCountingForCapacity(group).flatMap(({ id }) => ec2.instance(id) ?? []);
  const subnets = (settings.VPCZoneIdentifier ?? '').split(',').filter((id) => id !== '');
  const [subnet] = [...subnets].sort(
    (one, other) =>
      there.filter((it) => it.subnet === one).length - there.filter((it) => it.subnet === other).length,
  );
  const { OnDemandBaseCapacity: base = 0, OnDemandPercentageAboveBaseCapacity: share = 100 } =
    InstancesDistribution ?? {};
  const onDemand = there.filter(({ spotRequest }) => spotRequest === undefined).length;
  // The number of on-demand instances is rounded up (API Reference, InstancesDistribution).
  const wanted = base + Math.ceil((Math.max(0, group.desired - base) * share) / 100);
  const type = LaunchTemplate?.Overrides?.[0]?.InstanceType ?? data.InstanceType;
  const id = ec2.others.launchForeign({
    tags: {
      ...Object.fromEntries(
        (settings.Tags ?? []).flatMap(({ Key = '', Value = '', PropagateAtLaunch }) =>
          PropagateAtLaunch ? [[Key, Value]] : [],
        ),
      ),
      [ASG_NAME_TAG]: name,
    },
    spot: onDemand >= wanted,
    ...(subnet === undefined ? {} : { subnet }),
    ...(type === undefined ? {} : { instanceType: type }),
    ...(data.ImageId === undefined ? {} : { imageId: data.ImageId }),
    ...(data.UserData === undefined ? {} : { userData: data.UserData }),
    metadataOptions: data.MetadataOptions,
  });
  return version === undefined ? { id } : { id, version: String(version) };
};
