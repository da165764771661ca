import { expect } from 'vitest';
import { holdfast } from '../advice/operator.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle } from '../support/scenario/scenario-specs.js';

const LOAD = { namespace: 'App', metric: 'Load', dimensions: {} };
const Track = [{ Metric: { Namespace: 'App', Name: 'Load', Stat: 'Sum' }, PerInstance: 100 }];

for (const load of [2 ** 64, 1e100])
  scenario(
    `a load of ${load} is reported as above the maximum, and fails no pass`,
    async (world) => {
      world.cloud.cloudwatch.setMetric(LOAD, 150);
      for (const [id, more] of Object.entries({ tracked: {}, forecast: { Short: '1%' } }))
        await world.commit(cattle(id, 2, { properties: { Scaling: { Min: 1, Max: 3, Track, ...more } } }));
      await world.advance(180);
      world.cloud.cloudwatch.setMetric(LOAD, load);
      await world.advance(3_600);
      expect(JSON.stringify(world.logs).match(/cannot store the number [^"]+/)?.[0]).toBeUndefined();
      const { items } = JSON.parse((await holdfast(world, 'status --json')).out);
      expect(items).toMatchObject([{ name: 'at maximum' }, { name: 'at maximum' }]);
    },
    { alone: true },
  );
