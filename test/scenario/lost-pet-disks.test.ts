import { describe, expect } from 'vitest';
import type { Json } from '../../lib/core/base/json.js';
import { holdfast } from '../advice/operator.js';
import { start } from '../advice/story.js';
import { scenario } from '../support/scenario/scenario.js';
import { pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const OPTIONS = { alone: true, models: true };
const SPOT = { run: { InstanceMarketOptions: { MarketType: 'spot' } } };

const noticeOf = async (world: World) =>
  (await world.view('app')).State?.Notices?.find(({ Name }) => Name === 'pet replaced');

const replace = async (world: World, id: string, end: (id: string) => unknown) => {
  await end(id);
  await world.until('its end', () => world.books.get(id)?.endedAt !== undefined, 600);
  await world.settle('app');
};

describe('a pet without Volumes', () => {
  for (const [how, keys, end] of [
    ['a user terminates it in EC2', {}, 'terminate'],
    ['EC2 interrupts its Spot instance', SPOT, 'interruptSpot'],
  ] as const)
    scenario(
      `is reported when ${how}`,
      async (world) => {
        const [id] = await start(world, pets('app', ['a'], keys));
        await world.advance(600);
        await replace(world, id, world.others[end]);
        const { out } = await holdfast(world, 'status');
        expect(out.replace(/\s+/g, ' ')).toMatch(
          new RegExp(`pet replaced.*EC2 or a user ended ${id}.*its disks are in snap-.*lacks its data`),
        );
        expect(await noticeOf(world)).toMatchObject({ Diagnosis: { Kind: 'pet-emptied' } });
      },
      OPTIONS,
    );

  scenario(
    'is not reported when a command or a commit ends it',
    async (world) => {
      const [a] = await start(world, pets('app', ['a']));
      await replace(world, a, (id) => holdfast(world, `group destroy-instance app ${id} --yes`));
      await start(world, pets('app', ['a'], { run: { ImageId: 'ami-0def' } }));
      expect(await noticeOf(world)).toBeUndefined();
    },
    OPTIONS,
  );

  scenario(
    'is named once, among the last five, when many are terminated together',
    async (world) => {
      await start(world, pets('app', [...'abcdefg']));
      for (const { id } of world.members('app')) world.others.terminate(id);
      await world.advance(300);
      const first = (await noticeOf(world))?.Cause ?? '';
      expect(new Set(first.match(/i-\w+/g)).size).toBe(5);
      await world.advance(600);
      expect((await noticeOf(world))?.Cause).toBe(first);
    },
    OPTIONS,
  );
});

const SILENCED: Readonly<Record<string, Record<string, Record<string, Json>>>> = {
  'has Volumes': { instance: { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 20 } } } } },
  'declines snapshots': { properties: { Backup: { Snapshots: false } } },
};

for (const [name, keys] of Object.entries(SILENCED))
  scenario(
    `a terminated pet that ${name} is not reported`,
    async (world) => {
      const [id] = await start(world, pets('app', ['a'], keys));
      await replace(world, id, world.others.terminate);
      expect(await noticeOf(world)).toBeUndefined();
    },
    OPTIONS,
  );
