import { Stack } from 'aws-cdk-lib';
import { Vpc } from 'aws-cdk-lib/aws-ec2';
import { Role } from 'aws-cdk-lib/aws-iam';
import { Key } from 'aws-cdk-lib/aws-kms';
import { describe, expect, it } from 'vitest';
import { FUNCTION_NAMES } from '../../lib/core/deployment.js';
import { HoldfastStack } from '../../lib/infra/holdfast-stack.js';
import { deployedValues, environmentBytes } from '../support/deployed-names.js';
import {
  appLikeOurs,
  fakeBundles,
  type Synthesized,
  synthesized,
  synthesizedFrom,
} from '../support/synthesized.js';

/** Every property that adds to a policy, under the longest name. */
function largest(longest: string): Synthesized {
  const app = appLikeOurs();
  const around = new Stack(app, 'Around');
  const arn = (kind: string, index: number) =>
    `arn:aws:iam::000000000000:role/${kind}-${index}-${'r'.repeat(40)}`;
  const key = (index: number) =>
    Key.fromKeyArn(around, `Key${index}`, `arn:aws:kms:eu-west-1:000000000000:key/${'k'.repeat(35)}${index}`);
  const stack = new HoldfastStack(app, 'Holdfast', {
    stackName: longest,
    controlPlane: {
      bundles: fakeBundles(),
      vpc: Vpc.fromVpcAttributes(around, 'Vpc', {
        vpcId: 'vpc-1',
        availabilityZones: ['a'],
        privateSubnetIds: ['subnet-1'],
      }),
      encryptionKey: key(0),
      secretsEncryptionKey: key(9),
      auditBucket: true,
      nodeRoles: Array.from({ length: 15 }, (_, index) =>
        Role.fromRoleArn(around, `Role${index}`, arn('node', index)),
      ),
      volumeKeys: Array.from({ length: 5 }, (_, index) => key(index + 1)),
      imageParameters: Array.from({ length: 10 }, (_, index) => `/images/${'i'.repeat(40)}/${index}`),
    },
  });
  return synthesizedFrom(stack, stack.controlPlane);
}

describe('the first deployment', () => {
  it('fits into the limits of IAM and Lambda with every property and the longest name', () => {
    const longest = 's'.repeat(128);
    const { template } = largest(longest);
    const values = deployedValues(template, longest);
    const lengthOf = (value: unknown): number => JSON.stringify(values.resolve(value)).length;
    for (const [id, { Type, Properties }] of Object.entries(template.Resources)) {
      // IAM User Guide, "IAM and AWS STS quotas": white space does not count.
      if (Type === 'AWS::IAM::ManagedPolicy')
        expect(lengthOf(Properties?.PolicyDocument), id).toBeLessThan(6_144);
      const inline =
        Type === 'AWS::IAM::Role' && Array.isArray(Properties?.Policies) ? Properties.Policies : [];
      expect(lengthOf(inline.map((it) => it.PolicyDocument)), id).toBeLessThan(10_240);
      if (Type === 'AWS::Lambda::Function') expect(Properties?.MemorySize, id).toBeLessThanOrEqual(512);
    }
    expect(environmentBytes(template, longest)).toBeLessThanOrEqual(4_096);
  });

  it('claims the name of the control plane before it creates the table or the remover of alarms', () => {
    const { Resources, Outputs } = synthesized().template;
    const all = Object.entries(Resources);
    const [claim] =
      all.find(
        ([, it]) => it.Properties?.LogGroupName === `/holdfast/control-plane/${Outputs?.StackTag?.Value}`,
      ) ?? [];
    const later = all.filter(([, { Type }]) => /^Custom::|^AWS::DynamoDB::Table$/.test(Type));
    expect(later).toHaveLength(2);
    for (const [id, { DependsOn }] of later) expect(DependsOn, id).toContain(claim);
  });

  it('creates five Systems Manager documents at a time', () => {
    const documents = Object.entries(synthesized().template.Resources).filter(
      ([, it]) => it.Type === 'AWS::SSM::Document',
    );
    const ids = documents.map(([id]) => id);
    expect(documents.length).toBeGreaterThan(20);
    documents.forEach(([, { DependsOn }], index) => {
      expect(DependsOn).toEqual(index < 5 ? undefined : [ids[index - 5]]);
    });
  });

  it.each([
    ['awsholdfast', 512, "are AWS's own"],
    ['Holdfast', 256, 'commitMemorySize is 256: give whole megabytes from 512 to 10240'],
  ])('is refused at synth for a stack called %s with %i MB', (stackName, commitMemorySize, message) => {
    const controlPlane = { bundles: fakeBundles(), commitMemorySize };
    expect(() => new HoldfastStack(appLikeOurs(), 'Holdfast', { stackName, controlPlane })).toThrow(message);
  });

  it('denies every function access to secrets, which the AWS managed key would otherwise decrypt', () => {
    for (const name of FUNCTION_NAMES) {
      expect(synthesized().policiesOf(name), name).toContainEqual({
        sid: 'KeepSecrets',
        effect: 'Deny',
        actions: ['kms:Decrypt'],
        resources: ['*'],
        condition: { StringEquals: { 'kms:ViaService': 'ssm.eu-west-1.amazonaws.com' } },
      });
    }
  });
});
