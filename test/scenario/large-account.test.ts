import { describe, expect } from 'vitest';
import { ID, type Pets, TWO_VOLUMES, withBadData } from '../support/scenario/pet-data.js';
import { petStory } from '../support/scenario/scenario-snapshots.js';

const LARGE = {
  kind: 'foreign-resources',
  snapshots: 50_000,
  volumes: 20_000,
  instances: 20_000,
  pageMs: 1_500,
} as const;

/** Does the same in an empty account, and then in a large one. @returns how many times as long the second took. */
const slowdownOf = async ({ world, minutes }: Pets, act: () => Promise<unknown>): Promise<number> => {
  const timed = async () => {
    await world.advance(600 - ((world.now() / 1000) % 60));
    const since = world.now();
    await act();
    return world.now() - since;
  };
  const empty = await timed();
  await minutes(1);
  world.faults.add(LARGE);
  return (await timed()) / empty;
};

const killedFunctions = ({ world }: Pets) => world.logs.filter((it) => /timed out/i.test(JSON.stringify(it)));

describe('an account with 50,000 snapshots, 20,000 volumes and 20,000 instances of others', () => {
  for (const [name, declared] of [
    ['with', {}],
    ['without', { volumes: {} }],
  ] as const)
    petStory(`repairs a pet ${name} Volumes almost as fast as an empty one`, async (pets) => {
      await pets.start(declared);
      const slowdown = await slowdownOf(pets, () => {
        const id = pets.instance();
        pets.world.others.crash(id, 'system');
        return pets.replacementOf(id);
      });
      expect(slowdown).toBeLessThanOrEqual(1.2);
      expect(killedFunctions(pets)).toEqual([]);
    });

  petStory('restores a named snapshot almost as fast', async (pets) => {
    const snapshot = await withBadData(pets);
    const slowdown = await slowdownOf(pets, async () =>
      expect(await pets.holdfast(`volume restore ${ID} ${snapshot} --yes`)).toMatchObject({ exitCode: 0 }),
    );
    expect([pets.served(), slowdown <= 1.2], `${slowdown}`).toEqual([['good'], true]);
  });

  petStory(
    'expires snapshots by a listing that takes several passes, and lists all that remain',
    async (pets) => {
      await pets.start({
        names: ['a', 'b'],
        properties: { Backup: { Snapshots: { Every: '10m', Keep: 1 } } },
      });
      const first = pets.snapshots().map(({ id }) => id);
      pets.world.faults.add(LARGE);
      await pets.minutes(35);
      expect(pets.snapshots().filter(({ id }) => first.includes(id))).toEqual([]);
      const { text } = await pets.holdfast(`volume snapshots ${ID} --json`);
      expect(JSON.parse(text).sets.length).toBeGreaterThanOrEqual(2);
      expect([pets.alarms(), killedFunctions(pets)]).toEqual([[], []]);
    },
  );

  petStory(
    'creates no volume from a listing that was cut, and finds the pet’s own in a later pass',
    async (pets) => {
      await pets.start({ volumes: TWO_VOLUMES });
      pets.write('data');
      pets.world.others.terminate(pets.instance());
      await pets.world.loseTable();
      await pets.minutes(6);
      await pets.commit({ volumes: TWO_VOLUMES });
      pets.world.faults.add(LARGE);
      await pets.minutes(1);
      expect([pets.served(), (await pets.world.record(ID)).volumes]).toEqual([[], undefined]);
      await pets.world.until('the pet', () => pets.served().length === 2, 900);
      expect([pets.served(), pets.world.cloud.ec2.volumes().length]).toEqual([['data', 'data'], 2]);
    },
  );

  petStory('reports an instance that has the tags of a group, but no record', async (pets) => {
    await pets.start();
    pets.world.faults.add(LARGE);
    await pets.minutes(2);
    const id = pets.world.others.launchForeign({
      tags: { 'holdfast.stack': 'holdfast-a', 'infrakit.group': ID },
    });
    await pets.minutes(16);
    expect((await pets.world.record(ID)).foreign).toEqual([id]);
    pets.world.others.terminate(id);
  });
});
