import { describe, expect } from 'vitest';
import { scenario } from '../../support/scenario/scenario.js';
import { cattle } from '../../support/scenario/scenario-specs.js';

const LOAD = { namespace: 'App', metric: 'Load', dimensions: {} };
const LIMITS = { Min: 1, Max: 4, Short: '1%' };

export const scalingByForecast = () =>
  describe('scaling by a forecast', () => {
    scenario(
      'it reaches the size that a load needs while the newest sum is incomplete, as a plain target does',
      async (world) => {
        const { cloudwatch } = world.cloud;
        const Track = [{ Metric: { Namespace: 'App', Name: 'Load', Stat: 'Sum' }, PerInstance: 100 }];
        await world.commit(cattle('web', 1, { properties: { Scaling: { ...LIMITS, Track } } }));
        await world.commit(cattle('plain', 1, { properties: { Scaling: { Min: 1, Max: 4, Track } } }));
        await world.advance(119.5 - ((world.now() / 1000) % 60));
        // One of two publishers is a minute late.
        cloudwatch.setMetric(LOAD, 200);
        for (let minute = 0; minute < 5; minute += 1) {
          await world.advance(60);
          cloudwatch.put({ ...LOAD, value: 200, at: world.now() - 60_000 });
        }
        expect([world.members('web').length, world.members('plain').length]).toEqual([4, 4]);
        for (const id of ['web', 'plain']) await world.settle(id);
      },
      { alone: true },
    );

    scenario(
      'it writes nothing while its size stays, except once an hour',
      async (world) => {
        const { cloudwatch } = world.cloud;
        for (let back = 1; back <= 1_500; back += 1)
          cloudwatch.put({ ...LOAD, value: 130 + (back % 5) * 10, at: world.now() - back * 60_000 });
        cloudwatch.setMetric(LOAD, 150);
        const Track = [{ Metric: { Namespace: 'App', Name: 'Load', Stat: 'Sum' }, PerInstance: 100 }];
        await world.commit(cattle('web', 2, { properties: { Scaling: { ...LIMITS, Track } } }));
        await world.settle('web');
        await world.advance(120);
        const before = await world.record('web');
        for (let step = 0; step < 11; step += 1) {
          cloudwatch.setMetric(LOAD, 130 + (step % 5) * 10);
          await world.advance(300);
        }
        expect(await world.record('web')).toEqual(before);
        await world.advance(360);
        expect((await world.record('web')).fence).toBe(before.fence + 1);
        expect((await world.view('web')).Scaling?.Short?.Minutes).toBeGreaterThan(55);
      },
      { alone: true },
    );

    scenario(
      'it may read the CPU history of a group that is already running',
      async (world) => {
        world.cloud.cloudwatch.setMetric(
          { namespace: 'AWS/EC2', metric: 'CPUUtilization', dimensions: { Group: 'web' } },
          150,
        );
        await world.commit(cattle('web', 2));
        await world.settle('web');
        await world.advance(420);
        const Spec = cattle('web', 2, {
          properties: { Scaling: { ...LIMITS, Max: 3, Track: [{ CPU: 60 }] } },
        });
        await world.commit(Spec);
        await world.until('it has three', () => world.members('web').length === 3, 300);
        await world.settle('web');
        const { Loads } = await world.api('Group.LoadHistory', { Spec, Hours: 1 }, { alias: 'read' });
        expect(Loads[0]?.Totals).toContain(150);
      },
      { alone: true },
    );
  });
