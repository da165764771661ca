import { expect } from 'vitest';
import { scenario } from '../../../support/scenario/scenario.js';
import { cattle, pets } from '../../../support/scenario/scenario-specs.js';

scenario(
  'a plan warns whenever the minimum available is 0, and names a remedy only for cattle',
  async (world) => {
    const run = { ImageId: 'ami-0def' };
    const planOf = async (Spec: ReturnType<typeof cattle>) =>
      (await world.api('Group.CommitGroup', { Spec, Pretend: true })).Plan;
    const web = (Updating = {}) => planOf(cattle('web', 1, { run, properties: { Updating } }));
    await world.commit(cattle('web', 1));
    await world.commit(pets('db', ['one']));
    await world.settle('db');
    const warning = 'no instance may be running; to avoid that, set MaxSurge: 1 with MaxUnavailable: 0';
    expect(await web()).toContain(`surge 0: for a time ${warning}`);
    expect(await web({ MaxSurge: 1 })).toContain(`surge 1: for a time ${warning}`);
    expect(await web({ MaxSurge: 1, MaxUnavailable: 0 })).not.toContain('may be running');
    expect(await planOf(pets('db', ['one'], { run }))).toMatch(/no instance may be running$/m);
  },
  { alone: true },
);
