import { Duration } from 'aws-cdk-lib';
import { PolicyStatement } from 'aws-cdk-lib/aws-iam';
import type { Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import type { Queue } from 'aws-cdk-lib/aws-sqs';
import type { IStateMachine } from 'aws-cdk-lib/aws-stepfunctions';
import { Construct } from 'constructs';
import { ENVIRONMENT_VARIABLES, rolloutExecutionTrigger } from '../../core/deployment.js';
import {
  DeadLetters,
  deadLetterDestination,
  deadLetterStatement,
  SHORT_DEAD_LETTER_RETENTION,
} from '../dead-letters.js';
import { eventRule } from '../event-rule.js';
import type { SharedResources } from '../foundation.js';
import { allowAccessToFailedCallsItem } from '../iam/statements.js';
import { HoldfastFunction } from './holdfast-function.js';

/** The maximum age of an event. An older one is useless, because the sweep has by then requested another execution. */
const WORTH = Duration.minutes(10);

/** Starts a rollout's execution when Holdfast's event requests one. */
export class StartRollout extends Construct {
  readonly function: LambdaFunction;
  readonly deadLetters: Queue;

  constructor(
    scope: Construct,
    id: string,
    props: { readonly foundation: SharedResources; readonly machine: IStateMachine },
  ) {
    super(scope, id);
    const { foundation, machine } = props;
    this.deadLetters = new DeadLetters(this, 'DeadLetters', SHORT_DEAD_LETTER_RETENTION).queue;
    this.function = new HoldfastFunction(this, 'Handler', {
      name: 'start-rollout',
      foundation,
      environment: { [ENVIRONMENT_VARIABLES.rollingUpdate]: machine.stateMachineArn },
      statements: [
        new PolicyStatement({
          sid: 'Start',
          actions: ['states:StartExecution'],
          resources: [machine.stateMachineArn],
        }),
        allowAccessToFailedCallsItem(foundation, 'GetItem', 'UpdateItem'),
        deadLetterStatement(this.deadLetters),
      ],
    }).function;
    this.function.configureAsyncInvoke({
      retryAttempts: 2,
      maxEventAge: WORTH,
      onFailure: deadLetterDestination(this.deadLetters),
    });
    eventRule(this, rolloutExecutionTrigger(foundation.stackTag), this.function, {
      deadLetters: this.deadLetters,
      maxEventAge: WORTH,
      retries: 20,
    });
  }
}
