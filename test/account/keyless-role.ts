import { Aws, CfnOutput, type Stack } from 'aws-cdk-lib';
import { AccountRootPrincipal, PolicyDocument, PolicyStatement, Role } from 'aws-cdk-lib/aws-iam';
import { TRY_TAG } from './names.js';

/** A role that may take snapshots of a run's instances, and has no permission for KMS. */
export function keylessRoleIn(stack: Stack, tried: string): void {
  const inAccount = `arn:${Aws.PARTITION}:ec2:${Aws.REGION}:${Aws.ACCOUNT_ID}`;
  const snapshots = `arn:${Aws.PARTITION}:ec2:${Aws.REGION}::snapshot/*`;
  const statements = [
    new PolicyStatement({
      actions: ['ec2:CreateSnapshots'],
      resources: [`${inAccount}:instance/*`, `${inAccount}:volume/*`],
      conditions: { StringEquals: { [`aws:ResourceTag/${TRY_TAG}`]: tried } },
    }),
    new PolicyStatement({ actions: ['ec2:CreateSnapshots'], resources: [snapshots] }),
    new PolicyStatement({
      actions: ['ec2:CreateTags'],
      resources: [snapshots],
      conditions: { StringEquals: { 'ec2:CreateAction': 'CreateSnapshots' } },
    }),
  ];
  const role = new Role(stack, 'Keyless', {
    assumedBy: new AccountRootPrincipal(),
    inlinePolicies: { Own: new PolicyDocument({ statements }) },
  });
  new CfnOutput(stack, 'KeylessRole', { value: role.roleArn });
}
