import { Duration } from 'aws-cdk-lib';
import type { IFunction, Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import type { Queue } from 'aws-cdk-lib/aws-sqs';
import { Construct } from 'constructs';
import { ENVIRONMENT_VARIABLES, INSTANCE_TRIGGERS, TABLE_KEYS } from '../../core/deployment.js';
import {
  DeadLetters,
  deadLetterDestination,
  deadLetterStatement,
  SHORT_DEAD_LETTER_RETENTION,
} from '../dead-letters.js';
import { eventRule } from '../event-rule.js';
import type { SharedResources } from '../foundation.js';
import {
  allowPublishingEvents,
  allowSendingToReconcileQueue,
  indexQueryStatement,
  tableStatement,
} from '../iam/statements.js';
import { HoldfastFunction } from './holdfast-function.js';

/**
 * Wakes a group when EC2 sends an event about one of its instances. It has no access to EC2, and drops events for instances that
 * have no record.
 */
export class InstanceChanged extends Construct {
  readonly function: LambdaFunction;
  readonly deadLetters: Queue;

  constructor(
    scope: Construct,
    id: string,
    props: { readonly foundation: SharedResources; readonly reconcile: IFunction },
  ) {
    super(scope, id);
    const { foundation, reconcile } = props;
    this.deadLetters = new DeadLetters(this, 'DeadLetters', SHORT_DEAD_LETTER_RETENTION).queue;
    this.function = new HoldfastFunction(this, 'Handler', {
      name: 'instance-changed',
      foundation,
      environment: { [ENVIRONMENT_VARIABLES.reconcile]: reconcile.functionName },
      statements: [
        tableStatement(foundation, 'BatchWriteItem', 'GetItem', 'UpdateItem'),
        indexQueryStatement(foundation, TABLE_KEYS.instanceIndex),
        allowSendingToReconcileQueue(foundation),
        allowPublishingEvents(),
        deadLetterStatement(this.deadLetters),
      ],
    }).function;
    this.function.configureAsyncInvoke({
      retryAttempts: 2,
      maxEventAge: Duration.hours(1),
      onFailure: deadLetterDestination(this.deadLetters),
    });
    for (const trigger of INSTANCE_TRIGGERS) {
      eventRule(this, trigger, this.function, {
        deadLetters: this.deadLetters,
        maxEventAge: Duration.hours(1),
        retries: 20,
      });
    }
  }
}
