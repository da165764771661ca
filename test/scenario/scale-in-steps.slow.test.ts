import { expect } from 'vitest';
import { start } from '../advice/story.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle } from '../support/scenario/scenario-specs.js';

scenario(
  'a group with MaxUnavailable 0 scales in by ScaleIn.Most, and waits for the drains of each step',
  async (world) => {
    const arn = world.cloud.elb.createTargetGroup({ name: 'web', deregistrationDelaySeconds: 300 });
    const web = (size: number) =>
      cattle('web', size, {
        instance: { TargetGroupARNs: [arn] },
        properties: {
          Updating: { MaxUnavailable: 0, MaxSurge: 1 },
          Scaling: { Min: size, Max: size, Track: [{ CPU: 50 }], ScaleIn: { Most: '50%' } },
        },
      });
    await start(world, web(12));
    await world.commit(web(3), { Confirm: true });
    const serving = () => world.cloud.elb.targets(arn).filter(({ state }) => state === 'healthy').length;
    await world.advance(280);
    expect([serving(), world.members('web').length]).toEqual([6, 12]);
    await world.advance(200);
    expect([serving(), world.members('web').length]).toEqual([3, 6]);
  },
  { alone: true },
);
