import { type AsgFacts, asgSubnetsOf } from './asg-facts.js';
import { translateLaunchSource } from './asg-launch.js';
import { translateAsgTags } from './asg-tags.js';
import { asgTargetGroupsOf, classicLoadBalancersOf, latticeTargetGroupsOf } from './asg-traffic.js';
import { translateInstanceTypes } from './asg-types.js';
import {
  applicableOmittedSettings,
  noteItemsOverListLimit,
  type TranslatedAsgSettings,
  withoutUndefinedKeys,
} from './leftover.js';

/** The most subnets and target groups that a config document accepts. */
const MAX_LIST_LENGTHS = { subnets: 16, targetGroups: 5 };

/**
 * Translates an Auto Scaling group into the properties of the plugin `aws/ec2-instance`, such as the launch settings, subnets and
 * target groups.
 */
export function translateInstanceSettings(facts: AsgFacts): TranslatedAsgSettings {
  const { group, defaultSubnets } = facts;
  const subnets = asgSubnetsOf(group).length > 0 ? asgSubnetsOf(group) : defaultSubnets;
  const types = translateInstanceTypes(facts);
  const targetGroups = asgTargetGroupsOf(group);
  const launch = translateLaunchSource(facts, types);
  const tags = translateAsgTags(facts);
  const [classic, lattice] = [classicLoadBalancersOf(group), latticeTargetGroupsOf(group)];
  return {
    keys: withoutUndefinedKeys({
      ...launch.keys,
      ...types.keys,
      Subnets: subnets.length > 0 ? subnets.slice(0, MAX_LIST_LENGTHS.subnets) : undefined,
      TargetGroupARNs:
        targetGroups.length > 0 ? targetGroups.slice(0, MAX_LIST_LENGTHS.targetGroups) : undefined,
      ...tags.keys,
    }),
    left: [
      ...launch.left,
      ...types.left,
      ...noteItemsOverListLimit('VPCZoneIdentifier', subnets, MAX_LIST_LENGTHS.subnets),
      ...noteItemsOverListLimit('TargetGroupARNs', targetGroups, MAX_LIST_LENGTHS.targetGroups),
      ...applicableOmittedSettings(
        [subnets.length === 0, 'AvailabilityZones', 'they have no default subnets; add Subnets'],
        [
          classic.length > 0,
          `LoadBalancerNames: ${classic.join(', ')}`,
          'Classic Load Balancers are not supported; use a target group',
        ],
        [
          lattice.length > 0,
          `TrafficSources: ${lattice.join(', ')}`,
          'target groups of VPC Lattice are not supported',
        ],
      ),
      ...tags.left,
    ],
  };
}
