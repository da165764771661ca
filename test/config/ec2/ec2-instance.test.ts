import { describe, expect, it } from 'vitest';
import {
  builtInInstancePlugin,
  ec2CapacityPools,
  userDataSizeIssue,
} from '../../../lib/config/ec2/ec2-instance.js';
import {
  addressOutsideSubnetIssues,
  missingSubnetIssues,
  revisionFromStoredSpec,
} from '../../../lib/config/revision-of.js';
import { InvalidInputError } from '../../../lib/core/base/errors.js';
import { groupId, logicalId, specHash } from '../../../lib/core/base/ids.js';
import type { JsonObject } from '../../../lib/core/base/json.js';
import type { Revision } from '../../../lib/core/spec/group-spec.js';
import { declaredSize, type Subnet, type ValuesResolvedAtCommit } from '../../../lib/core/spec/group-spec.js';
import { flavorRegistry } from '../../../lib/flavors/index.js';
import { vanillaFlavor } from '../../../lib/flavors/vanilla/index.js';
import { goodProperties } from '../group-text.js';

const SUBNETS: readonly Subnet[] = [
  { id: 'subnet-1', zone: 'eu-west-1a', cidr: '10.0.1.0/24' },
  { id: 'subnet-2', zone: 'eu-west-1b', cidr: '10.0.2.0/24' },
];
const pins: ValuesResolvedAtCommit = { images: {}, subnets: SUBNETS };
const noPins: ValuesResolvedAtCommit = { images: {}, subnets: [] };

describe('ec2CapacityPools', () => {
  it('lists every combination of instance type and subnet, with its zone and CIDR', () => {
    const properties = {
      RunInstancesInput: {},
      Subnets: ['subnet-1', 'subnet-2'],
      InstanceTypes: ['t3.small', 'm5.large'],
    };
    expect(ec2CapacityPools(properties, pins)).toEqual([
      { instanceType: 't3.small', subnet: 'subnet-1', zone: 'eu-west-1a', cidr: '10.0.1.0/24' },
      { instanceType: 't3.small', subnet: 'subnet-2', zone: 'eu-west-1b', cidr: '10.0.2.0/24' },
      { instanceType: 'm5.large', subnet: 'subnet-1', zone: 'eu-west-1a', cidr: '10.0.1.0/24' },
      { instanceType: 'm5.large', subnet: 'subnet-2', zone: 'eu-west-1b', cidr: '10.0.2.0/24' },
    ]);
  });

  it.each([
    ['EC2 chooses', { RunInstancesInput: { ImageId: 'ami-0abc' } }, [{}]],
    [
      'one subnet',
      { RunInstancesInput: { SubnetId: 'subnet-2' } },
      [{ subnet: 'subnet-2', zone: 'eu-west-1b', cidr: '10.0.2.0/24' }],
    ],
    [
      'a zone',
      { RunInstancesInput: { Placement: { AvailabilityZone: 'eu-west-1c' } } },
      [{ zone: 'eu-west-1c' }],
    ],
    [
      'the subnet of an interface',
      { RunInstancesInput: { NetworkInterfaces: [{ SubnetId: 'subnet-1' }] } },
      [{ subnet: 'subnet-1', zone: 'eu-west-1a', cidr: '10.0.1.0/24' }],
    ],
  ])('gives one pool when %s', (_, properties, expected) => {
    expect(ec2CapacityPools(properties, pins)).toEqual(expected);
  });

  it('omits the zone and CIDR when they were not pinned', () => {
    expect(ec2CapacityPools({ RunInstancesInput: { SubnetId: 'subnet-9' } }, noPins)).toEqual([
      { subnet: 'subnet-9' },
    ]);
  });
});

describe('addressOutsideSubnetIssues', () => {
  const issues = (...ids: string[]) => addressOutsideSubnetIssues(ids.map(logicalId), SUBNETS);

  it('accepts addresses in the subnets, and logical IDs that are not addresses', () => {
    expect(issues('10.0.1.4', '10.0.2.254', 'zk-1')).toEqual([]);
  });

  it('refuses reserved addresses and those outside every subnet', () => {
    expect(issues('10.0.1.3', '10.0.3.9')).toEqual([
      {
        path: 'Allocation.LogicalIDs[0]',
        message: 'AWS reserves "10.0.1.3" in subnet-1 (10.0.1.0/24); take another address',
      },
      {
        path: 'Allocation.LogicalIDs[1]',
        message:
          'must be an address in one of the group\'s subnets (subnet-1 10.0.1.0/24, subnet-2 10.0.2.0/24), not "10.0.3.9"',
      },
    ]);
  });

  it('reports nothing when no CIDR is known', () => {
    expect(addressOutsideSubnetIssues([logicalId('10.0.9.9')], [])).toEqual([]);
  });
});

describe('missingSubnetIssues', () => {
  const revision = (input: JsonObject) => {
    const properties = { RunInstancesInput: input };
    return {
      pools: ec2CapacityPools(properties, noPins),
      spec: { instance: { properties } },
    } as unknown as Revision;
  };
  const pet = [logicalId('10.0.1.70')];

  it('refuses an IP address when no subnet is specified', () => {
    expect(missingSubnetIssues(pet, revision({ ImageId: 'ami-1' }))).toEqual([
      {
        path: 'Instance.Properties.Subnets',
        message: 'must name the subnet that holds the address "10.0.1.70", as "Subnets": ["subnet-…"]',
      },
    ]);
  });

  it('accepts plain names, and addresses with a subnet or a launch template', () => {
    expect(missingSubnetIssues([logicalId('zk-1')], revision({}))).toEqual([]);
    expect(missingSubnetIssues(pet, revision({ SubnetId: 'subnet-1' }))).toEqual([]);
    expect(missingSubnetIssues(pet, revision({ LaunchTemplate: { LaunchTemplateName: 'web' } }))).toEqual([]);
  });
});

describe('revisionFromStoredSpec', () => {
  const identity = { number: 4, specHash: specHash('abc') };

  it('parses what is stored and finds the pools', () => {
    const stored = { id: groupId('web'), properties: goodProperties(), pins: noPins };
    const revision = revisionFromStoredSpec(stored, identity, flavorRegistry());
    expect(revision).toMatchObject({ number: 4, specHash: 'abc', pools: [{}], properties: goodProperties() });
    expect(revision.spec.allocation).toEqual({ kind: 'size', size: 3 });
  });

  it('names the target groups, and the quorum that the flavor forms', () => {
    const TargetGroupARNs = [
      'arn:aws:elasticloadbalancing:eu-west-1:123456789012:targetgroup/web/73e2d6bc24d8a067',
    ];
    const properties = {
      ...goodProperties(),
      Instance: {
        Plugin: 'aws/ec2-instance',
        Properties: { RunInstancesInput: { ImageId: 'ami-0abc' }, TargetGroupARNs },
      },
    };
    const stored = { id: groupId('web'), properties, pins: noPins };
    const plain = revisionFromStoredSpec(
      { ...stored, properties: goodProperties() },
      identity,
      flavorRegistry(),
    );
    expect(plain.targetGroups).toBeUndefined();
    expect(plain.quorum).toBeUndefined();
    const quorate = flavorRegistry([
      { ...vanillaFlavor, quorum: (_, allocation) => ({ majorityOf: declaredSize(allocation) }) },
    ]);
    const revision = revisionFromStoredSpec(stored, identity, quorate);
    expect(revision).toMatchObject({ targetGroups: TargetGroupARNs, quorum: { majorityOf: 3 } });
    expect(revision.spec.configHash).toBe(plain.spec.configHash);
  });

  it('throws with all errors when a stored spec is no longer valid', () => {
    const stored = { id: groupId('web'), properties: { Allocation: { Size: 1 } }, pins: noPins };
    expect(() => revisionFromStoredSpec(stored, identity, flavorRegistry())).toThrow(InvalidInputError);
  });
});

it('userDataSizeIssue allows 16,384 bytes and no more', () => {
  expect(userDataSizeIssue(16_384)).toBeUndefined();
  expect(userDataSizeIssue(16_385)).toBe(
    'user data must be at most 16384 bytes, not 16385; remove 1, or fetch the rest from elsewhere at boot',
  );
});

it.each([
  ['aws/ec2-instance', 'aws/ec2-instance'],
  ['instance-aws', 'aws/ec2-instance'],
  ['instance-aws/ec2-instance', 'aws/ec2-instance'],
  ['aws/ec2-spot-instance', undefined],
])('instancePlugin resolves %s to %s', (name, canonical) => {
  expect(builtInInstancePlugin(name)).toBe(canonical);
});
