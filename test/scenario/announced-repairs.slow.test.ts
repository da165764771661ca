import { expect } from 'vitest';
import { holdfast } from '../advice/operator.js';
import { refusing, start } from '../advice/story.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle, PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const OPTIONS = { alone: true, models: true };
const noticesOf = async (world: World) => (await world.view('app')).State?.Notices ?? [];
const announcedAt = async (world: World) =>
  Date.parse(/ at (\S+Z)/.exec((await noticesOf(world))[0]?.Cause ?? '')?.[1] ?? '');
const endOf = (world: World, id: string) => world.books.get(id)?.endedAt;

scenario(
  'pets are terminated at the announced time, and named after their records have expired',
  async (world) => {
    const [a, b] = await start(
      world,
      pets('app', ['a', 'b', 'c'], { properties: { Protect: true, Alarm: true } }),
    );
    for (const id of [a, b]) {
      world.others.shutDown(id);
      await world.advance(120);
      const at = await announcedAt(world);
      expect((await holdfast(world, 'status')).exitCode).toBe(0);
      await world.advance(1_500);
      expect(Math.abs((endOf(world, id) ?? 0) - at)).toBeLessThan(65_000);
    }
    await world.advance(2 * 3_600);
    await start(world, pets('app', ['a', 'b', 'c'], { properties: { Protect: true } }));
    const { out, exitCode } = await holdfast(world, 'status');
    expect(out).toMatch(new RegExp(`^app: pet replaced.*${b}.*${a}`, 's'));
    expect(exitCode).toBe(0);
  },
  OPTIONS,
);

for (const [name, group, harm, count] of [
  ['a pet that is powered off', pets('app', ['a']), 'shutDown', 1],
  ['two failed pets', pets('app', ['a', 'b'], { properties: { Repair: { MaxUnhealthy: 2 } } }), 'impair', 2],
  ['a stopped etcd member', pets('app', PET_ADDRESSES, { plugin: 'etcd' }), 'stop', 1],
  ['a stopped manager', cattle('app', 3, { plugin: 'swarm/manager', flavor: { Cluster: 'app' } }), 'stop', 1],
] as const)
  scenario(
    `the first step keeps ${name}`,
    async (world) => {
      const ids = (await start(world, group)).slice(0, count);
      for (const id of ids) world.others[harm](id);
      await world.advance(240);
      const [notice] = await noticesOf(world);
      for (const id of ids) expect(notice?.Cause).toContain(id);
      expect((await holdfast(world, notice?.Next[0]?.Command.replace('holdfast ', '') ?? '')).exitCode).toBe(
        0,
      );
      await world.advance(1_200);
      expect(ids.filter((id) => endOf(world, id))).toEqual([]);
      expect(await noticesOf(world)).toEqual([]);
    },
    OPTIONS,
  );

scenario(
  'a freeze with an end moves the announced time',
  async (world) => {
    const [id] = await start(world, pets('app', ['a']));
    const { Until = '' } = await world.api('Group.Freeze', { ID: 'app', Reason: 'audit', For: '30m' });
    world.others.impair(id);
    await world.advance(120);
    expect(await announcedAt(world)).toBe(Date.parse(Until));
  },
  OPTIONS,
);

scenario(
  'a termination that EC2 refuses is not reported as done',
  async (world) => {
    const [id] = await start(world, pets('app', ['a']));
    const allow = refusing(world, 'TerminateInstances', 'OperationNotPermitted');
    world.others.impair(id);
    await world.advance(780);
    expect(await noticesOf(world)).toMatchObject([{ Cause: expect.stringContaining('is terminating') }]);
    allow();
    await world.settle('app', 1_800);
    expect(await noticesOf(world)).toMatchObject([{ Cause: expect.stringContaining('repair terminated') }]);
  },
  OPTIONS,
);

const Volumes = { data: { Mount: '/data', Ebs: { VolumeSize: 20 } } };
for (const [name, group, harm] of [
  ['cattle', cattle('app', 2), 'impair'],
  ['a pet with Volumes', pets('app', ['a'], { instance: { Volumes } }), 'impair'],
  ['a pet that is stopped through EC2', pets('app', ['a']), 'stop'],
  ['a pet without repair', pets('app', ['a'], { properties: { Repair: { Enabled: false } } }), 'impair'],
] as const)
  scenario(
    `nothing is announced for ${name}`,
    async (world) => {
      world.others[harm]((await start(world, group))[0]);
      for (const seconds of [180, 720]) {
        await world.advance(seconds);
        expect(await noticesOf(world)).toEqual([]);
      }
    },
    OPTIONS,
  );
