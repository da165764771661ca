import { describe, expect, it } from 'vitest';
import { isProtectedInStack } from '../../../lib/config/declared-data.js';
import type { Json, JsonObject } from '../../../lib/core/base/json.js';
import { flavorRegistry } from '../../../lib/flavors/index.js';
import { COMMANDS } from '../../support/cluster-commands.js';
import { goodProperties, mistakesIn } from '../group-text.js';

const ADDRESSES = { Allocation: { LogicalIDs: ['10.0.1.4', '10.0.1.5', '10.0.1.6'] } };
const pets = (more: JsonObject = {}): JsonObject => ({
  ...goodProperties(),
  ...ADDRESSES,
  Flavor: { Plugin: 'vanilla' },
  ...more,
});
const asking = (Snapshots: Json, more: JsonObject = {}) => pets({ Backup: { Snapshots }, ...more });

describe('Backup.Snapshots', () => {
  it('needs no bucket, and is open to pets and to a cluster with a leader', () => {
    const leader = {
      Flavor: { Plugin: 'cluster', Properties: { ...COMMANDS, Quorum: 'leader', Stop: 'stop' } },
    };
    for (const properties of [asking({}), asking(false), asking({ Every: '10m', Keep: 1 })])
      expect(mistakesIn(properties)).toEqual([]);
    expect(mistakesIn(asking({}, leader))).toEqual(mistakesIn(pets(leader)));
  });

  it.each<readonly [Json, string]>([
    [asking(true), 'Backup.Snapshots: must be false, or a schedule'],
    [asking({ Every: '9m' }), 'Backup.Snapshots.Every: must be at least 10 minutes'],
    [asking({ Keep: 0 }), 'Backup.Snapshots.Keep'],
    [asking({ Evry: '1h' }), 'Evry'],
    [asking({}, { Allocation: { Size: 1 } }), 'needs Allocation.LogicalIDs'],
    [asking({}, { Flavor: { Plugin: 'etcd' } }), 'cluster without a leader'],
    [pets({ Backup: { Keep: 3, Snapshots: false } }), 'Backup.Bucket: is missing'],
    [pets({ Backup: { Every: '1h' } }), 'belongs in Backup.Snapshots'],
  ])('is refused with its reason: %#', (properties, why) => {
    expect(mistakesIn(properties).join('\n')).toContain(why);
  });

  it('makes a stack protect pets without Volumes, unless it is false', () => {
    const groups = [pets(), asking(false), pets({ Protect: false }), pets({ Allocation: { Size: 1 } })];
    expect(groups.map((it) => isProtectedInStack(it, flavorRegistry()))).toEqual([true, false, false, false]);
  });
});
