import { describe, expect } from 'vitest';
import { scenario } from '../support/scenario/scenario.js';
import { PETS, startPets } from '../support/scenario/scenario-pets.js';
import type { World } from '../support/world.js';

const ALONE = { alone: true };
const THREE = ['a', 'b', 'c'];
const NEW = 'ami-0def';

type Pets = Awaited<ReturnType<typeof startPets>>;

/** The fewest pets that serve until all three run the new image. */
const leastServing = async (world: World, pets: Pets): Promise<number> => {
  let least = THREE.length;
  const isDone = () => {
    least = Math.min(least, pets.serving().length);
    return pets.serving().length === 3 && world.members(PETS).every(({ imageId }) => imageId === NEW);
  };
  await world.until('the rollout is complete', isDone, 2_400);
  return least;
};

/** Makes the checks that `fails` picks fail, below the threshold. It gets the number of the instance's earlier checks. */
const failChecks = (world: World, { nodes }: Pets, fails: (id: string, earlier: number) => boolean) => {
  const counts = new Map<string, number>();
  world.cloud.ssm.useNodes({
    ...nodes,
    runOnNode: async (id, document, ...rest) => {
      const result = await nodes.runOnNode(id, document, ...rest);
      if (!document.endsWith('vanilla-look')) return result;
      const earlier = counts.get(id) ?? 0;
      counts.set(id, earlier + 1);
      return fails(id, earlier)
        ? { ...result, stdout: 'check passes 1 port 80 answers 503\nend 1\n' }
        : result;
    },
  });
};

const lastPet = (world: World): string =>
  world.members(PETS).find(({ tags }) => Object.values(tags).includes('c'))?.id ?? '';

describe('a rollout of three pets', () => {
  scenario(
    'keeps two serving when one has died just before the release',
    async (world) => {
      const pets = await startPets(world, { names: THREE });
      await world.advance(65 - (world.now() % 60_000) / 1000);
      pets.nodes.kill(lastPet(world));
      await world.advance(20);
      await pets.commit(NEW);
      expect(await leastServing(world, pets)).toBe(2);
    },
    ALONE,
  );

  scenario(
    'is not held by a pet that fails every second check',
    async (world) => {
      const pets = await startPets(world, { names: THREE });
      const flaky = lastPet(world);
      failChecks(world, pets, (id, earlier) => id === flaky && earlier % 2 === 0);
      await world.advance(65 - (world.now() % 60_000) / 1000);
      const began = world.now();
      await pets.commit(NEW);
      expect(await leastServing(world, pets)).toBe(2);
      expect(world.now() - began).toBeLessThan(600_000);
    },
    ALONE,
  );

  scenario(
    'names the pet that fails every check, and continues when it passes',
    async (world) => {
      const pets = await startPets(world, { names: THREE });
      const [before, failing] = [pets.ids(), lastPet(world)];
      let isFailing = true;
      failChecks(world, pets, (id) => isFailing && id === failing);
      await pets.commit(NEW);
      await world.advance(90);
      expect(pets.ids()).toEqual(before);
      expect((await world.record(PETS)).rollout?.waitsFor).toContain(`${failing} may be down`);
      isFailing = false;
      expect(await leastServing(world, pets)).toBe(2);
    },
    ALONE,
  );
});
