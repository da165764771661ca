import { RemovalPolicy } from 'aws-cdk-lib';
import { LogGroup, type RetentionDays } from 'aws-cdk-lib/aws-logs';
import type { Construct } from 'constructs';

/**
 * A resource that is named after the control plane, so that CloudFormation refuses a second one in the account and region
 * (aws/aws-cdk#28031). Both would manage the same instances. An empty log group is free, accepts every character of the name, and needs
 * no permission that a deployment lacks.
 */
export const reserveControlPlaneName = (
  scope: Construct,
  name: string,
  retention: RetentionDays,
): Construct =>
  new LogGroup(scope, 'UniqueName', {
    logGroupName: `/holdfast/control-plane/${name}`,
    retention,
    removalPolicy: RemovalPolicy.DESTROY,
  });
