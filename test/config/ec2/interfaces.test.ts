import { describe, expect, it } from 'vitest';
import { parseGroup } from '../../../lib/config/parse-group.js';
import { revisionFromStoredSpec } from '../../../lib/config/revision-of.js';
import { groupId, specHash } from '../../../lib/core/base/ids.js';
import { issueText } from '../../../lib/core/base/issue.js';
import type { Json, JsonObject } from '../../../lib/core/base/json.js';
import { flavorRegistry } from '../../../lib/flavors/index.js';

const IDS = { first: 'eni-0abc', second: 'eni-0def' };

const group = (
  ids: Json,
  more: JsonObject = {},
  run: JsonObject = {},
  allocation?: JsonObject,
): JsonObject => ({
  Allocation: allocation ?? { LogicalIDs: Object.keys(IDS) },
  Instance: {
    Plugin: 'aws/ec2-instance',
    Properties: { RunInstancesInput: { ImageId: 'ami-0abc', ...run }, NetworkInterfaceIds: ids, ...more },
  },
  Flavor: { Plugin: 'vanilla' },
});

const parsed = (properties: JsonObject) => parseGroup('db', properties, flavorRegistry());

const mistakes = (properties: JsonObject): string => {
  const outcome = parsed(properties);
  return outcome.ok ? '' : outcome.issues.map(issueText).join('\n');
};

describe('NetworkInterfaceIds', () => {
  it('are accepted for each logical ID, also with extra interfaces and volumes', () => {
    expect(mistakes(group({ ...IDS, later: 'eni-0999' }))).toBe('');
    expect(mistakes(group(IDS, { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 9 } } } }))).toBe('');
  });

  it.each<[string, JsonObject, string]>([
    ['cattle', group(IDS, {}, {}, { Size: 2 }), 'NetworkInterfaceIds: needs LogicalIDs'],
    ['one left out', group({ second: 'eni-0def' }), 'also for "first"'],
    ['one for two', group({ ...IDS, second: 'eni-0abc' }), 'is the interface of "first" already'],
    ['no id', group({ ...IDS, second: 'db' }), 'must be an id such as "eni-0abc"'],
    ['a subnet', group(IDS, { Subnets: ['subnet-1'] }), 'Subnets: cannot be set together'],
    ['security groups', group(IDS, {}, { SecurityGroupIds: ['sg-1'] }), 'SecurityGroupIds: cannot be set'],
  ])('are refused with %s', (_, properties, said) => {
    expect(mistakes(properties)).toContain(said);
  });

  it("determine each pet's subnet and zone, and are outside the config hash", () => {
    const properties = group(IDS);
    const pins = {
      images: {},
      subnets: [],
      interfaces: [
        { id: 'eni-0abc', subnet: 'subnet-1', zone: 'a', address: '10.0.1.10' },
        { id: 'eni-0def', subnet: 'subnet-2', zone: 'b', address: '10.0.2.7' },
      ],
    };
    const revision = revisionFromStoredSpec(
      { id: groupId('db'), properties, pins },
      { number: 1, specHash: specHash('s') },
      flavorRegistry(),
    );
    expect(revision.pools).toEqual([
      { subnet: 'subnet-1', zone: 'a' },
      { subnet: 'subnet-2', zone: 'b' },
    ]);
    expect(revision.interfaces?.second?.address).toBe('10.0.2.7');
    const moved = parsed(group({ ...IDS, second: 'eni-0999' }));
    expect(moved.ok && moved.spec.configHash).toBe(revision.spec.configHash);
  });
});
