import { expect } from 'vitest';
import { start } from '../advice/story.js';
import { scenario } from '../support/scenario/scenario.js';
import { PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';

/** A successor would also have to install its software, and so could never start this server within `Repair.Grace`. */
const START_SECONDS = 570;

scenario(
  'a member of a majority keeps its instance by default while its server needs over nine minutes to restart',
  async (world) => {
    const instance = { Volumes: { data: { Mount: '/var/lib/etcd', Ebs: { VolumeSize: 20 } } } };
    const members = await start(world, pets('db', PET_ADDRESSES, { plugin: 'etcd', instance }));
    await world.advance(660);
    world.software().kill(members[0]);
    await world.advance(START_SECONDS);
    expect((await world.record('db')).status.healthy).toBe(2);
    expect(world.members('db').map(({ id }) => id)).toEqual(members);
    world.software().reboot(members[0], 0);
    await world.settle('db');
    expect(world.members('db').map(({ id }) => id)).toEqual(members);
  },
  { alone: true, models: true },
);
