import { Aws } from 'aws-cdk-lib';
import { PolicyStatement } from 'aws-cdk-lib/aws-iam';
import type { JustifiedWildcard } from './acknowledge.js';

/** Allows reading all alarms of the account, because a rollout may watch any of them. */
export const allowReadingAlarms = () =>
  new PolicyStatement({ sid: 'ReadAlarms', actions: ['cloudwatch:DescribeAlarms'], resources: ['*'] });

/** The reason comes from the CloudWatch API Reference, DescribeAlarms. */
export const ALARMS_WILDCARD: JustifiedWildcard = {
  resources: ['*'],
  reason: 'CloudWatch returns composite alarms only to callers that may read all alarms',
};

export const targetHealthStatement = () =>
  new PolicyStatement({
    sid: 'TargetHealth',
    actions: ['elasticloadbalancing:DescribeTargetHealth'],
    resources: ['*'],
  });

export const TARGET_HEALTH_WILDCARD: JustifiedWildcard = {
  resources: ['*'],
  reason: "Elastic Load Balancing's Describe calls have no resource-level permissions",
};

const TARGET_GROUPS = `arn:${Aws.PARTITION}:elasticloadbalancing:${Aws.REGION}:${Aws.ACCOUNT_ID}:targetgroup/*/*`;

/** Allows registering or deregistering instances in the target groups that specs name. */
export const allowChangingElbTargets = (...actions: readonly ('RegisterTargets' | 'DeregisterTargets')[]) =>
  new PolicyStatement({
    sid: 'Targets',
    actions: actions.map((it) => `elasticloadbalancing:${it}`),
    resources: [TARGET_GROUPS],
  });

/**
 * The EC2 actions that RegisterTargets needs, although the functions do not call all of them (Elastic Load Balancing User Guide,
 * "Elastic Load Balancing API permissions").
 */
export const EC2_READS_FOR_REGISTER_TARGETS = [
  'DescribeInstances',
  'DescribeInternetGateways',
  'DescribeSubnets',
  'DescribeVpcs',
] as const;

export const TARGETS_WILDCARD: JustifiedWildcard = {
  resources: [TARGET_GROUPS],
  reason: 'a spec names its target groups',
};
