import { CreateVolumeCommand } from '@aws-sdk/client-ec2';
import { describe, expect } from 'vitest';
import { scenario } from '../../support/scenario/scenario.js';
import { PET_ADDRESSES, pets } from '../../support/scenario/scenario-specs.js';
import { denyTags } from '../../support/tag-policy.js';
import type { World } from '../../support/world.js';

const instance = { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 20 } } } };
const DB = pets('db', [PET_ADDRESSES[0]], { instance });
const CLUSTER = pets('db', PET_ADDRESSES, {
  plugin: 'etcd',
  instance: { Volumes: { data: { Mount: '/var/lib/etcd', Ebs: { VolumeSize: 20 } } } },
});

const volumeOf = (world: World) =>
  world.cloud.ec2.volumes().find(({ state }) => state !== 'deleted') ?? expect.fail('there is no volume');

const destroy = async (world: World) => {
  await world.api('Group.Destroy', { ID: 'db' });
  await world.until('it is destroyed', async () => (await world.record('db')).watch === 'destroyed', 300);
};

const cancelCreation = async (world: World, group = DB) => {
  await world.commit(group);
  await world.until('a volume exists', () => world.cloud.ec2.volumes().length > 0);
  await destroy(world);
  expect(volumeOf(world).formats).toBe(0);
};

const refusesWipedVolume = async (world: World) => {
  const { id, formats } = volumeOf(world);
  world.others.writeVolume(id, 'zeros');
  await world.loseTable();
  await world.commit(DB);
  await world.until('the pet turns itself off', () => world.members('db')[0]?.state === 'stopped');
  expect(volumeOf(world).formats).toBe(formats);
};

const story = (title: string, play: (world: World) => Promise<void>) =>
  scenario(title, play, { alone: true, models: true });

export const blankVolumes = () =>
  describe('a volume that a destroyed group has never formatted', () => {
    for (const plane of ['the same', 'another'])
      story(`is formatted by ${plane} control plane, and never again`, async (world) => {
        await cancelCreation(world);
        if (plane === 'another') await world.loseTable();
        await world.commit(DB);
        await world.settle('db');
        expect(world.cloud.ec2.volumes().map(({ formats }) => formats)).toEqual([1]);
        expect(volumeOf(world).tags['holdfast.blank']).toBe('false');
        await destroy(world);
        await refusesWipedVolume(world);
      });

    story('does not make a restored snapshot with its tags count as new', async (world) => {
      await cancelCreation(world);
      const { id, zone, tags } = volumeOf(world);
      const Tags = Object.entries(tags).map(([Key, Value]) => ({ Key, Value }));
      const restore = new CreateVolumeCommand({
        SnapshotId: world.others.snapshotVolume(id),
        AvailabilityZone: zone,
        TagSpecifications: [{ ResourceType: 'volume', Tags }],
      });
      world.others.deleteVolume(id);
      await Promise.all([world.cloud.clients('user').ec2.send(restore), world.advance(60)]);
      await refusesWipedVolume(world);
    });

    for (const [others, delaySeconds, cancelSeconds, formats] of [
      ['have not booted', 600, 150, [1, 0, 0]],
      ['vote, but are not healthy yet', 30, 85, [1, 1, 1]],
    ] as const)
      story(`lets a cluster start again that was destroyed while two members ${others}`, async (world) => {
        let launches = 0;
        world.before(({ operation, input }) => {
          if (operation === 'RunInstances' && !Object(input).DryRun && ++launches === 2)
            world.faults.add({ kind: 'slow-boot', ms: delaySeconds * 1000, forMs: 60_000 });
        });
        await world.commit(CLUSTER);
        await world.advance(cancelSeconds);
        await destroy(world);
        expect(world.cloud.ec2.volumes().map((volume) => volume.formats)).toEqual(formats);
        await world.loseTable();
        await world.commit(CLUSTER);
        await world.settle('db', 600);
      });

    story('is not one whose attachment no read has shown yet', async (world) => {
      const lift = world.before(({ operation }) => {
        if (operation !== 'AttachVolume') return;
        lift();
        world.faults.add({ kind: 'read-lag', ms: 60_000, operation: 'DescribeVolumes' });
      });
      await world.commit(CLUSTER);
      await world.until('it is formatted', () => world.cloud.ec2.volumes()[0]?.formats === 1);
      await destroy(world);
      expect(volumeOf(world).tags['holdfast.blank']).toBeUndefined();
    });

    story("gets no cluster's data until its tag has been cleared", async (world) => {
      await cancelCreation(world, CLUSTER);
      const { lift } = denyTags(world, (tags) => 'holdfast.blank' in tags);
      await world.commit(CLUSTER);
      await world.advance(240);
      const failed = (await world.events('db')).find(({ event }) => event === 'volume.failed');
      expect(failed?.reason).toContain('cannot set its tag holdfast.blank to false: UnauthorizedOperation');
      expect(volumeOf(world)).toMatchObject({ formats: 0, tags: { 'holdfast.blank': 'true' } });
      lift();
      await world.settle('db', 1_800);
    });

    story('does not hold the destroy if a policy denies its tag', async (world) => {
      const { denied } = denyTags(world, (tags) => 'holdfast.blank' in tags);
      await cancelCreation(world);
      expect(denied).toContain('CreateTags');
    });
  });
