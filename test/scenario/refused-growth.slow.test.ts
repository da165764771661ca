import { expect } from 'vitest';
import type { JsonObject } from '../../lib/core/base/json.js';
import { refusing } from '../advice/story.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf, told } from '../support/scenario/scenario-clusters.js';
import { converge } from '../support/scenario/scenario-destroys.js';
import { pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ID = 'db';
const MINUTES = 60;

const spec = (Ebs: JsonObject = {}) =>
  pets(ID, ['a'], {
    flavor: { Init: ['#!/bin/sh', 'serve'], HealthCheck: { Command: 'true' } },
    instance: {
      Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 100, MaxVolumeSize: 1000, ...Ebs } } },
    },
  });

const volumeOf = (world: World) => world.cloud.ec2.volumes()[0];
const fill = (world: World) => world.software().fill(idsOf(world, ID)[0] ?? '', 91);
const refuse = (world: World, applies?: (input: Record<string, unknown>) => unknown) =>
  refusing(world, 'ModifyVolume', 'InvalidParameterValue', applies);

const story = (title: string, first: JsonObject, play: (world: World) => Promise<void>) =>
  scenario(
    title,
    async (world) => {
      await converge(world, spec(first));
      await world.advance(2 * MINUTES);
      await play(world);
    },
    { models: true, alone: true },
  );

for (const [what, Ebs] of [
  ['a type and its Iops', { VolumeType: 'io2', Iops: 50_000 }],
  ['a VolumeSize above the growth', { VolumeSize: 900 }],
] as const)
  story(`a filling volume grows within minutes while EC2 refuses ${what}`, {}, async (world) => {
    refuse(world, ({ Iops, Size }) => Iops !== undefined || Size === 900);
    await world.commit(spec(Ebs));
    await world.advance(MINUTES);
    fill(world);
    await world.advance(3 * MINUTES);
    expect(JSON.stringify((await world.view(ID)).State)).not.toContain('170 GiB');
    await world.advance(3 * MINUTES);
    expect(volumeOf(world)).toMatchObject({ sizeGib: 170, type: 'gp3' });
  });

story('a refused change is reported once, and applied soon after EC2 accepts it', {}, async (world) => {
  const allow = refuse(world);
  await world.commit(spec({ Throughput: 250 }));
  await world.advance(17 * MINUTES);
  allow();
  await world.advance(6 * MINUTES);
  expect([volumeOf(world)?.throughput, (await told(world, ID, 'volume.failed')).length]).toEqual([250, 1]);
});

story('a growth keeps the reset of Iops that EC2 has refused', { Iops: 6_000 }, async (world) => {
  const allow = refuse(world, ({ Iops }) => Iops !== undefined);
  await world.commit(spec());
  await world.advance(MINUTES);
  fill(world);
  await world.advance(6 * MINUTES);
  expect(volumeOf(world)).toMatchObject({ sizeGib: 170, iops: 6_000 });
  allow();
  await world.advance(12 * MINUTES);
  expect(volumeOf(world)).toMatchObject({ sizeGib: 170, iops: 3_000 });
});

story(
  'a throttled growth costs about one pass a minute, and follows when the throttling ends',
  {},
  async (world) => {
    const throttling = world.faults.add({ kind: 'throttle', operation: 'ModifyVolume' });
    fill(world);
    await world.advance(3 * MINUTES);
    const { fence } = await world.record(ID);
    await world.advance(10 * MINUTES);
    expect((await world.record(ID)).fence - fence).toBeLessThanOrEqual(12);
    world.faults.remove(throttling);
    await world.advance(3 * MINUTES);
    expect(volumeOf(world)?.sizeGib).toBe(170);
  },
);
