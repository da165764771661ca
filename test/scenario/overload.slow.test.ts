import { expect } from 'vitest';
import { scenario } from '../support/scenario/scenario.js';
import { cattle } from '../support/scenario/scenario-specs.js';

const LOAD = { namespace: 'App', metric: 'Load', dimensions: {} };
const Track = [{ Metric: { Namespace: 'App', Name: 'Load', Stat: 'Sum' }, PerInstance: 100 }];

scenario(
  'the sweep wakes an overloaded group for a first high point that arrives after the breaker has opened',
  async (world) => {
    const { cloudwatch, elb } = world.cloud;
    const arn = elb.createTargetGroup({ name: 'web' });
    cloudwatch.setMetric(LOAD, 380);
    await world.commit(
      cattle('web', 4, {
        instance: { TargetGroupARNs: [arn] },
        properties: { Scaling: { Min: 4, Max: 20, Track } },
      }),
    );
    await world.settle('web');
    await world.advance(360);
    const first = world.members('web');
    for (const { id } of first) elb.setTarget(arn, id, 'HTTP 503');
    await world.advance(185 - ((world.clock.now() / 1000) % 60));
    cloudwatch.setMetric(LOAD, 1150);
    await world.advance(65);
    expect(world.members('web')).toHaveLength(12);
    for (const { id } of first) elb.setTarget(arn, id, undefined);
    await world.settle('web');
  },
  { alone: true },
);
