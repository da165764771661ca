import { expect } from 'vitest';
import { toEachNew } from '../advice/churn-stories.js';
import { start } from '../advice/story.js';
import { scenario } from '../support/scenario/scenario.js';
import { metricValues } from '../support/scenario/scenario-rollouts.js';
import { cattle, spreadCattle } from '../support/scenario/scenario-specs.js';

scenario(
  'a churning group raises the alarm GroupsDivergent while it is converged, until a rollout succeeds',
  async (world) => {
    const end = toEachNew(world, (id) => world.others.terminate(id));
    await start(world, cattle('web', 1));
    await world.advance(10 * 60);
    end();
    await world.advance(20 * 60);
    expect(await world.view('web')).toMatchObject({ Converged: true, Divergence: 0 });
    expect(metricValues(world, 'GroupsDivergent').at(-1)).toBe(1);
    expect(metricValues(world, 'OldestDivergenceSeconds').at(-1)).toBeGreaterThan(15 * 60);
    await start(world, cattle('web', 1, { run: { ImageId: 'ami-0def' } }));
    await world.advance(120);
    expect(metricValues(world, 'GroupsDivergent').at(-1)).toBe(0);
  },
  { alone: true },
);

scenario(
  'the alarm GroupsDivergent stays raised when a divergent group begins to churn',
  async (world) => {
    const Allocation = { LogicalIDs: ['10.0.1.40', '10.0.2.40'] };
    world.faults.add({ kind: 'no-capacity', subnet: 'subnet-1' });
    await world.commit(spreadCattle('db', 0, { properties: { Allocation } }));
    await world.advance(25 * 60);
    const ages = () => metricValues(world, 'OldestDivergenceSeconds');
    expect(ages().at(-1)).toBeGreaterThan(15 * 60);
    for (let failures = 0; failures < 4; failures += 1) {
      for (const { id } of world.members('db')) world.others.terminate(id);
      await world.advance(3 * 60);
    }
    expect((await world.events('db')).map(({ event }) => event)).toContain('group.churning');
    expect(ages()).toEqual(ages().toSorted((a, b) => a - b));
  },
  { alone: true },
);

scenario(
  "a user's commands are no churn, however often they terminate young instances",
  async (world) => {
    const ID = 'web';
    const [Instance] = await start(world, cattle(ID, 2));
    const newest = () => world.members(ID).at(-1)?.id ?? '';
    const standby = { ID, Instance, As: 'standby' } as const;
    const commands = [
      () => world.api('Group.SetSize', { ID, Size: 4 }),
      () => world.api('Group.DestroyInstances', { ID, Instances: [newest()] }),
      () => world.api('Group.SetSize', { ID, Size: 2, Confirm: true }),
      () => world.api('Group.SetAside', { ...standby, Reason: 'debugging' }),
      () => world.api('Group.TakeBack', standby),
    ];
    for (const command of [...commands, ...commands, ...commands]) {
      await command();
      await world.advance(100);
    }
    expect(world.books.all().filter(({ endedBy }) => endedBy === 'api')).toHaveLength(9);
    expect((await world.events(ID)).map(({ event }) => event)).not.toContain('group.churning');
  },
  { alone: true },
);
