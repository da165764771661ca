import { expect } from 'vitest';
import { releasedCode } from '../support/released.js';
import { scenario } from '../support/scenario/scenario.js';
import { spreadCattle } from '../support/scenario/scenario-specs.js';

const DOCUMENT = spreadCattle('web', 2, {
  instance: { InstanceRequirements: { VCpuCount: { Min: 2, Max: 2 }, MemoryMiB: { Min: 2048 } } },
});
Object(DOCUMENT).Properties.Instance.Properties.RunInstancesInput = { ImageId: 'ami-0abc' };

scenario.slow(
  'a document that 0.13.0 stored with a pin that is no longer written commits as unchanged',
  async (world) => {
    world.plane.deploy(await releasedCode('0.13.0'));
    await world.commit(DOCUMENT);
    await world.settle('web');
    const [{ id, revision, specHash }, members] = [await world.record('web'), world.members('web')];
    expect((await world.plane.store.spec(id, specHash))?.pins).toHaveProperty('currentFirst');

    world.plane.deploy();
    await world.commit(DOCUMENT);
    await world.advance(120);
    expect(await world.record('web')).toMatchObject({ revision, specHash });
    expect(world.members('web')).toEqual(members);
  },
  { alone: true },
);
