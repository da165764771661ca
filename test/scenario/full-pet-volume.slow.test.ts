import { describe, expect } from 'vitest';
import type { JsonObject } from '../../lib/core/base/json.js';
import { onNodes } from '../advice/story.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { converge } from '../support/scenario/scenario-destroys.js';
import { pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ID = 'db';
const MINUTES = 60;

const spec = (VolumeSize = 20, ImageId = 'ami-0abc', Updating: JsonObject = {}) =>
  pets(ID, ['a'], {
    run: { ImageId },
    flavor: { Init: ['#!/bin/sh', 'serve'], HealthCheck: { HTTP: { Port: 80 } } },
    instance: { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize } } } },
    properties: { Repair: { UnhealthyTimeout: '2m' }, Updating },
  });

const petOf = (world: World) => idsOf(world, ID)[0] ?? expect.fail('there is no pet');
const launches = (world: World) => world.books.all().length;
const problems = async (world: World) => (await world.view(ID)).State?.Problems.map(({ Name }) => Name);

/** The pet has served for longer than its grace. */
const story = (title: string, play: (world: World) => Promise<void>) =>
  scenario(
    title,
    async (world) => {
      await converge(world, spec());
      await world.advance(20 * MINUTES);
      await play(world);
    },
    { models: true, alone: true },
  );

/** The volume fills up, and the pet's successor fails on it too. @returns the successor. */
const fillTwice = async (world: World) => {
  const first = petOf(world);
  world.software().fill(first, 100);
  expect(world.software().serves(first)).toBe(false);
  await world.advance(45 * MINUTES);
  expect(launches(world)).toBe(2);
  return petOf(world);
};

describe('a pet whose full volume stops its server', () => {
  story('is replaced once, costs few passes, and serves again when the volume is enlarged', async (world) => {
    const successor = await fillTwice(world);
    expect((await problems(world))?.[0]).toBe('disk failing');
    expect(await problems(world)).not.toContain('launches failing');
    const { fence } = await world.record(ID);
    await world.advance(10 * MINUTES);
    expect((await world.record(ID)).fence - fence).toBeLessThanOrEqual(5);
    await converge(world, spec(40));
    expect([world.software().serves(successor), await problems(world)]).toEqual([true, []]);
  });

  story('is replaced at most hourly', async (world) => {
    await fillTwice(world);
    await world.advance(80 * MINUTES);
    expect([launches(world), (await problems(world))?.[0]]).toEqual([3, 'disk failing']);
  });

  story('is replaced if its host fails', async (world) => {
    const successor = await fillTwice(world);
    world.others.crash(successor, 'system');
    await world.advance(20 * MINUTES);
    expect([idsOf(world, ID).includes(successor), launches(world)]).toEqual([false, 3]);
  });

  story('is replaced if its server stays down once there is room', async (world) => {
    const successor = await fillTwice(world);
    world.software().kill(successor);
    world.software().fill(successor, 95);
    await world.advance(15 * MINUTES);
    expect([world.software().serves(petOf(world)), launches(world)]).toEqual([true, 3]);
  });

  story('gets a new release, which may free the space', async (world) => {
    await fillTwice(world);
    await world.commit(spec(20, 'ami-0def'));
    await world.advance(12 * MINUTES);
    expect(world.members(ID)).toMatchObject([{ imageId: 'ami-0def' }]);
  });
});

scenario(
  'a disk that the local cloud fills completely fails its target too',
  async (world) => {
    const arn = world.cloud.elb.createTargetGroup({ name: ID });
    const [pet = ''] = await converge(world, pets(ID, ['a'], { instance: { TargetGroupARNs: [arn] } }));
    const states = [100, 95].map((percent) => {
      world.software().fill(pet, percent);
      return world.cloud.elb.targets(arn)[0]?.state;
    });
    expect(states).toEqual(['unhealthy', 'healthy']);
  },
  { models: true, alone: true },
);

describe('a pet whose volume is always full', () => {
  const alwaysFull = (world: World) => onNodes(world, /look/, 'holdfast: disk full /data\n');

  story('is repaired after a crash', async (world) => {
    alwaysFull(world);
    await world.advance(5 * MINUTES);
    expect(await problems(world)).toEqual(['disk nearly full']);
    world.software().kill(petOf(world));
    await world.advance(15 * MINUTES);
    expect([world.software().serves(petOf(world)), launches(world)]).toEqual([true, 2]);
    expect(await problems(world)).toEqual(['disk nearly full']);
  });

  story(
    'is not called failing while its successor boots, and replaces one that stays down after an hour',
    async (world) => {
      alwaysFull(world);
      const first = petOf(world);
      world.others.terminate(first);
      await world.until('a successor', () =>
        world.members(ID).some((it) => it.id !== first && it.state === 'running'),
      );
      world.software().endBoot(petOf(world));
      await world.advance(6 * MINUTES);
      expect(await problems(world)).not.toContain('disk failing');
      await world.advance(10 * MINUTES);
      expect(JSON.stringify((await world.view(ID)).State)).toContain(
        `holdfast group destroy-instance ${ID} ${petOf(world)}`,
      );
      expect([launches(world), await problems(world)]).toEqual([2, expect.arrayContaining(['disk failing'])]);
      await world.advance(50 * MINUTES);
      expect(launches(world)).toBe(2);
      await world.advance(10 * MINUTES);
      expect([launches(world), world.software().serves(petOf(world))]).toEqual([3, true]);
    },
  );

  for (const OnFailure of ['pause', 'rollback'])
    story(`returns from a bad release with OnFailure: ${OnFailure}`, async (world) => {
      alwaysFull(world);
      // A paused release is kept if it has written, so this one fails before that.
      if (OnFailure === 'pause') world.faults.add({ kind: 'boot-fails', image: 'ami-0def' });
      world.before(() => {
        for (const { id, imageId, state } of world.members(ID))
          if (imageId === 'ami-0def' && state === 'running') world.software().kill(id);
      });
      await world.commit(spec(20, 'ami-0def', { OnFailure, HealthTimeout: '5m' }));
      await world.advance(25 * MINUTES);
      expect([world.members(ID)[0]?.imageId, world.software().serves(petOf(world))]).toEqual([
        'ami-0abc',
        true,
      ]);
    });
});
