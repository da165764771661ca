import type { Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import { Construct } from 'constructs';
import type { SharedResources } from '../foundation.js';
import { ec2RateLimitEnvironment } from '../iam/ec2-calls.js';
import { nodeCommandStatements, nodeCommandWildcards } from '../iam/node-statements.js';
import {
  allowChangingElbTargets,
  EC2_READS_FOR_REGISTER_TARGETS,
  TARGET_HEALTH_WILDCARD,
  TARGETS_WILDCARD,
  targetHealthStatement,
} from '../iam/rollout-statements.js';
import {
  allowInvokingHookFunctions,
  allowPublishingEvents,
  DESCRIBE_WILDCARD,
  describeEc2Statement,
  tableStatement,
} from '../iam/statements.js';
import { flavorPluginStatements } from '../plugin-functions.js';
import { HoldfastFunction } from './holdfast-function.js';

/**
 * Checks the health of new instances, registers them with target groups and records the result. It never launches or
 * terminates.
 */
export class CheckHealth extends Construct {
  readonly function: LambdaFunction;

  constructor(scope: Construct, id: string, { foundation }: { readonly foundation: SharedResources }) {
    super(scope, id);
    this.function = new HoldfastFunction(this, 'Handler', {
      name: 'check-health',
      foundation,
      documents: foundation.documents.of('look'),
      environment: ec2RateLimitEnvironment(foundation),
      statements: [
        tableStatement(foundation, 'BatchWriteItem', 'GetItem', 'Query', 'UpdateItem'),
        describeEc2Statement(
          'DescribeInstanceStatus',
          ...(foundation.observeOnly ? [] : EC2_READS_FOR_REGISTER_TARGETS),
        ),
        ...nodeCommandStatements(foundation, 'look'),
        targetHealthStatement(),
        ...(foundation.observeOnly ? [] : [allowChangingElbTargets('RegisterTargets')]),
        allowPublishingEvents(),
        ...allowInvokingHookFunctions(foundation),
        ...flavorPluginStatements(foundation),
      ],
      wildcards: [
        DESCRIBE_WILDCARD,
        ...nodeCommandWildcards(foundation),
        TARGET_HEALTH_WILDCARD,
        TARGETS_WILDCARD,
      ],
    }).function;
  }
}
