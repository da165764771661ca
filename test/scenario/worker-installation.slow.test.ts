import { describe, expect } from 'vitest';
import { holdfast } from '../advice/operator.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { converge, inShop } from '../support/scenario/scenario-destroys.js';

describe.each(['swarm', 'kubernetes'])('a %s worker that cannot install its software', (software) => {
  scenario(
    'says so in its health, and joins when the mirror returns',
    async (world) => {
      await converge(world, inShop('managers', `${software}/manager`, [20]));
      world.software().setMirrorDown(true);
      await world.commit(inShop('workers', `${software}/worker`, 1));
      await world.advance(200);
      const workers = idsOf(world, 'workers');
      const { out } = await holdfast(world, 'group describe workers');
      expect(out.replace(/\s+/g, ' ')).toContain('cannot install its server yet');
      world.software().setMirrorDown(false);
      await world.settle('workers', 180);
      expect(idsOf(world, 'workers')).toEqual(workers);
    },
    { alone: true, models: true },
  );
});
