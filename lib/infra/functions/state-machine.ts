import { readFileSync } from 'node:fs';
import { Aws, Fn, RemovalPolicy } from 'aws-cdk-lib';
import { PolicyDocument, PolicyStatement, Role, ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import { LogGroup } from 'aws-cdk-lib/aws-logs';
import { DefinitionBody, LogLevel, StateMachine, StateMachineType } from 'aws-cdk-lib/aws-stepfunctions';
import { Construct } from 'constructs';
import type { StateMachineName } from '../../core/deployment.js';
import { integrationArns } from '../../core/deployment.js';
import { stateMachineDefinitionPath } from '../bundles.js';
import type { SharedResources } from '../foundation.js';
import { acknowledgeNagFindings, acknowledgeWildcards, type JustifiedWildcard } from '../iam/acknowledge.js';

export interface HoldfastStateMachineProps {
  readonly name: StateMachineName;
  readonly foundation: Pick<SharedResources, 'stackTag' | 'logRetention'>;
  /** The state machine's permissions, apart from writing its log. */
  readonly statements: readonly PolicyStatement[];
  /** Reasons for the wildcards among the statements. */
  readonly wildcards?: readonly JustifiedWildcard[];
  /** The values of `${…}` in the definition, apart from the ARNs of service integrations. */
  readonly substitutions: Readonly<Record<string, string>>;
}

/** A standard state machine from its file, with a log and a role of its own. */
export class HoldfastStateMachine extends Construct {
  readonly machine: StateMachine;

  constructor(scope: Construct, id: string, props: HoldfastStateMachineProps) {
    super(scope, id);
    const { foundation, name } = props;
    const logs = new LogGroup(this, 'Log', {
      logGroupName: vendedName(this, name),
      retention: foundation.logRetention,
      removalPolicy: RemovalPolicy.DESTROY,
    });
    const role = new Role(this, 'Role', {
      // Only state machines of this account may use the role.
      assumedBy: new ServicePrincipal('states.amazonaws.com', {
        conditions: { StringEquals: { 'aws:SourceAccount': Aws.ACCOUNT_ID } },
      }),
      description: `Holdfast ${foundation.stackTag}: the state machine ${name}`,
      inlinePolicies: {
        Own: new PolicyDocument({ minimize: false, statements: [deliverLogs(), ...props.statements] }),
      },
    });
    acknowledgeWildcards(role, [LOG_WILDCARD, ...(props.wildcards ?? [])]);
    this.machine = new StateMachine(this, 'Machine', {
      stateMachineType: StateMachineType.STANDARD,
      definitionBody: DefinitionBody.fromString(readFileSync(stateMachineDefinitionPath(name), 'utf8')),
      definitionSubstitutions: { ...integrationArns(name, Aws.PARTITION), ...props.substitutions },
      // The role is passed without policy updates, because the CDK would otherwise add statements of its own.
      role: role.withoutPolicyUpdates(),
      logs: { destination: logs, level: LogLevel.ERROR, includeExecutionData: false },
      tracingEnabled: false,
    });
    acknowledgeNagFindings(this.machine, {
      'AwsSolutions-SF1':
        'its history is in Step Functions for 90 days, and its decisions are in the events of the group',
      'AwsSolutions-SF2':
        'it only waits and calls two functions; traces are billed per step and add nothing to the history',
    });
  }
}

/**
 * A log group with this prefix takes no space in the account's resource policy for logs, which is limited to 5,120
 * characters (Step Functions Developer Guide, "Avoiding Amazon CloudWatch Logs resource policy size restrictions"). The
 * stack's ID avoids a collision with a log group left by an earlier stack of the same name.
 */
const vendedName = (scope: Construct, machine: StateMachineName): string => {
  const stack = Fn.select(2, Fn.split('/', Aws.STACK_ID));
  return `/aws/vendedlogs/states/${Aws.STACK_NAME}/${machine}-${scope.node.addr.slice(-8)}-${stack}`;
};

/** Allows Step Functions to set up log delivery, which it does with the state machine's role. */
const deliverLogs = () =>
  new PolicyStatement({
    sid: 'Log',
    actions: [
      'logs:CreateLogDelivery',
      'logs:DeleteLogDelivery',
      'logs:DescribeLogGroups',
      'logs:DescribeResourcePolicies',
      'logs:GetLogDelivery',
      'logs:ListLogDeliveries',
      'logs:PutResourcePolicy',
      'logs:UpdateLogDelivery',
    ],
    resources: ['*'],
  });

/** Step Functions Developer Guide, "IAM policies for logging to CloudWatch Logs". */
const LOG_WILDCARD: JustifiedWildcard = {
  resources: ['*'],
  reason: 'vended log delivery has no resource-level permissions',
};
