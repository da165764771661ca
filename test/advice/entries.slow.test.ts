import { expect } from 'vitest';
import { scenario } from '../support/scenario/scenario.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import { holdfast } from './operator.js';
import { start } from './story.js';

scenario(
  'the drain of a failed member is a repair, and only a smaller size is a scale-in',
  async (world) => {
    const TargetGroupARNs = [world.cloud.elb.createTargetGroup({ name: 'web' })];
    const [id] = await start(world, cattle('web', 2, { instance: { TargetGroupARNs } }));
    const stateAtDrain = async (healthy: number) => {
      await world.until(
        'only the drain is left',
        async () => {
          const { status } = await world.record('web');
          return status.members?.leaving === 1 && status.healthy === healthy;
        },
        1_200,
      );
      await world.advance(30);
      return (await holdfast(world, 'status')).out;
    };
    world.others.impair(id);
    expect(await stateAtDrain(2)).toContain('web: repairing');
    await world.settle('web');
    await world.api('Group.SetSize', { ID: 'web', Size: 1 });
    expect(await stateAtDrain(1)).toContain('web: scaling in');
  },
  { alone: true },
);

scenario(
  'one bad image in two groups is one entry, whose command rolls both back',
  async (world) => {
    const images = { api: 'ami-0bad', other: 'ami-0def', web: 'ami-0bad' };
    const properties = { Updating: { HealthTimeout: '2m', MaxSurge: 1, MaxUnavailable: 0 } };
    for (const id of Object.keys(images)) await start(world, cattle(id, 1, { properties }));
    const fault = world.faults.add({ kind: 'checks-never-pass', status: 'impaired' });
    for (const [id, ImageId] of Object.entries(images))
      await world.commit(cattle(id, 1, { properties, run: { ImageId } }));
    await world.advance(6 * 60);
    world.faults.remove(fault);
    const { out } = await holdfast(world, 'status');
    expect(out.match(/^\S.*(?= \((?:blocked|warning))/gm)).toEqual([
      '2 groups: rollout failed',
      'other: rollout failed',
    ]);
    expect(out).toMatch(/ami-0bad in api, web.*holdfast group rollback api web/s);

    const revisions = () =>
      Promise.all(Object.keys(images).map(async (id) => (await world.record(id)).revision));
    for (const wrong of ['api wbe', 'api web 1', 'api 0'])
      expect((await holdfast(world, `group rollback ${wrong}`)).exitCode).not.toBe(0);
    expect(await revisions()).toEqual([2, 2, 2]);
    for (const word of ['x', 'v@2'])
      expect(await holdfast(world, `group rollback api ${word}`)).toMatchObject({
        exitCode: 2,
        err: expect.stringContaining('is not a revision or a group'),
      });
    await holdfast(world, 'group rollback api web');
    expect(await revisions()).toEqual([3, 2, 3]);
  },
  { alone: true },
);
