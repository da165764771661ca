import { expect } from 'vitest';
import { holdfast } from '../advice/operator.js';
import { scenario } from '../support/scenario/scenario.js';
import { ALIAS, publishImage } from '../support/scenario/scenario-images.js';
import { deploy, NEW, OLD } from '../support/scenario/scenario-rollbacks.js';
import { ID } from '../support/scenario/scenario-rollouts.js';
import { cattle } from '../support/scenario/scenario-specs.js';

const ALONE = { alone: true };

scenario(
  '`rolled back` names the size that the rollback kept, and the command that restores it',
  async (world) => {
    const { cloudwatch } = world.cloud;
    const Metric = { Namespace: 'App', Name: 'Jobs', Stat: 'Sum' };
    await deploy(world, cattle(ID, 2));
    cloudwatch.setMetric({ namespace: 'App', metric: 'Jobs', dimensions: {} }, 800);
    cloudwatch.setAlarm('errors', 'OK');
    const properties = {
      Scaling: { Min: 2, Max: 4, Track: [{ Metric, PerInstance: 100 }] },
      Updating: { Alarms: ['errors'], Bake: '15m', OnFailure: 'rollback' },
    };
    await world.commit(cattle(ID, 2, { run: { ImageId: NEW }, properties }), { Confirm: true });
    await world.advance(300);
    cloudwatch.setAlarm('errors', 'ALARM');
    await world.advance(480);
    const status = (await holdfast(world, 'status')).out.replace(/\s+/g, ' ');
    expect(status).toMatch(
      /rolled back.*kept the size at 4, and the restored revision had 2.*group scale web 2/,
    );
    await holdfast(world, `group scale ${ID} 2 --yes`);
    await world.settle(ID, 600);
    expect((await holdfast(world, 'status')).out).not.toContain('kept the size');
  },
  ALONE,
);

scenario(
  'the conflict after stop-update does not advise resuming the stopped release',
  async (world) => {
    const commit = (ImageId: string, Init: string) => {
      const properties = { Updating: { Canary: { Size: 1, Bake: '5m' } } };
      const Specs = [cattle(ID, 3, { run: { ImageId }, flavor: { Init: [Init] }, properties })];
      return world.api('Group.CommitGroups', { Specs, OnlyChanged: true, Strict: true });
    };
    await commit(OLD, 'run');
    await world.settle(ID);
    await commit(NEW, 'run');
    await world.advance(120);
    await world.api('Group.StopUpdate', { ID });
    const refusal = await commit(NEW, 'run --fixed').then(JSON.stringify, String);
    expect(refusal).toMatch(/Undoes the stop-update.*take that change back, or add /);
    expect(refusal).not.toContain('resume');
  },
  ALONE,
);

scenario(
  'the plan of a rollback after a restart says that the config stays, and how to undo it',
  async (world) => {
    const version = (n: number) => cattle(ID, 1, { run: { ImageId: ALIAS }, flavor: { Init: [`run ${n}`] } });
    const plan = async (more = {}) =>
      (await world.api('Group.Rollback', { ID, Pretend: true, ...more })).Plan;
    publishImage(world);
    await deploy(world, version(1), version(2));
    expect(await plan()).not.toContain('stays as it is');
    publishImage(world);
    await world.api('Group.Restart', { ID, Confirm: true });
    const advice = /config of the instances stays as it is.*holdfast group rollback web 1/;
    expect(await plan()).toMatch(advice);
    await world.settle(ID, 900);
    expect(await plan()).toMatch(advice);
    expect(await plan({ Revision: 1 })).not.toContain('stays as it is');
  },
  ALONE,
);
