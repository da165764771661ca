import { cattle, spreadCattle } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';
import { ID, type Stories, start } from './story.js';

/** Does something to each instance that is launched from now on, at the age of three minutes. @returns the function that ends this. */
export const toEachNew = (world: World, act: (id: string, image: string) => void) => {
  let isActive = true;
  world.books.onChange(({ id, imageId }, before) => {
    if (before !== undefined) return;
    world.clock.at(world.now() + 180_000, () => {
      if (isActive && world.cloud.ec2.instance(id)?.state === 'running') act(id, imageId);
    });
  });
  return () => {
    isActive = false;
  };
};

const Repair = { Grace: '2m', MaxUnhealthy: 9 };
const web = (size: number, ImageId = 'ami-0abc') =>
  cattle(ID, size, { run: { ImageId }, properties: { Repair } });

export const CHURN_STORIES: Stories<'failing-young' | 'terminated-young' | 'replaced-young'> = {
  'failing-young': {
    group: web(1),
    begin: async (world) => {
      toEachNew(world, (id, image) => image === 'ami-0def' && world.others.impair(id));
      await start(world, web(1, 'ami-0def'));
      await world.until('it churns', async () => (await world.record(ID)).status.churn !== undefined, 3_600);
      await world.settle(ID);
      return {};
    },
    shows: /3 instances lasted less than 30 minutes, .*\(instance status check impaired\)/,
    event: 'group.churning',
    steps: [`group rollback ${ID}`],
  },
  'terminated-young': {
    group: web(2),
    begin: async (world) => {
      const automation = toEachNew(world, (id) => world.others.terminate(id));
      await world.commit(web(3));
      return { account: { automation } };
    },
    shows: 'terminated outside Holdfast: Client.UserInitiatedShutdown',
    steps: ['account automation', 'wait'],
  },
  // A zone fails again whenever its stand-ins have been terminated.
  'replaced-young': {
    group: spreadCattle(ID, 6),
    begin: async (world) => {
      const there = world.members(ID).filter(({ zone }) => zone === 'eu-west-1a');
      for (let round = 0; round < 3; round += 1) {
        for (const { id } of there) world.others.impair(id);
        await world.advance(180);
        for (const { id } of there) world.others.heal(id);
        await world.settle(ID, 1_800);
      }
      return {};
    },
    shows: '8 present, 6 declared',
    staysConverged: true,
    steps: ['wait'],
  },
};
