import type { DeclaredVolume } from '../../lib/core/volumes/volume.js';
import { HOUR, MINUTE, V2, ZONES } from '../support/planner/planner-samples.js';
import type { Story } from './stories.js';

const data: DeclaredVolume = { name: 'data', mount: '/data', type: 'gp3', sizeGib: 100 };
const pets = { pets: ['a', 'b'], pools: ZONES, volumes: [data] };
const LIMITS = { atMost: 2, atLeast: 1 };

/** Pets whose disks outlive their instances. */
export const VOLUME_STORIES: readonly Story[] = [
  {
    name: 'volumes-follow',
    tell: (world) => {
      world.declare(pets, LIMITS);
      world.settle();
      world.note('i-01 ends by itself: its successor has the same volume');
      world.kill('i-01');
      world.settle();
      world.note('another config, and more room');
      world.declare({ ...pets, hash: V2, volumes: [{ ...data, sizeGib: 200 }] }, LIMITS);
      world.settle();
    },
  },
  {
    name: 'volumes-zone-full',
    tell: (world) => {
      world.declare(pets, LIMITS);
      world.settle();
      world.note('i-01 ends, and there is room in every zone but its own');
      world.fill('subnet-a');
      world.kill('i-01');
      world.run(8 * MINUTE);
      world.note('there is room again');
      world.fill();
      world.settle();
    },
  },
  {
    name: 'volumes-lost',
    tell: (world) => {
      world.declare(pets, LIMITS);
      world.settle();
      world.run(HOUR);
      world.note('somebody deletes vol-1, and i-01 ends');
      world.loseVolume('vol-1');
      world.kill('i-01');
      world.run(HOUR);
      world.note('a user gives vol-1 up');
      world.command({ volumes: (world.group().volumes ?? []).filter(({ id }) => id !== 'vol-1') });
      world.settle();
    },
  },
];
