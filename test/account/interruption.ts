import { Aws, CfnOutput, type Stack } from 'aws-cdk-lib';
import { CfnExperimentTemplate } from 'aws-cdk-lib/aws-fis';
import { PolicyDocument, PolicyStatement, Role, ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import { TRY_TAG } from './names.js';

/** What the shortest notice is; each minute of an experiment costs ten cents (AWS FIS, "Pricing"). */
const NOTICE = 'PT2M';

/**
 * An experiment of AWS Fault Injection Service that ends one Spot instance of a run, and no other, as EC2 does when it wants one back
 * (AWS FIS User Guide, `aws:ec2:send-spot-instance-interruptions`). It does nothing until it is started.
 */
export function interruptionIn(stack: Stack, tried: string): void {
  const role = new Role(stack, 'Interrupts', {
    assumedBy: new ServicePrincipal('fis.amazonaws.com', {
      conditions: { StringEquals: { 'aws:SourceAccount': Aws.ACCOUNT_ID } },
    }),
    inlinePolicies: {
      Own: new PolicyDocument({
        statements: [
          new PolicyStatement({ actions: ['ec2:DescribeInstances'], resources: ['*'] }),
          new PolicyStatement({
            actions: ['ec2:SendSpotInstanceInterruptions'],
            resources: [`arn:${Aws.PARTITION}:ec2:${Aws.REGION}:${Aws.ACCOUNT_ID}:instance/*`],
            conditions: { StringEquals: { [`aws:ResourceTag/${TRY_TAG}`]: tried } },
          }),
        ],
      }),
    },
  });
  const experiment = new CfnExperimentTemplate(stack, 'Interruption', {
    description: `${tried}: EC2 takes a Spot instance back`,
    roleArn: role.roleArn,
    stopConditions: [{ source: 'none' }],
    tags: { Name: tried },
    targets: {
      Spot: {
        resourceType: 'aws:ec2:spot-instance',
        resourceTags: { [TRY_TAG]: tried },
        filters: [{ path: 'State.Name', values: ['running'] }],
        selectionMode: 'COUNT(1)',
      },
    },
    actions: {
      Interrupt: {
        actionId: 'aws:ec2:send-spot-instance-interruptions',
        parameters: { durationBeforeInterruption: NOTICE },
        targets: { SpotInstances: 'Spot' },
      },
    },
  });
  new CfnOutput(stack, 'InterruptionExperiment', { value: experiment.attrId });
}
