import { describe, expect } from 'vitest';
import type { SpecDocument } from '../../../lib/app/api-types.js';
import { scenario } from '../../support/scenario/scenario.js';
import { idsOf, told } from '../../support/scenario/scenario-clusters.js';
import { cattle, PET_ADDRESSES, pets } from '../../support/scenario/scenario-specs.js';

const properties = { Repair: { Grace: '2m' } };
const ID = 'members';

const software: Readonly<Record<string, SpecDocument>> = {
  etcd: pets(ID, PET_ADDRESSES, { plugin: 'etcd', properties }),
  zookeeper: pets(ID, PET_ADDRESSES, { plugin: 'zookeeper', properties }),
  mysql: pets(ID, PET_ADDRESSES, { plugin: 'mysql', flavor: { Cluster: 'shop' }, properties }),
  'kubernetes/manager': cattle(ID, 1, {
    plugin: 'kubernetes/manager',
    flavor: { Cluster: 'shop' },
    properties,
  }),
};

const cases = Object.entries(software).flatMap(([name, spec]) =>
  [false, true].map((isAdopted) => [name, spec, isAdopted] as const),
);

/** A recovery is the way out after all members with data were terminated. */
export const allEnded = () =>
  describe('a cluster with no member left', () => {
    for (const [name, spec, isAdopted] of cases)
      scenario.slow(
        `is founded again by a recovery${isAdopted ? ', after its empty members were adopted' : ''}: ${name}`,
        async (world) => {
          await world.commit(spec);
          await world.settle(ID, 3_600);
          expect(await told(world, ID, 'cluster.quorum-lost')).toEqual([]);
          for (const id of idsOf(world, ID)) world.others.terminate(id);
          await world.until(
            'the loss is on record',
            async () => (await world.record(ID)).status.quorumLost !== undefined,
            3_600,
          );
          if (isAdopted) {
            await world.api('Group.Unwatch', { ID });
            await world.until('it is unwatched', async () => (await world.record(ID)).watch === 'free', 600);
            await world.commit(spec);
            await world.advance(240);
            expect((await world.record(ID)).status.quorumLost).toBeDefined();
          }
          const said = await world.api('Flavor.Healthy', { ID });
          expect(said.Cluster).toMatchObject({ Quorum: 'lost', AllEnded: true });
          const [anyone = ''] = idsOf(world, ID);
          const done = await world.api('Flavor.Recover', { ID, Instance: anyone, Confirm: ID });
          expect(done.AllEnded).toBe(true);
          await world.settle(ID, 7_200);
          const after = await world.api('Flavor.Healthy', { ID });
          expect(after.Cluster).toMatchObject({ Quorum: 'kept' });
        },
        { models: true, alone: true },
      );
  });
