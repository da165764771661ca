import { expect, it } from 'vitest';
import { parseGroup } from '../../../lib/config/parse-group.js';
import type { JsonObject } from '../../../lib/core/base/json.js';
import { flavorRegistry } from '../../../lib/flavors/index.js';

const mistakesOf = (Rebalance: boolean, { Repair, ...more }: JsonObject) => {
  const properties = {
    Allocation: { Size: 3 },
    Instance: { Plugin: 'aws/ec2-instance', Properties: { RunInstancesInput: { ImageId: 'ami-0abc' } } },
    Flavor: { Plugin: 'vanilla' },
    Repair: { Rebalance, ...Object(Repair) },
    ...more,
  };
  const parsed = parseGroup('web', properties, flavorRegistry());
  return parsed.ok ? [] : parsed.issues.map(({ path, message }) => `${path}: ${message}`);
};

it.each<[string, JsonObject]>([
  ['LogicalIDs', { Allocation: { LogicalIDs: ['a'] } }],
  ['quorum', { Flavor: { Plugin: 'swarm/manager', Properties: { Cluster: 'shop' } } }],
  ['Ephemeral', { Ephemeral: true }],
  ['Repair.Enabled', { Repair: { Enabled: false } }],
])('refuses Repair.Rebalance with %s', (word, keys) => {
  expect(mistakesOf(true, keys)).toEqual([
    expect.stringMatching(`Repair.Rebalance: must be false .*${word}`),
  ]);
  expect(mistakesOf(false, keys)).toEqual([]);
});
