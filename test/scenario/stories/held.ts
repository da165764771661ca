import { describe, expect } from 'vitest';
import { scenario } from '../../support/scenario/scenario.js';
import { cattle } from '../../support/scenario/scenario-specs.js';
import type { World } from '../../support/world.js';

const launchedByUs = (world: World) => world.books.launchedWith('holdfast.stack', 'holdfast-a');
const idsOf = (world: World, group: string) =>
  world
    .members(group)
    .map(({ id }) => id)
    .sort();

export const held = () =>
  describe('a group that is held back', () => {
    scenario(
      'it launches and terminates nothing while frozen, stays frozen through commits, and continues when thawed',
      async (world) => {
        await world.commit(cattle('web', 2));
        await world.settle('web');
        await world.api('Group.Freeze', { ID: 'web', Reason: 'audit' });
        world.others.terminate(idsOf(world, 'web')[0] ?? '');
        expect((await world.commit(cattle('web', 4))).Plan).toBe(
          'Adding 2 instances to increase the group size to 4\nFrozen (audit): nothing is launched or terminated before the thaw',
        );
        await world.advance(300);
        expect(world.members('web')).toHaveLength(1);
        const view = await world.view('web');
        expect(view.Freeze).toMatchObject({ Reason: 'audit', Fleet: false });
        expect(view.Divergence).toBeGreaterThan(0);
        await world.api('Group.Thaw', { ID: 'web' });
        await world.settle('web');
        expect(world.members('web')).toHaveLength(4);
      },
    );

    scenario(
      'it thaws by itself when a freeze expires; a fleet freeze also holds new groups',
      async (world) => {
        await world.commit(cattle('web', 1));
        await world.settle('web');
        await world.api('Group.Freeze', { Reason: 'holiday', For: '10m' });
        expect((await world.commit(cattle('late', 1))).Plan).toMatch(
          /^Managing 1 instances\nFrozen \(holiday\)/,
        );
        world.others.terminate(idsOf(world, 'web')[0] ?? '');
        await world.advance(540);
        expect([...world.members('web'), ...world.members('late')]).toEqual([]);
        await world.advance(130);
        await world.settle('web');
        await world.settle('late');
      },
    );

    scenario('it is frozen with the fleet though the freeze died between two groups', async (world) => {
      await world.commit(cattle('a1', 1));
      await world.commit(cattle('a2', 1));
      await world.settle('a1');
      await world.settle('a2');
      let commands = 0;
      world.before((call) => {
        if (call.stack !== 'holdfast-a' || call.function !== 'group-api') return;
        if (call.operation !== 'UpdateItem' || !JSON.stringify(call.input).includes('fleetFreeze')) return;
        commands += 1;
        if (commands === 2) world.crash({ function: 'group-api', call: 1, when: 'before' });
      });
      await expect(world.api('Group.Freeze', { Reason: 'holiday' })).rejects.toThrow(/group-api failed/);
      for (const { id } of [...world.members('a1'), ...world.members('a2')]) world.others.terminate(id);
      await world.advance(180);
      expect([...world.members('a1'), ...world.members('a2')]).toEqual([]);
      await world.api('Group.Thaw', {});
      await world.settle('a1');
      await world.settle('a2');
    });

    scenario(
      'it sends no order that was open when a freeze began, and finds the instances that it launched',
      async (world) => {
        world.faults.add({ kind: 'throttle', service: 'EC2', operation: 'RunInstances', forMs: 100_000 });
        await world.commit(cattle('web', 2));
        await world.advance(20);
        expect((await world.record('web')).orders).toHaveLength(1);
        await world.api('Group.Freeze', { ID: 'web', Reason: 'audit' });
        await world.advance(300);
        expect(launchedByUs(world)).toEqual([]);
        await world.api('Group.Thaw', { ID: 'web' });
        await world.settle('web');
        expect(launchedByUs(world)).toHaveLength(2);
      },
    );

    scenario(
      'it stops repair when too many fail at once, paces the replacement of terminated instances, and obeys an override',
      async (world) => {
        await world.commit(
          cattle('web', 10, { properties: { Repair: { Grace: '2m', LaunchFirst: false } } }),
        );
        await world.settle('web');
        const victims = idsOf(world, 'web').slice(0, 5);
        for (const id of victims) world.others.impair(id);
        await world.advance(420);
        const view = await world.view('web');
        expect(view.Breaker?.Reason).toMatch(
          /^5 instances failed within 10 minutes; the limit is 2 in a group of 10$/,
        );
        expect(idsOf(world, 'web')).toEqual(expect.arrayContaining(victims));
        // What EC2 says is terminated is replaced, one at a time.
        world.others.terminate(victims[0] ?? '');
        world.others.terminate(victims[1] ?? '');
        await world.advance(20);
        expect(world.members('web')).toHaveLength(9);
        await world.api('Group.OverrideBreaker', { ID: 'web', For: '30m' });
        await world.settle('web', 1500);
        const events = (await world.events('web')).map(({ event }) => event);
        expect(events).toEqual(expect.arrayContaining(['breaker.tripped', 'breaker.overridden']));
      },
    );
  });
