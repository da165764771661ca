import { Aws } from 'aws-cdk-lib';
import { PolicyStatement } from 'aws-cdk-lib/aws-iam';
import type { IFunction } from 'aws-cdk-lib/aws-lambda';
import { EVENT_SOURCE, FAILURES_PARTITION, groupAlarmPrefix } from '../../core/deployment.js';
import type { Foundation } from '../foundation.js';
import { parameterArn } from '../node-role.js';
import type { Wildcard } from './acknowledge.js';

/** Allows these actions on the table, without its indexes. */
export const onTable = ({ table }: Foundation, ...actions: string[]) =>
  new PolicyStatement({
    sid: 'Table',
    actions: actions.map((it) => `dynamodb:${it}`),
    resources: [table.table.tableArn],
  });

/** Allows these actions only on the item that records failures. */
export const onFailures = ({ table }: Foundation, ...actions: string[]) =>
  new PolicyStatement({
    sid: 'Failures',
    actions: actions.map((it) => `dynamodb:${it}`),
    resources: [table.table.tableArn],
    conditions: {
      'ForAllValues:StringEquals': { 'dynamodb:LeadingKeys': [FAILURES_PARTITION] },
      // `ForAllValues` alone also matches a request without the key.
      Null: { 'dynamodb:LeadingKeys': 'false' },
    },
  });

export const onIndex = ({ table }: Foundation, ...indexes: string[]) =>
  new PolicyStatement({
    sid: 'Index',
    actions: ['dynamodb:Query'],
    resources: indexes.map((it) => table.indexArn(it)),
  });

export const wake = ({ wakes }: Foundation) =>
  new PolicyStatement({ sid: 'Wake', actions: ['sqs:SendMessage'], resources: [wakes.queueArn] });

/** Allows reading the loads that groups track: metrics, request counts and queue lengths, but no messages. */
export const readLoads = ({ scalingQueues }: Foundation): PolicyStatement[] => [
  new PolicyStatement({
    sid: 'Loads',
    actions: ['cloudwatch:GetMetricData', 'elasticloadbalancing:DescribeTargetGroups'],
    resources: ['*'],
  }),
  ...readQueues(scalingQueues),
];

export const readQueues = (arns: readonly string[]): PolicyStatement[] =>
  arns.length === 0
    ? []
    : [
        new PolicyStatement({
          sid: 'ScalingQueues',
          actions: ['sqs:GetQueueAttributes'],
          resources: [...arns],
        }),
      ];

/** Allows invoking the hooks' functions. A commit only makes a dry run. */
export const callHookFunctions = ({ hookFunctions }: Pick<Foundation, 'hookFunctions'>): PolicyStatement[] =>
  hookFunctions.length === 0
    ? []
    : [
        new PolicyStatement({
          sid: 'HookFunctions',
          actions: ['lambda:InvokeFunction'],
          resources: [...hookFunctions],
        }),
      ];

/** Service Authorization Reference, "Actions defined by Amazon CloudWatch" and "… by AWS Elastic Load Balancing V2". */
export const LOADS_WILDCARD: Wildcard = {
  resources: ['*'],
  reason: 'metrics and Describe calls of load balancers have no resource-level permissions',
};

/** Other functions delegate provisioning, destroying and dry runs to reconcile, which alone may change EC2. */
export const callReconcile = (reconcile: IFunction) =>
  new PolicyStatement({
    sid: 'Reconcile',
    actions: ['lambda:InvokeFunction'],
    resources: [reconcile.functionArn],
  });

/** Allows publishing to the default bus, only with Holdfast's source. */
export const publishEvents = () =>
  new PolicyStatement({
    sid: 'Events',
    actions: ['events:PutEvents'],
    resources: [`arn:${Aws.PARTITION}:events:${Aws.REGION}:${Aws.ACCOUNT_ID}:event-bus/default`],
    conditions: { StringEquals: { 'events:source': EVENT_SOURCE } },
  });

/** EC2's Describe calls have no resource-level permissions. */
export const describeEc2 = (...actions: string[]) => describeEc2As('DescribeEc2', ...actions);

/** Like `describeEc2`, with another Sid, because Sids must be unique in a policy. */
export const describeEc2As = (sid: string, ...actions: string[]) =>
  new PolicyStatement({ sid, actions: actions.map((it) => `ec2:${it}`), resources: ['*'] });

export const DESCRIBE_WILDCARD: Wildcard = {
  resources: ['*'],
  reason: "EC2's Describe calls have no resource-level permissions",
};

const PUBLIC_PARAMETERS = `arn:${Aws.PARTITION}:ssm:${Aws.REGION}::parameter/aws/service/*`;

/** AMI aliases: AWS's public parameters, which belong to no account, and those named by the user. */
export const readImageParameters = (names: readonly string[]) =>
  new PolicyStatement({
    sid: 'ImageParameters',
    actions: ['ssm:GetParameters'],
    resources: [
      `arn:${Aws.PARTITION}:ssm:${Aws.REGION}::parameter/aws/service/*`,
      ...names.map(parameterArn),
    ],
  });

export const IMAGE_WILDCARD: Wildcard = {
  resources: [PUBLIC_PARAMETERS],
  reason: 'the public parameters of AWS that name images',
};

/** The ARN pattern of the groups' own alarms. */
export const groupAlarms = (stackTag: string): string =>
  `arn:${Aws.PARTITION}:cloudwatch:${Aws.REGION}:${Aws.ACCOUNT_ID}:alarm:${groupAlarmPrefix(stackTag)}*`;
