import { expect } from 'vitest';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import { keptMembers } from './stories/kept-members.js';

keptMembers({ name: 'etcd', mount: '/var/lib/etcd' });

scenario(
  'etcd grows only when every voter is reachable, and launches a returning member meanwhile',
  async (world) => {
    const instance = { Volumes: { data: { Mount: '/var/lib/etcd', Ebs: { VolumeSize: 20 } } } };
    const spec = (...more: string[]) =>
      pets('kv', [...PET_ADDRESSES, ...more], { plugin: 'etcd', flavor: {}, instance });
    await world.commit(spec());
    await world.settle('kv');
    world.software().kill(idsOf(world, 'kv')[0] ?? '');
    await world.advance(10);
    await world.commit(spec('10.0.1.24', '10.0.1.25'));
    await world.advance(300);
    expect(idsOf(world, 'kv')).toHaveLength(3);
    expect((await world.record('kv')).status.reasons.join()).toContain('accepts no new member');
    await world.settle('kv');
    expect(world.books.all()).toHaveLength(6);
  },
  { models: true, alone: true },
);
