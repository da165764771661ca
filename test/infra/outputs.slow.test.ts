import {
  CloudFormationClient,
  DescribeStacksCommand,
  ListStackResourcesCommand,
} from '@aws-sdk/client-cloudformation';
import { NestedStack, Stack } from 'aws-cdk-lib';
import { Template } from 'aws-cdk-lib/assertions';
import { Role, ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import { mockClient } from 'aws-sdk-client-mock';
import { Construct } from 'constructs';
import { expect, it } from 'vitest';
import { findApiFunction } from '../../lib/cli/target/find-api-function.js';
import { ControlPlane } from '../../lib/infra/control-plane.js';
import { templateOf } from '../support/cdk-assembly.js';
import { appLikeOurs, fakeBundles, logicalIdOf } from '../support/synthesized.js';

it("names each control plane's topic", () => {
  const stack = new Stack(appLikeOurs(), 'Shop');
  const { topic } = new ControlPlane(stack, 'Blue', { bundles: fakeBundles() });
  new ControlPlane(stack, 'Green', { bundles: fakeBundles(), topic });
  expect(Template.fromStack(stack).toJSON().Outputs).toMatchObject({
    BlueAlarmTopic: { Value: { Ref: logicalIdOf(topic) } },
    GreenAlarmTopic: { Value: { Ref: logicalIdOf(topic) } },
  });
});

/** CloudFormation while it deploys a stack: it lists the resources, and has no outputs. A function's name is its logical ID. */
function deploying(stack: Stack): CloudFormationClient {
  const client = new CloudFormationClient({ region: 'eu-west-1' });
  const StackResourceSummaries = Object.entries(templateOf(stack).Resources).map(
    ([id, { Type, Properties }]) => ({
      LogicalResourceId: id,
      ResourceType: Type,
      PhysicalResourceId:
        Type === 'AWS::Lambda::Alias'
          ? `arn:aws:lambda:eu-west-1:1:function:${Object(Properties?.FunctionName).Ref}:${Properties?.Name}`
          : id,
    }),
  );
  mockClient(client)
    .on(DescribeStacksCommand)
    .callsFake(() => ({ Stacks: [{ StackStatus: 'UPDATE_IN_PROGRESS' }] }))
    .on(ListStackResourcesCommand)
    .callsFake(() => ({ StackResourceSummaries }));
  return client;
}

it('gives control planes the same names during a deployment as their outputs do', async () => {
  const stack = new Stack(appLikeOurs(), 'Shop');
  const nested = new NestedStack(stack, 'Inner');
  const bundles = fakeBundles();
  const prefixed = new ControlPlane(stack, 'One', { bundles, outputPrefix: 'blue-1' });
  const inside = new ControlPlane(new Construct(stack, 'Outer'), 'Green', { bundles });
  const ofNested = new ControlPlane(nested, 'Red', { bundles, name: 'red' });
  const role = new Role(stack, 'Web', { assumedBy: new ServicePrincipal('ec2.amazonaws.com') });
  for (const plane of [inside, ofNested]) plane.grantCommit(role, { groups: ['web-*'] });
  for (const [scope, plane, { functions }, teams] of [
    [stack, 'blue1', prefixed, []],
    [stack, 'Green', inside, ['web']],
    [nested, 'Red', ofNested, ['web']],
  ] as const) {
    const name = logicalIdOf(functions['group-api']);
    expect(templateOf(scope).Outputs?.[`${plane}GroupApiFunction`]?.Value).toEqual({ Ref: name });
    expect(await findApiFunction(deploying(scope), { stack: 'Shop', plane })).toEqual({ name, teams });
  }
  Template.fromStack(nested).resourceCountIs('AWS::CloudFormation::WaitConditionHandle', 0);
}, 300_000);
