import { describe, expect } from 'vitest';
import { fillQueue } from '../../lib/local/sqs/fill-queue.js';
import { queueUrl } from '../../lib/local/sqs/local-sqs.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import { START, type World } from '../support/world.js';

const ALONE = { alone: true };

/** A schedule between two minutes of the world's first hour. */
const between = (from: number, until: number, limits: object) => ({
  Cron: `${from} 0 * * *`,
  Until: `${until} 0 * * *`,
  ...limits,
});

const web = (Scaling: object) =>
  cattle('web', 1, {
    properties: { Scaling: { Min: 1, Max: 6, ...Scaling }, Updating: { MaxUnavailable: '100%' } },
  });

const sizeAt = async (world: World, minute: number): Promise<number> => {
  await world.advance((START + minute * 60_000 - world.now()) / 1000);
  return world.members('web').length;
};

describe('a schedule that opens within ten minutes', () => {
  scenario(
    'it keeps the instances that it will need, says so, and launches none early',
    async (world) => {
      const Schedules = [between(0, 5, { Min: 4 }), between(14, 20, { Min: 3 }), between(31, 40, { Min: 3 })];
      await world.commit(web({ Schedules }));
      expect([await sizeAt(world, 4), await sizeAt(world, 8)]).toEqual([4, 3]);
      expect((await world.view('web')).Scaling?.Because).toBe(
        'no scale-in, because the minimum is 3 from 2026-01-01T00:14:00.000Z',
      );
      expect(await sizeAt(world, 13.9)).toBe(3);
      expect([await sizeAt(world, 23), await sizeAt(world, 30.9)], 'after a gap of 11 minutes').toEqual([
        1, 1,
      ]);
      expect(await sizeAt(world, 32)).toBe(3);
    },
    ALONE,
  );

  scenario(
    'it does not delay a lower Max',
    async (world) => {
      const Schedules = [between(0, 5, { Min: 4 }), between(5, 9, { Max: 2 }), between(12, 20, { Min: 4 })];
      await world.commit(web({ Schedules }));
      expect([await sizeAt(world, 4), await sizeAt(world, 8), await sizeAt(world, 11)]).toEqual([4, 2, 2]);
    },
    ALONE,
  );

  scenario(
    'it still applies after an unrelated commit, but not after a scale',
    async (world) => {
      const Scaling = { Schedules: [between(0, 5, { Min: 4 }), between(14, 20, { Min: 4 })] };
      await world.commit(web(Scaling));
      await sizeAt(world, 6);
      const { Properties } = web(Scaling);
      await world.commit({ ID: 'web', Properties: { ...Object(Properties), Repair: { Grace: '7m' } } });
      expect(await sizeAt(world, 8)).toBe(4);
      await world.api('Group.SetSize', { ID: 'web', Size: 2, Confirm: true });
      expect([await sizeAt(world, 11), await sizeAt(world, 15)]).toEqual([2, 4]);
    },
    ALONE,
  );

  scenario(
    'it delays a scale-in for a falling load without waking the group each minute',
    async (world) => {
      world.cloud.createQueue('jobs');
      fillQueue(world.cloud.sqs, 'jobs', 50);
      const Track = [{ Queue: queueUrl('jobs'), PerInstance: 10 }];
      await world.commit(web({ Track, ScaleIn: { After: '1m' }, Schedules: [between(14, 16, { Min: 3 })] }));
      expect(await sizeAt(world, 4)).toBe(5);
      fillQueue(world.cloud.sqs, 'jobs', 0);
      expect(await sizeAt(world, 9)).toBe(3);
      const { fence } = await world.record('web');
      expect([await sizeAt(world, 13.5), (await world.record('web')).fence]).toEqual([3, fence]);
      expect(await sizeAt(world, 20)).toBe(1);
    },
    ALONE,
  );
});
