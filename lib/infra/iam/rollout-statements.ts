import { Aws } from 'aws-cdk-lib';
import { PolicyStatement } from 'aws-cdk-lib/aws-iam';
import type { JustifiedWildcard } from './acknowledge.js';

/** A rollout may watch any alarm of the account. */
export const readAlarmsStatement = () =>
  new PolicyStatement({ sid: 'ReadAlarms', actions: ['cloudwatch:DescribeAlarms'], resources: ['*'] });

/** API reference of CloudWatch, DescribeAlarms. */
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

/** Registers and deregisters instances in the target groups that specs name. */
export const changeTargetsStatement = (...actions: readonly ('RegisterTargets' | 'DeregisterTargets')[]) =>
  new PolicyStatement({
    sid: 'Targets',
    actions: actions.map((it) => `elasticloadbalancing:${it}`),
    resources: [TARGET_GROUPS],
  });

/**
 * RegisterTargets needs these too, although the functions do not call all of them (Elastic Load Balancing User Guide, "Elastic Load
 * Balancing API permissions").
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
