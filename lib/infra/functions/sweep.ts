import { Duration } from 'aws-cdk-lib';
import { Schedule } from 'aws-cdk-lib/aws-events';
import type { IFunction, Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import type { Queue } from 'aws-cdk-lib/aws-sqs';
import { Construct } from 'constructs';
import { ENVIRONMENT_VARIABLES, SWEEP_PERIOD_SECONDS, TABLE_KEYS } from '../../core/deployment.js';
import { DeadLetters, SHORT_DEAD_LETTER_RETENTION } from '../dead-letters.js';
import { scheduleRule } from '../event-rule.js';
import type { SharedResources } from '../foundation.js';
import { dryRunLaunchEnvironmentVariables } from '../iam/ec2-calls.js';
import { nodeCommandStatements, nodeCommandWildcards } from '../iam/node-statements.js';
import {
  ALARMS_WILDCARD,
  allowReadingAlarms,
  TARGET_HEALTH_WILDCARD,
  targetHealthStatement,
} from '../iam/rollout-statements.js';
import {
  allowAccessToFailedCallsItem,
  allowPublishingEvents,
  allowQueryingGroupItems,
  allowReadingScalingMetrics,
  allowSendingToReconcileQueue,
  DESCRIBE_WILDCARD,
  describeEc2Statement,
  indexQueryStatement,
  SCALING_METRICS_IAM_WILDCARD,
  tableStatement,
} from '../iam/statements.js';
import { flavorPluginStatements } from '../plugin-functions.js';
import { HoldfastFunction } from './holdfast-function.js';

/** Checks the whole fleet on a schedule. A failed sweep is not retried, because the next starts within a minute. */
export class Sweep extends Construct {
  readonly function: LambdaFunction;
  readonly deadLetters: Queue;

  constructor(
    scope: Construct,
    id: string,
    props: { readonly foundation: SharedResources; readonly reconcile: IFunction },
  ) {
    super(scope, id);
    const { foundation, reconcile } = props;
    const period = Duration.seconds(SWEEP_PERIOD_SECONDS);
    this.deadLetters = new DeadLetters(this, 'DeadLetters', SHORT_DEAD_LETTER_RETENTION).queue;
    this.function = new HoldfastFunction(this, 'Handler', {
      name: 'sweep',
      foundation,
      documents: foundation.documents.of('look'),
      environment: {
        ...dryRunLaunchEnvironmentVariables(foundation),
        [ENVIRONMENT_VARIABLES.reconcile]: reconcile.functionName,
      },
      statements: [
        tableStatement(foundation, 'GetItem', 'PutItem'),
        allowQueryingGroupItems(foundation),
        allowAccessToFailedCallsItem(foundation, 'UpdateItem'),
        indexQueryStatement(foundation, TABLE_KEYS.listIndex),
        allowSendingToReconcileQueue(foundation),
        describeEc2Statement('DescribeInstances', 'DescribeInstanceStatus'),
        ...nodeCommandStatements(foundation, 'look'),
        targetHealthStatement(),
        allowReadingAlarms(),
        ...allowReadingScalingMetrics(foundation),
        ...flavorPluginStatements(foundation),
        allowPublishingEvents(),
      ],
      wildcards: [
        DESCRIBE_WILDCARD,
        ...nodeCommandWildcards(foundation),
        TARGET_HEALTH_WILDCARD,
        ALARMS_WILDCARD,
        SCALING_METRICS_IAM_WILDCARD,
      ],
    }).function;
    this.function.configureAsyncInvoke({ retryAttempts: 0, maxEventAge: period });
    scheduleRule(this, 'Schedule', Schedule.rate(period), this.function, {
      deadLetters: this.deadLetters,
      maxEventAge: period,
      retries: 0,
    });
  }
}
