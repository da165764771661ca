import { describe, expect } from 'vitest';
import { addLaunchTemplateVersion } from '../../lib/local/ec2/add-to-world.js';
import { scenario } from '../support/scenario/scenario.js';
import { ALIAS, publishImage } from '../support/scenario/scenario-images.js';
import {
  AS_ON_AWS,
  BAD,
  deploy,
  NEW,
  OLD,
  release,
  running,
} from '../support/scenario/scenario-rollbacks.js';
import { became, ID } from '../support/scenario/scenario-rollouts.js';
import { PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const FOUR = [...PET_ADDRESSES, '10.0.2.20'];
const BOTH = ['subnet-1', 'subnet-2'];

/** Without snapshots, a release terminates its first pet within the minute that these stories give it. */
const db = (input: object, ids: readonly string[] = PET_ADDRESSES, Subnets = ['subnet-1']) =>
  pets(ID, ids, {
    instance: { RunInstancesInput: { InstanceType: 't3.small', ...input }, Subnets },
    properties: { Updating: { OnFailure: 'rollback', HealthTimeout: '5m' }, Backup: { Snapshots: false } },
  });

/** How many members have been terminated when the group has converged. */
const terminated = async (world: World): Promise<number> => {
  await world.settle(ID, 3_600);
  return world.books.all().filter(({ endedAt, imageId }) => endedAt !== undefined && imageId === OLD).length;
};

const addPet = async (world: World, ImageId: string) => {
  await deploy(world, db({ ImageId: OLD }));
  await world.commit(db({ ImageId }, PET_ADDRESSES, BOTH));
  await world.advance(60);
  await world.commit(db({ ImageId }, FOUR, BOTH));
};

describe('a rollback replaces no pet that runs its target', () => {
  scenario(
    'if it keeps a subnet, nor does the next one; but a release of other subnets does',
    async (world) => {
      await addPet(world, BAD);
      expect(await terminated(world)).toBe(1);
      await world.commit(db({ ImageId: NEW }, FOUR, BOTH));
      await world.advance(60);
      expect((await world.api('Group.Rollback', { ID })).Plan).toMatch(/update on 1 instance/);
      expect(await terminated(world)).toBe(2);
      await world.commit(db({ ImageId: OLD }, FOUR, [...BOTH, 'subnet-3']));
      expect(await terminated(world)).toBe(6);
    },
    AS_ON_AWS,
  );

  scenario(
    'if the kept subnet was the whole release',
    async (world) => {
      await addPet(world, OLD);
      await world.api('Group.Rollback', { ID });
      expect([await terminated(world), running(world, OLD).length]).toEqual([1, 4]);
    },
    AS_ON_AWS,
  );

  scenario(
    'if a restart has found a launch template with the same image',
    async (world) => {
      const addVersion = (data = {}) =>
        world.cloud.ec2.changeWorld((known) =>
          addLaunchTemplateVersion(known, { name: 'web' }, { ImageId: OLD, ...data }),
        );
      addVersion();
      await deploy(world, db({ LaunchTemplate: { LaunchTemplateName: 'web', Version: '$Latest' } }));
      addVersion({ KeyName: 'holdfast' });
      await world.api('Group.Restart', { ID, Confirm: true });
      await world.advance(90);
      await world.api('Group.Rollback', { ID });
      // The restart has terminated one pet, and the rollback its successor.
      expect(await terminated(world)).toBe(2);
    },
    AS_ON_AWS,
  );

  scenario(
    'if an earlier release has stored its record without the image',
    async (world) => {
      const good = publishImage(world);
      await deploy(world, db({ ImageId: ALIAS }));
      const { id, fence } = await world.record(ID);
      const { store } = world.plane;
      await store.putInstances(
        id,
        (await store.instances(id)).map(({ imageId: _, ...rest }) => rest),
        fence,
      );
      const first = running(world, good);
      publishImage(world, true);
      await world.api('Group.Restart', { ID, Confirm: true });
      await became(world, 'rolled-back', 3, 3_600);
      expect(running(world, good).filter((it) => first.includes(it))).toHaveLength(2);
    },
    AS_ON_AWS,
  );
});

describe('a rollback keeps the other images that its target converged with', () => {
  scenario(
    'after a revert to an alias that has moved',
    async (world) => {
      const first = publishImage(world);
      await deploy(world, db({ ImageId: ALIAS }));
      publishImage(world);
      await world.commit(db({ ImageId: BAD }));
      await world.advance(60);
      await deploy(world, db({ ImageId: ALIAS }));
      expect(running(world, first)).toHaveLength(2);
      await deploy(world, db({ ImageId: BAD }));
      expect(running(world, first)).toHaveLength(1);
    },
    AS_ON_AWS,
  );

  scenario(
    'after an adoption',
    async (world) => {
      const tags = { 'infrakit.group': ID, 'infrakit.config.hash': 'bootstrap' };
      for (let count = 0; count < 3; count += 1) world.others.launchForeign({ tags });
      await world.advance(300);
      publishImage(world);
      await deploy(world, release(ALIAS, {}, 3), release(BAD, { Updating: { OnFailure: 'rollback' } }, 3));
      expect(running(world, OLD)).toHaveLength(2);
    },
    AS_ON_AWS,
  );
});

scenario(
  'a rollback that replaces no member ends a failed rollout, which would hold every Refresh',
  async (world) => {
    publishImage(world);
    await deploy(world, release(ALIAS, { Updating: { OnFailure: 'continue', Deadline: '10m' } }));
    const bad = publishImage(world, true);
    await world.api('Group.Restart', { ID, Confirm: true });
    await became(world, 'failed', 2, 3_600);
    for (const id of running(world, bad)) world.others.terminate(id);
    await world.advance(5);
    await world.api('Group.Rollback', { ID });
    await world.advance(400);
    expect((await world.record(ID)).rollout).toMatchObject({ status: 'superseded' });
  },
  AS_ON_AWS,
);
