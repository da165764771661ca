import { Aws } from 'aws-cdk-lib';
import { PolicyStatement } from 'aws-cdk-lib/aws-iam';
import type { IFunction } from 'aws-cdk-lib/aws-lambda';
import type { StateMachine } from 'aws-cdk-lib/aws-stepfunctions';
import { Construct } from 'constructs';
import type { FunctionName } from '../../core/deployment.js';
import type { SharedResources } from '../foundation.js';
import type { JustifiedWildcard } from '../iam/acknowledge.js';
import { HoldfastStateMachine } from './state-machine.js';

export interface RollingUpdateProps {
  readonly foundation: SharedResources;
  /** The functions that the state machines invoke. */
  readonly functions: Readonly<Record<Extract<FunctionName, 'reconcile' | 'check-health'>, IFunction>>;
}

/** The two state machines of a rolling update: one paces the rollout, and starts the other to check health. */
export class RollingUpdate extends Construct {
  readonly rollingUpdate: StateMachine;
  readonly healthCheck: StateMachine;

  constructor(scope: Construct, id: string, { foundation, functions }: RollingUpdateProps) {
    super(scope, id);
    this.healthCheck = new HoldfastStateMachine(this, 'HealthCheck', {
      name: 'health-check',
      foundation,
      statements: [call(functions['check-health'])],
      substitutions: { CheckHealthArn: functions['check-health'].functionArn },
    }).machine;
    this.rollingUpdate = new HoldfastStateMachine(this, 'Update', {
      name: 'rolling-update',
      foundation,
      statements: [call(functions.reconcile), ...runNested(this.healthCheck)],
      wildcards: [nestedWildcard(this.healthCheck)],
      substitutions: {
        ReconcileArn: functions.reconcile.functionArn,
        HealthCheckArn: this.healthCheck.stateMachineArn,
      },
    }).machine;
  }
}

const call = (it: IFunction) =>
  new PolicyStatement({ sid: 'Call', actions: ['lambda:InvokeFunction'], resources: [it.functionArn] });

/** The ARN pattern of a state machine's executions. */
const executionsOf = (machine: StateMachine): string =>
  `arn:${Aws.PARTITION}:states:${Aws.REGION}:${Aws.ACCOUNT_ID}:execution:${machine.stateMachineName}:*`;

/**
 * The permissions to start a nested execution and wait for it. Step Functions learns of its completion through a
 * managed EventBridge rule (Developer Guide, "IAM policies for calling Step Functions workflows").
 */
const runNested = (machine: StateMachine): readonly PolicyStatement[] => [
  new PolicyStatement({
    sid: 'Start',
    actions: ['states:StartExecution'],
    resources: [machine.stateMachineArn],
  }),
  new PolicyStatement({
    sid: 'Follow',
    actions: ['states:DescribeExecution', 'states:StopExecution'],
    resources: [executionsOf(machine)],
  }),
  new PolicyStatement({
    sid: 'HearOfTheEnd',
    actions: ['events:DescribeRule', 'events:PutRule', 'events:PutTargets'],
    resources: [
      `arn:${Aws.PARTITION}:events:${Aws.REGION}:${Aws.ACCOUNT_ID}:rule/StepFunctionsGetEventsForStepFunctionsExecutionRule`,
    ],
  }),
];

const nestedWildcard = (machine: StateMachine): JustifiedWildcard => ({
  resources: [executionsOf(machine)],
  reason: 'each health check is an execution with a unique name',
});
