import { describe, expect } from 'vitest';
import { scenario } from '../../support/scenario/scenario.js';
import { spreadCattle } from '../../support/scenario/scenario-specs.js';
import type { World } from '../../support/world.js';

const MINUTE_MS = 60_000;
const mixed = (size: number, spot = {}) =>
  spreadCattle('web', size, { properties: { Spot: { OnDemandBase: 1, ...spot } } });

const marketsOf = (world: World): readonly string[] =>
  world
    .members('web')
    .map(({ spotRequest }) => (spotRequest === undefined ? 'on-demand' : 'spot'))
    .sort();

const servingIn = (world: World): number =>
  world.members('web').filter(({ state, checks }) => state === 'running' && checks.instance === 'ok').length;

const interrupt = (world: World, count: number) => {
  const spot = world.members('web').filter(({ spotRequest }) => spotRequest !== undefined);
  for (const { id } of spot.slice(0, count)) world.others.interruptSpot(id);
};

export const spot = () =>
  describe('a group that is partly Spot', () => {
    scenario(
      'it reports its Spot instances and their cost, and keeps its capacity through interruptions',
      async (world) => {
        const { Plan } = await world.commit(mixed(4));
        expect(Plan).toMatch(/3 of 4 are Spot, which costs \$0\.\d{4} to \$0\.\d{4} an hour each now/);
        await world.settle('web');
        expect(marketsOf(world)).toEqual(['on-demand', 'spot', 'spot', 'spot']);
        expect(await world.view('web')).toMatchObject({ Spot: { Instances: 3, Wanted: 3 } });

        interrupt(world, 2);
        for (let second = 0; second < 180; second += 1) {
          await world.advance(1);
          expect(servingIn(world)).toBeGreaterThanOrEqual(4);
        }
        await world.settle('web');
        expect(marketsOf(world)).toEqual(['on-demand', 'spot', 'spot', 'spot']);
        const ordered = (await world.events('web')).filter(({ event }) => event === 'launch.ordered');
        expect(ordered.at(-1)?.reason).toContain('Spot at $');
      },
    );

    scenario.slow(
      'it runs on-demand while the Spot quota is used up, and returns to Spot afterwards',
      async (world) => {
        await world.commit(mixed(3));
        await world.settle('web');
        const quota = world.faults.add({ kind: 'vcpu-quota', vcpus: 0, market: 'spot' });
        interrupt(world, 2);
        await world.until(
          'nobody is left that EC2 takes',
          () => marketsOf(world).join() === 'on-demand,on-demand,on-demand',
          300,
        );
        await world.settle('web');
        expect((await world.record('web')).backoff.failures).toBe(0);
        const { Groups } = await world.api('Group.List', {});
        expect(Groups[0]?.SpotMissing).toContain('MaxSpotInstanceCountExceeded');

        world.faults.remove(quota);
        await world.advance(60 * 60);
        expect(marketsOf(world)).toEqual(['on-demand', 'on-demand', 'on-demand']);
        const from = world.now();
        await world.until('all are back', () => marketsOf(world).join() === 'on-demand,spot,spot', 1800);
        expect(world.now() - from).toBeLessThan(25 * MINUTE_MS);
        await world.settle('web');
        expect((await world.api('Group.List', {})).Groups[0]?.SpotMissing).toBeUndefined();
      },
    );

    scenario.slow('it becomes partly Spot without a rollout', async (world) => {
      await world.commit(spreadCattle('web', 3));
      await world.settle('web');
      const { Properties } = mixed(3);
      await world.upload('groups/web.json', JSON.stringify({ groups: { web: { Properties } } }));
      await world.until(
        'its result is there',
        async () => (await world.result('groups/web.json')) !== undefined,
        60,
      );
      const result = JSON.stringify(await world.result('groups/web.json'));
      expect(result).toContain('2 on-demand make way for Spot one at a time');
      expect(result).not.toContain('rolling update');
      await world.until('two are Spot', () => marketsOf(world).join() === 'on-demand,spot,spot', 900);
      await world.settle('web');
      expect((await world.view('web')).Rollout).toBeUndefined();
    });
  });
