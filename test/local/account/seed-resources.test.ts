import { InvokeCommand } from '@aws-sdk/client-lambda';
import { describe, expect, it } from 'vitest';
import { startControlPlane } from '../../../bin/commands/control-plane.js';
import type { JsonObject } from '../../../lib/core/base/json.js';
import { seedMissingResources } from '../../../lib/local/account/seed-resources.js';
import { createRuleBasedFaultInjector } from '../../../lib/local/faults/faults.js';
import { models } from '../../../lib/local/models/index.js';
import { seededRandom } from '../../../lib/local/seeded-random.js';
import { completed } from '../../support/completed.js';
import { aCloud } from '../a-cloud.js';

const instance = (input: JsonObject, more: JsonObject = {}): JsonObject => ({
  Instance: { Plugin: 'aws/ec2-instance', Properties: { RunInstancesInput: input, ...more } },
  Flavor: { Plugin: 'vanilla', Properties: { Init: ['#!/bin/sh', 'true'] } },
});

/** As people wrote them for other accounts. Addresses and ids of InfraKit's and EC2's own examples. */
const DOCUMENTS: Readonly<Record<string, JsonObject>> = {
  'ids of an account of one’s own': {
    Allocation: { Size: 2 },
    ...instance(
      {
        ImageId: 'ami-0123456789abcdef0',
        InstanceType: 't3.small',
        KeyName: 'ops',
        SecurityGroupIds: ['sg-0123456789abcdef0'],
        IamInstanceProfile: { Name: 'web' },
      },
      { Subnets: ['subnet-0123456789abcdef0', 'subnet-0fedcba9876543210'] },
    ),
  },
  'a zone of another region': {
    Allocation: { Size: 1 },
    ...instance({
      ImageId: 'ami-4926fd29',
      KeyName: 'my-laptop',
      Placement: { AvailabilityZone: 'us-west-2a' },
      SecurityGroupIds: ['sg-57411931'],
    }),
  },
  'pets with addresses of their own network': {
    Allocation: { LogicalIDs: ['192.168.33.4', '192.168.33.5', '192.168.33.6'] },
    ...instance({ ImageId: 'ami-1a2b3c4d', InstanceType: 'm8g.large', SubnetId: 'subnet-6e7f829e' }),
  },
  'pets in two networks': {
    Allocation: { LogicalIDs: ['10.20.100.101', '10.20.101.101'] },
    ...instance(
      { ImageId: 'ami-1a2b3c4d', InstanceType: 't2.micro' },
      { Subnets: ['subnet-1a', 'subnet-1b'] },
    ),
  },
  'a launch template, a load balancer, two network interfaces': {
    Allocation: { Size: 1 },
    ...instance(
      {
        LaunchTemplate: { LaunchTemplateId: 'lt-0abcd290751193123', Version: '3' },
        InstanceType: 'c9g.medium',
        NetworkInterfaces: [
          { DeviceIndex: 1, SubnetId: 'subnet-6e7f829f' },
          { DeviceIndex: 0, SubnetId: 'subnet-6e7f829e', Groups: ['sg-903004f8'] },
        ],
      },
      {
        TargetGroupARNs: [
          'arn:aws:elasticloadbalancing:us-east-1:111122223333:targetgroup/my-targets/73e2d6bc24d8a067',
        ],
      },
    ),
  },
  'an image behind a parameter': {
    Allocation: { Size: 1 },
    ...instance({
      ImageId: 'resolve:ssm:/aws/service/ecs/optimized-ami/amazon-linux-2023/recommended/image_id',
      InstanceType: 'g5.xlarge',
      SecurityGroups: ['my-sg'],
    }),
  },
};

/** The control plane as `holdfast up` runs it, on virtual time. */
const aPlane = async (onMadeUp?: (things: readonly string[]) => void) => {
  const cloud = await aCloud();
  const { clock } = cloud;
  cloud.ssm.useNodes(models(cloud, { faults: createRuleBasedFaultInjector(clock, seededRandom(1)) }));
  const log = { info: () => {}, warn: () => {}, error: () => {} };
  const plane = await startControlPlane(cloud, 'local', log, onMadeUp);
  const call = (method: string, params: object) =>
    completed(clock, async () => {
      const { Payload } = await cloud.clients('user').lambda.send(
        new InvokeCommand({
          FunctionName: plane.functionName('group-api'),
          Payload: JSON.stringify({ jsonrpc: '2.0', id: 1, method, params }),
        }),
      );
      return JSON.parse(Payload?.transformToString() ?? 'null');
    });
  return { cloud, clock, call };
};

describe('the local cloud, for a document of another account', () => {
  it.each(Object.entries(DOCUMENTS))('launches %s', async (_what, Properties) => {
    const { clock, call } = await aPlane(() => {});
    const committed = await call('Group.CommitGroups', { Specs: [{ ID: 'web', Properties }] });
    expect(committed.error).toBeUndefined();
    await clock.advance(600_000);
    const { result } = await call('Group.DescribeGroup', { ID: 'web' });
    expect(result).toMatchObject({ Converged: true });
    expect(result.Instances).toHaveLength(result.Declared);
    expect(result.Declared).toBeGreaterThan(0);
  });

  it('refuses it in a strict account, as EC2 would', async () => {
    const { call } = await aPlane();
    const Specs = [{ ID: 'web', Properties: DOCUMENTS['a zone of another region'] }];
    expect((await call('Group.CommitGroups', { Specs })).error.message).toContain('InvalidAMIID.NotFound');
  });

  it('reports each placeholder resource that it creates, once', async () => {
    const cloud = await aCloud({ withoutTable: true });
    const document = DOCUMENTS['ids of an account of one’s own'] ?? {};
    expect(await seedMissingResources(cloud, document)).toEqual([
      'image ami-0123456789abcdef0',
      'subnet subnet-0123456789abcdef0 (eu-west-1a, 10.0.4.0/24)',
      'subnet subnet-0fedcba9876543210 (eu-west-1b, 10.0.5.0/24)',
      'key pair ops',
      'security group sg-0123456789abcdef0',
    ]);
    expect(await seedMissingResources(cloud, document)).toEqual([]);
  });

  it('widens a placeholder subnet for later addresses, but not a subnet that a user added', async () => {
    const cloud = await aCloud({ withoutTable: true });
    const pets = (...LogicalIDs: string[]) => ({
      Allocation: { LogicalIDs },
      ...instance({ ImageId: 'ami-0abc', SubnetId: 'subnet-9' }),
    });
    const range = () => cloud.ec2.world().subnets.find(({ id }) => id === 'subnet-9')?.cidr;
    await seedMissingResources(cloud, pets('10.9.4.10'));
    expect(range()).toBe('10.9.4.0/24');
    await seedMissingResources(cloud, pets('10.9.5.10'));
    expect(range()).toBe('10.9.4.0/23');
    cloud.ec2.addSubnet({
      id: 'subnet-8',
      vpc: 'vpc-1',
      zone: 'eu-west-1a',
      cidr: '10.8.0.0/24',
      defaultForZone: false,
    });
    await seedMissingResources(cloud, {
      ...pets('10.9.5.10'),
      ...instance({ ImageId: 'ami-0abc', SubnetId: 'subnet-8' }),
    });
    expect(cloud.ec2.world().subnets.find(({ id }) => id === 'subnet-8')?.cidr).toBe('10.8.0.0/24');
  });

  it('creates no placeholder for a value that is not an EC2 ID', async () => {
    const cloud = await aCloud({ withoutTable: true });
    const wrong = instance({ ImageId: 'ubuntu', SubnetId: 'mine', SecurityGroupIds: ['web'] });
    expect(await seedMissingResources(cloud, wrong)).toEqual([]);
  });
});
