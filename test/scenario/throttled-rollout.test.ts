import { expect } from 'vitest';
import { scenario } from '../support/scenario/scenario.js';
import { cattle } from '../support/scenario/scenario-specs.js';

scenario(
  'a rollout pauses between its steps while EC2 throttles its launches, and ends afterwards',
  async (world) => {
    await world.commit(cattle('web', 3));
    await world.settle('web');
    const fault = world.faults.add({ kind: 'throttle', service: 'EC2', operation: 'RunInstances' });
    await world.commit(cattle('web', 3, { run: { InstanceType: 't3.large' } }));
    await world.advance(60);
    // The next plan wants another launch, which a throttled pass does not order.
    world.others.terminate(world.members('web')[0]?.id ?? '');
    const { fence } = await world.record('web');
    await world.advance(600);
    expect((await world.record('web')).fence - fence).toBeLessThan(70);
    world.faults.remove(fault);
    await world.settle('web', 3_600);
    expect((await world.record('web')).rollout?.status).toBe('succeeded');
  },
  { alone: true },
);
