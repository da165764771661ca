import type { AutoScalingGroup } from '@aws-sdk/client-auto-scaling';

const sourcesOf = ({ TrafficSources = [] }: AutoScalingGroup, type: string): readonly string[] =>
  TrafficSources.flatMap(({ Identifier, Type }) => (Identifier && Type === type ? [Identifier] : []));

/** Returns the group's Elastic Load Balancing target groups, from `TargetGroupARNs` and from `TrafficSources`. */
export const asgTargetGroupsOf = (group: AutoScalingGroup): readonly string[] => [
  ...new Set([
    ...(group.TargetGroupARNs ?? []),
    ...(group.TrafficSources ?? []).flatMap(({ Identifier = '' }) =>
      Identifier.includes(':elasticloadbalancing:') ? [Identifier] : [],
    ),
  ]),
];

/** Returns the group's Classic Load Balancers, from `LoadBalancerNames` and from `TrafficSources`. */
export const classicLoadBalancersOf = (group: AutoScalingGroup): readonly string[] => [
  ...new Set([...(group.LoadBalancerNames ?? []), ...sourcesOf(group, 'elb')]),
];

/** Target groups of VPC Lattice. */
export const latticeTargetGroupsOf = (group: AutoScalingGroup): readonly string[] =>
  sourcesOf(group, 'vpc-lattice');
