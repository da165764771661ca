import { expect } from 'vitest';
import type { Json } from '../../lib/core/base/json.js';
import { unpackedUserData } from '../../lib/local/cloud-init.js';
import { ID, type Pets } from '../support/scenario/pet-data.js';
import { petStory } from '../support/scenario/scenario-snapshots.js';

const release = (InstanceType: string, stated: Record<string, Json> = {}) => ({
  run: { InstanceType },
  volumes: { data: { Mount: '/srv', Ebs: { VolumeSize: 20 }, ...stated } },
});

/** Returns a function that commits a release, and tells how its instance mounts the volumes. */
const deployer = ({ world, commit }: Pets) => {
  let userData = '';
  world.before(({ operation, input }) => {
    const { DryRun, UserData = '' } = Object(input);
    if (operation === 'RunInstances' && !DryRun)
      userData = String(unpackedUserData(Buffer.from(UserData, 'base64')));
  });
  return async (declared: ReturnType<typeof release>) => {
    const { Plan } = await commit(declared);
    await world.settle(ID, 1_800);
    return { Plan, isEarly: userData.startsWith('#cloud-boothook') };
  };
};

petStory(
  "mounts a new group's volumes before services, in later releases too, unless it declines",
  async (pets) => {
    const deploy = deployer(pets);
    expect(await deploy(release('t3.small'))).toEqual({
      Plan: expect.stringContaining('needs BeforeServices: false'),
      isEarly: true,
    });
    expect((await deploy(release('t3.large'))).isEarly).toBe(true);
    expect((await deploy(release('t3.large', { BeforeServices: false }))).isEarly).toBe(false);
  },
);

petStory(
  'keeps the late mounts of an existing group, also after a lost table, and names the gap',
  async (pets) => {
    const deploy = deployer(pets);
    const late = { Plan: expect.stringContaining('set BeforeServices: true'), isEarly: false };
    await deploy(release('t3.small', { BeforeServices: false }));
    expect(await deploy(release('t3.large'))).toEqual(late);
    await pets.world.loseTable();
    await deploy(release('t3.large'));
    expect(await deploy(release('t3.medium'))).toEqual(late);
  },
);
