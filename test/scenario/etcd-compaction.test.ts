import { describe, expect } from 'vitest';
import { scenario } from '../support/scenario/scenario.js';
import { pets } from '../support/scenario/scenario-specs.js';

describe('the plan of an etcd group', () => {
  scenario(
    'notes a missing Compaction only while the group is new',
    async (world) => {
      const hasNote = async (plugin: string, flavor: object, Pretend = true) => {
        const Spec = pets('locks', ['10.0.1.20'], { plugin, flavor: Object(flavor) });
        return JSON.stringify(await world.api('Group.CommitGroup', { Spec, Pretend })).includes(
          'set Compaction',
        );
      };
      expect(await hasNote('etcd', { Compaction: { KeepRevisions: 10 } })).toBe(false);
      expect(await hasNote('combo', { Flavors: [{ Plugin: 'etcd', Properties: {} }] })).toBe(true);
      expect(await hasNote('etcd', {}, false)).toBe(true);
      expect(await hasNote('etcd', { QuotaMegabytes: 512 })).toBe(false);
    },
    { models: true },
  );
});
