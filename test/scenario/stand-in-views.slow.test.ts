import { expect } from 'vitest';
import { holdfast } from '../advice/operator.js';
import { start } from '../advice/story.js';
import { scenario } from '../support/scenario/scenario.js';
import { spreadCattle } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const textOf = async (world: World, line: string) => (await holdfast(world, line)).out.replace(/\s+/g, ' ');

scenario(
  'views say that stand-ins serve, before they give each cause once',
  async (world) => {
    const failed = await start(world, spreadCattle('web', 4, { properties: { Repair: { Grace: '3m' } } }));
    for (const id of failed) world.others.impair(id);
    await world.advance(420);
    expect(await textOf(world, 'status')).toMatch(
      /^web: breaker open \(blocked\)[^a-z]*(?:since [^a-z]+)?4 of 4 running, unchecked, including 3 stand-ins 3 instances failed/,
    );
    const described = await textOf(world, 'group describe web');
    expect(described.match(/unchecked stand-in /g)).toHaveLength(3);
    for (const cause of [/status check impaired/g, /the limit is 1/g])
      expect(described.match(cause), described).toHaveLength(1);
    const { reasons } = JSON.parse(await textOf(world, 'group describe web --json'));
    expect(reasons.join().match(/status check impaired/g)).toHaveLength(4);
  },
  { alone: true },
);

scenario(
  'a stand-in is shown as a spare once its member has recovered',
  async (world) => {
    const [one, other] = await start(
      world,
      spreadCattle('web', 3, { properties: { Repair: { MaxUnhealthy: 3 } } }),
    );
    for (const id of [one, other]) world.others.impair(id);
    await world.advance(240);
    expect((await textOf(world, 'group describe web')).match(/status check impaired/g)).toHaveLength(1);
    world.others.heal(one);
    await world.advance(120);
    expect(await textOf(world, 'status')).toContain(
      '4 running, unchecked, for a size of 3, including 1 stand-in and 1 spare; 1 unhealthy',
    );
    const described = await textOf(world, 'group describe web');
    for (const once of [/unchecked stand-in /g, /unchecked spare /g, /has recovered/g])
      expect(described.match(once), described).toHaveLength(1);
  },
  { alone: true },
);
