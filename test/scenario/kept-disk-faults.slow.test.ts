import { describe, expect } from 'vitest';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf, told } from '../support/scenario/scenario-clusters.js';
import { PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ID = 'kv';
const KEY = 'Instance.Properties.Volumes.data.Ebs.VolumeSize';

const spec = (VolumeSize: number) =>
  pets(ID, PET_ADDRESSES, {
    plugin: 'etcd',
    flavor: {},
    instance: VolumeSize === 0 ? {} : { Volumes: { data: { Mount: '/var/lib/etcd', Ebs: { VolumeSize } } } },
    properties: { Repair: { Grace: '2m' } },
  });

const problems = async (world: World) => {
  const { status } = await world.record(ID);
  return [...(status.problems ?? []), ...(status.notices ?? [])];
};
const replaced = async (world: World, id: string, seconds: number) => {
  await world.until('its termination', () => !idsOf(world, ID).includes(id), seconds);
  await world.settle(ID, 200);
};

const story = (title: string, play: (world: World, member: string) => Promise<void>, sizeGib = 20) =>
  scenario(
    title,
    async (world) => {
      await world.commit(spec(sizeGib));
      await world.settle(ID);
      await world.advance(120);
      await play(world, idsOf(world, ID)[0] ?? '');
    },
    { models: true, alone: true },
  );

describe("a member's disk", () => {
  story('is reported while it is nearly full, and the member stays healthy', async (world, member) => {
    world.software().setDisk(member, 'nearly-full');
    await world.advance(130);
    expect(await problems(world)).toMatchObject([{ name: 'disk nearly full', cause: { key: KEY } }]);
    expect((await world.record(ID)).status).toMatchObject({ converged: true, healthy: 3 });
    world.software().setDisk(member, 'ok');
    await world.advance(130);
    expect(await problems(world)).toEqual([]);
  });

  story(
    'holds the repair while its volume is full, and the member restarts after the growth',
    async (world, member) => {
      world.software().setDisk(member, 'full');
      await world.advance(600);
      expect(await problems(world)).toMatchObject([
        { instance: member, cause: { kind: 'disk-full', key: KEY } },
      ]);
      await world.commit(spec(40));
      await world.settle(ID);
      expect(world.books.all()).toHaveLength(3);
    },
  );

  story('causes no back-off when a successor fails on the full volume', async (world, member) => {
    const before = idsOf(world, ID);
    world.software().setDisk(member, 'full');
    world.others.terminate(member);
    await world.advance(900);
    expect(world.books.all()).toHaveLength(4);
    expect((await world.record(ID)).backoff.failures).toBe(0);
    const successor = idsOf(world, ID).find((id) => !before.includes(id)) ?? '';
    world.software().kill(successor);
    await world.commit(spec(40));
    await world.until('its termination', () => !idsOf(world, ID).includes(successor));
    await world.advance(10);
    expect((await world.record(ID)).backoff.failures).toBe(0);
    await world.settle(ID, 200);
  });

  story('is reported when its file system cannot grow', async (world, member) => {
    world.software().setDisk(member, 'full', { grows: false });
    await world.commit(spec(40));
    await world.advance(900);
    expect(await problems(world)).toMatchObject([
      { why: expect.stringContaining('Permission denied'), cause: { kind: 'disk-not-grown' } },
    ]);
  });

  story('holds no repair of a member that has stopped answering', async (world, member) => {
    world.software().setDisk(member, 'full');
    await world.advance(400);
    world.software().cutOff(member);
    await world.advance(150);
    expect(await told(world, ID, 'instance.destroyed')).toEqual([]);
    await world.until('its termination', () => !idsOf(world, ID).includes(member), 600);
  });

  story('holds no repair when it is read-only', async (world, member) => {
    world.software().setDisk(member, 'read-only');
    await world.advance(130);
    expect(await problems(world)).toMatchObject([{ cause: { kind: 'disk-read-only' } }]);
    await replaced(world, member, 200);
  });

  story(
    'holds no repair when it is a full root disk',
    async (world, member) => {
      world.software().setDisk(member, 'full');
      await world.advance(130);
      expect(await problems(world)).toMatchObject([
        { cause: { key: expect.stringContaining('BlockDeviceMappings') } },
      ]);
      await replaced(world, member, 200);
    },
    0,
  );
});
