import { describe, expect } from 'vitest';
import { scenario } from '../../support/scenario/scenario.js';
import { cattle } from '../../support/scenario/scenario-specs.js';
import type { World } from '../../support/world.js';

const ID = 'runners';
const runners = (size: number, Ephemeral = true) => cattle(ID, size, { properties: { Ephemeral } });

const settled = async (world: World, size: number, ephemeral = true): Promise<readonly string[]> => {
  await world.commit(runners(size, ephemeral));
  await world.settle(ID);
  return world.members(ID).map(({ id }) => id);
};

const eventsOf = async (world: World) => (await world.events(ID)).map(({ event }) => event);

export const ephemeral = () =>
  describe('ephemeral instances', () => {
    scenario('it replaces all finished instances at once, and counts none as a failure', async (world) => {
      const members = await settled(world, 5);
      for (const id of members) world.others.shutDown(id);
      const at = world.now();
      await world.until('as many new ones', () => world.members(ID).length === 5, 30);
      expect(world.now() - at).toBeLessThan(10_000);
      await world.settle(ID);
      const events = await eventsOf(world);
      expect(events.filter((event) => event === 'instance.finished')).toHaveLength(5);
      for (const failure of ['instance.gone', 'instance.unhealthy', 'breaker.tripped', 'launch.failed'])
        expect(events).not.toContain(failure);
      expect((await world.record(ID)).backoff.failures).toBe(0);
    });

    scenario.slow('it backs off when instances shut down before they were healthy', async (world) => {
      const [first = ''] = await settled(world, 1);
      world.others.shutDown(first);
      await world.until('a new one runs', () => world.members(ID).some(({ state }) => state === 'running'));
      for (const { id } of world.members(ID)) world.others.shutDown(id);
      await world.advance(10);
      expect((await world.record(ID)).backoff.failures).toBe(1);
      expect(await eventsOf(world)).toContain('instance.gone');
      await world.settle(ID);
    });

    scenario.slow(
      'it terminates older instances that only stop, because they were launched before the group was ephemeral',
      async (world) => {
        const members = await settled(world, 3, false);
        await world.commit(runners(3));
        for (const id of members) world.others.shutDown(id);
        await world.until(
          'the end of all',
          () => !world.members(ID).some(({ id }) => members.includes(id)),
          300,
        );
        await world.settle(ID);
        const events = await eventsOf(world);
        expect(events.filter((event) => event === 'instance.finished')).toHaveLength(3);
        expect(events).not.toContain('breaker.tripped');
      },
    );

    scenario.slow(
      'it shrinks as runners finish, and terminates the others after ScaleInTimeout',
      async (world) => {
        const sized = (size: number) =>
          cattle(ID, size, { properties: { Ephemeral: true, ScaleInTimeout: '20m' } });
        await world.commit(sized(4));
        await world.settle(ID);
        const [done = '', ...busy] = world.members(ID).map(({ id }) => id);
        const { Plan, Warnings } = await world.commit(sized(1), { Confirm: true });
        expect(Plan).toContain('the rest are terminated after 1200 s');
        expect(Warnings).toEqual([]);
        await world.advance(60);
        world.others.shutDown(done);
        await world.advance(1120);
        expect(world.members(ID).map(({ id }) => id)).toEqual(busy);
        expect((await world.record(ID)).status.divergence).toBe(0);
        await world.until('the others are terminated', () => world.members(ID).length === 1, 40);
        await world.settle(ID);
        expect((await world.record(ID)).shrinking).toBeUndefined();
      },
      { alone: true },
    );

    scenario(
      'it warns that a smaller size cuts jobs off without ScaleInTimeout',
      async (world) => {
        await settled(world, 2);
        expect((await world.commit(runners(1))).Warnings.join()).toContain('can cut off their jobs');
        await world.until('one is terminated', () => world.members(ID).length === 1, 30);
      },
      { alone: true },
    );

    scenario.slow(
      'it counts a job that was reported as done, also to verify an instance in a rollout',
      async (world) => {
        await settled(world, 2);
        // No runner lives to see its status checks pass.
        world.faults.add({ kind: 'checks-never-pass', status: 'initializing' });
        await world.commit(cattle(ID, 2, { run: { ImageId: 'ami-0def' }, properties: { Ephemeral: true } }));
        for (let job = 0; job < 8; job += 1) {
          await world.advance(45);
          const running = world.members(ID).filter(({ state }) => state === 'running');
          expect(running).toHaveLength(2);
          for (const { id } of running) {
            world.others.tag(id, { 'holdfast.job': 'done' });
            world.others.shutDown(id);
          }
        }
        await world.advance(10);
        expect(await world.record(ID)).toMatchObject({
          backoff: { failures: 0 },
          rollout: { status: 'succeeded', failures: 0 },
        });
        expect(await eventsOf(world)).not.toContain('instance.gone');
      },
      { alone: true },
    );
  });
