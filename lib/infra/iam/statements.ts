import { Aws } from 'aws-cdk-lib';
import { PolicyStatement } from 'aws-cdk-lib/aws-iam';
import type { IFunction } from 'aws-cdk-lib/aws-lambda';
import { EVENT_SOURCE, FAILURES_PARTITION, groupAlarmPrefix } from '../../core/deployment.js';
import type { SharedResources } from '../foundation.js';
import { parameterArn } from '../node-role.js';
import type { JustifiedWildcard } from './acknowledge.js';

/** Allows these actions on the table, without its indexes. */
export const tableStatement = ({ table }: SharedResources, ...actions: string[]) =>
  new PolicyStatement({
    sid: 'Table',
    actions: actions.map((it) => `dynamodb:${it}`),
    resources: [table.table.tableArn],
  });

/** Allows these DynamoDB actions only on the item that records failed AWS calls. */
export const allowAccessToFailedCallsItem = ({ table }: SharedResources, ...actions: string[]) =>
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

/** Allows queries only within the partition of a group, which has its members' records. */
export const allowQueryingGroupItems = ({ table }: SharedResources) =>
  new PolicyStatement({
    sid: 'GroupItems',
    actions: ['dynamodb:Query'],
    resources: [table.table.tableArn],
    conditions: {
      'ForAllValues:StringLike': { 'dynamodb:LeadingKeys': ['GROUP#*'] },
      Null: { 'dynamodb:LeadingKeys': 'false' },
    },
  });

export const indexQueryStatement = ({ table }: SharedResources, ...indexes: string[]) =>
  new PolicyStatement({
    sid: 'Index',
    actions: ['dynamodb:Query'],
    resources: indexes.map((it) => table.indexArn(it)),
  });

export const allowSendingToReconcileQueue = ({ wakes }: SharedResources) =>
  new PolicyStatement({ sid: 'Wake', actions: ['sqs:SendMessage'], resources: [wakes.queueArn] });

/** Allows reading the loads that groups track: metrics, request counts and queue lengths, but no messages. */
export const allowReadingScalingMetrics = ({ scalingQueues }: SharedResources): PolicyStatement[] => [
  new PolicyStatement({
    sid: 'Loads',
    actions: ['cloudwatch:GetMetricData', 'elasticloadbalancing:DescribeTargetGroups'],
    resources: ['*'],
  }),
  ...queueLengthStatements(scalingQueues),
];

export const queueLengthStatements = (arns: readonly string[]): PolicyStatement[] =>
  arns.length === 0
    ? []
    : [
        new PolicyStatement({
          sid: 'ScalingQueues',
          actions: ['sqs:GetQueueAttributes'],
          resources: [...arns],
        }),
      ];

/**
 * Allows invoking the Lambda functions of lifecycle hooks. The functions that commit use it only for a dry run that checks the
 * permission.
 */
export const allowInvokingHookFunctions = ({
  hookFunctions,
}: Pick<SharedResources, 'hookFunctions'>): PolicyStatement[] =>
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
export const SCALING_METRICS_IAM_WILDCARD: JustifiedWildcard = {
  resources: ['*'],
  reason: 'metrics and Describe calls of load balancers have no resource-level permissions',
};

/** Allows invoking reconcile. Other functions delegate provisioning, destroying and dry runs to it, because it alone may change EC2. */
export const allowInvokingReconcileFunction = (reconcile: IFunction) =>
  new PolicyStatement({
    sid: 'Reconcile',
    actions: ['lambda:InvokeFunction'],
    resources: [reconcile.functionArn],
  });

/** Allows publishing to the default bus, only with Holdfast's source. */
export const allowPublishingEvents = () =>
  new PolicyStatement({
    sid: 'Events',
    actions: ['events:PutEvents'],
    resources: [`arn:${Aws.PARTITION}:events:${Aws.REGION}:${Aws.ACCOUNT_ID}:event-bus/default`],
    conditions: { StringEquals: { 'events:source': EVENT_SOURCE } },
  });

/** Allows these Describe calls of EC2 on all resources, because they have no resource-level permissions. */
export const describeEc2Statement = (...actions: string[]) =>
  describeEc2StatementWithSid('DescribeEc2', ...actions);

/** Like `describeEc2Statement`, with another Sid, because Sids must be unique in a policy. */
export const describeEc2StatementWithSid = (sid: string, ...actions: string[]) =>
  new PolicyStatement({ sid, actions: actions.map((it) => `ec2:${it}`), resources: ['*'] });

export const DESCRIBE_WILDCARD: JustifiedWildcard = {
  resources: ['*'],
  reason: "EC2's Describe calls have no resource-level permissions",
};

const PUBLIC_PARAMETERS = `arn:${Aws.PARTITION}:ssm:${Aws.REGION}::parameter/aws/service/*`;

/** Allows reading the parameters of AMI aliases: AWS's public ones, which belong to no account, and those that the user names. */
export const imageParametersStatement = (names: readonly string[]) =>
  new PolicyStatement({
    sid: 'ImageParameters',
    actions: ['ssm:GetParameters'],
    resources: [
      `arn:${Aws.PARTITION}:ssm:${Aws.REGION}::parameter/aws/service/*`,
      ...names.map(parameterArn),
    ],
  });

export const IMAGE_WILDCARD: JustifiedWildcard = {
  resources: [PUBLIC_PARAMETERS],
  reason: 'the public parameters of AWS that name images',
};

/** The ARN pattern of the groups' own alarms. */
export const groupAlarmArnPattern = (stackTag: string): string =>
  `arn:${Aws.PARTITION}:cloudwatch:${Aws.REGION}:${Aws.ACCOUNT_ID}:alarm:${groupAlarmPrefix(stackTag)}*`;
