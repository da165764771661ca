import { pets, spreadCattle } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';
import { ID, type Stories } from './story.js';

/** The instances fail for `down` of each `period` minutes, while `lasts` holds. */
export const flap = (
  world: World,
  ids: readonly string[],
  down: number,
  period: number,
  lasts = () => true,
): void => {
  const running = () => ids.filter((id) => world.cloud.ec2.instance(id)?.state === 'running');
  if (!lasts()) return;
  for (const id of running()) world.others.impair(id);
  world.clock.at(world.now() + down * 60_000, () => {
    for (const id of running()) world.others.heal(id);
  });
  world.clock.at(world.now() + period * 60_000, () => flap(world, ids, down, period, lasts));
};

const properties = { Repair: { MaxUnhealthy: '100%', LaunchFirst: false } };

export const FLAPPING_STORIES: Stories<'member-flapping' | 'members-flapping'> = {
  'member-flapping': {
    group: spreadCattle(ID, 3),
    begin: (world, [member]) => {
      flap(world, [member], 4, 7);
      return { mayLoseData: () => true };
    },
    shows: 'has failed and recovered 3 times, and was down for 12 minutes',
    steps: [`group destroy-instance ${ID}`],
  },
  'members-flapping': [
    {
      group: spreadCattle(ID, 3, { properties }),
      begin: (world, members) => {
        flap(world, members, 4, 7, () => world.members(ID).length < 5);
        return { edit: { 'Allocation.Size': 5 } };
      },
      omits: /destroy-instance/,
      staysConverged: true,
      steps: ['edit Allocation.Size'],
    },
    {
      group: pets(ID, ['a', 'b', 'c'], { properties }),
      begin: (world, members) => {
        let isBroken = true;
        flap(world, members, 4, 7, () => isBroken);
        const dependency = () => {
          isBroken = false;
        };
        return { account: { dependency } };
      },
      omits: /destroy-instance|raise the size/,
      steps: ['account dependency'],
    },
  ],
};
