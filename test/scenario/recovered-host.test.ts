import { describe, expect } from 'vitest';
import { DEAD_MACHINE } from '../support/aws-timings.js';
import { scenario } from '../support/scenario/scenario.js';
import { PETS, startPets } from '../support/scenario/scenario-pets.js';

const OPTIONS = { alone: true, cloud: { timing: { ...DEAD_MACHINE, recoveryMs: 390_000 } } };

describe("EC2's recovery of a failed host", () => {
  scenario(
    'lets a pet keep its instance',
    async (world) => {
      const pets = await startPets(world);
      const [id = ''] = pets.ids();
      world.others.crash(id, 'system');
      await world.advance(385);
      expect([pets.serving(), (await world.record(PETS)).status.healthy]).toEqual([[], 0]);
      await world.advance(900);
      expect([pets.serving(), (await world.record(PETS)).status.healthy]).toEqual([[id], 1]);
    },
    OPTIONS,
  );

  scenario(
    'revives neither a hung kernel nor an instance that is shutting down',
    async (world) => {
      const pets = await startPets(world, { names: ['a', 'b'] });
      const [hung = '', ending = ''] = pets.ids();
      world.others.crash(hung, 'instance');
      world.others.crash(ending, 'system');
      await world.advance(300);
      world.others.terminate(ending);
      await world.advance(100);
      const { ec2 } = world.cloud;
      expect(ec2.instance(ending)?.state).toBe('shutting-down');
      expect([ec2.instance(hung)?.checks.instance, ec2.instance(ending)?.checks.system]).not.toContain('ok');
      await world.settle(PETS, 3_600);
    },
    OPTIONS,
  );
});
