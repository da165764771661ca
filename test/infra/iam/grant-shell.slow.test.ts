import { Stack } from 'aws-cdk-lib';
import { Template } from 'aws-cdk-lib/assertions';
import { AccountRootPrincipal, Role } from 'aws-cdk-lib/aws-iam';
import { expect, it } from 'vitest';
import { ENV, pet, statefulApp } from '../../support/stateful-app.js';

it("grants sessions on one group's instances to a role in another stack", () => {
  const { app, group } = statefulApp();
  const people = new Stack(app, 'People', { env: ENV });
  group('jenkins', pet())
    .grantShell(new Role(people, 'Operator', { assumedBy: new AccountRootPrincipal() }))
    .assertSuccess();
  const [policy] = Object.values(Template.fromStack(people).findResources('AWS::IAM::Policy'));
  const statements: readonly Record<string, unknown>[] = JSON.parse(
    JSON.stringify(policy?.Properties.PolicyDocument.Statement, (_, value) =>
      value['Fn::Join']
        ? value['Fn::Join'][1].map((it: { Ref?: string }) => it.Ref?.slice(5) ?? it).join('')
        : value,
    ),
  );
  const allowing = (action: string) =>
    statements
      .filter(({ Action }) => [Action].flat().includes(action))
      .map(({ Resource, Condition }) => [[Resource].flat().sort(), Object(Condition).StringEquals]);
  const ssm = 'arn:Partition:ssm:Region';
  expect(allowing('ssm:StartSession')).toEqual([
    [
      ['arn:Partition:ec2:Region:AccountId:instance/*'],
      { 'ssm:resourceTag/holdfast.stack': 'Prod', 'ssm:resourceTag/infrakit.group': 'jenkins' },
    ],
    [
      [
        `${ssm}::document/AWS-StartInteractiveCommand`,
        `${ssm}::document/AWS-StartPortForwardingSession`,
        `${ssm}:AccountId:document/SSM-SessionManagerRunShell`,
      ],
      undefined,
    ],
  ]);
  expect(allowing('ssm:TerminateSession')).toEqual([
    [[`${ssm}:AccountId:session/*`], { 'ssm:resourceTag/aws:ssmmessages:session-id': `$\{aws:userid}` }],
  ]);
  expect(JSON.stringify(allowing('lambda:InvokeFunction'))).toMatch(/read/i);
});
