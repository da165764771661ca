import { describe, expect } from 'vitest';
import { fillQueue } from '../../lib/local/sqs/fill-queue.js';
import { queueUrl } from '../../lib/local/sqs/local-sqs.js';
import { run } from '../cli/world.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import { START, type World } from '../support/world.js';

const ID = 'web';
const ALONE = { alone: true };
const OPENS = START + 2 * 3_600_000;
const MaintenanceWindows = [{ Cron: '0 2 * * *', Duration: '1h' }];
const ids = (world: World) => world.members(ID).map(({ id }) => id);

const described = async (world: World): Promise<string> => {
  const [view, history] = [await world.view(ID), await world.api('Group.History', { ID })];
  const answers = { 'Group.DescribeGroup': () => view, 'Group.History': () => history };
  return (await run(`group describe ${ID}`, { answers })).out;
};

describe('a group that waits', () => {
  scenario(
    'it launches nothing and runs no pass for a rebalance until its window opens',
    async (world) => {
      const properties = { Updating: { MaintenanceWindows, MaxSurge: 1 } };
      await world.commit(
        cattle(ID, 3, { run: { InstanceMarketOptions: { MarketType: 'spot' } }, properties }),
      );
      await world.settle(ID);
      const before = ids(world);
      const [advised = ''] = before;
      world.others.recommendRebalance(advised);
      await world.advance(180);
      const { fence } = await world.record(ID);
      await world.advance(3_600);
      expect([ids(world), (await world.record(ID)).fence]).toEqual([before, fence]);
      expect((await world.view(ID)).Waits).toMatchObject([
        { Cause: 'advice', Reason: 'window', Instances: [advised], Until: new Date(OPENS).toISOString() },
      ]);
      const text = (await described(world)).replace(/\s+/g, ' ');
      expect(text).toMatch(
        /Waiting to:\s+replace i-\w+ \(rebalance recommendation\): its maintenance window is closed,\s+until/,
      );
      expect(text).not.toContain('Set aside:');
      await world.until('it is replaced', () => !ids(world).includes(advised), 3_600);
      expect(world.now() - OPENS).toBeLessThan(5_000);
      await world.settle(ID);
      expect((await world.view(ID)).Waits).toEqual([]);
    },
    ALONE,
  );

  scenario(
    'it lists only members that users have set aside under that heading',
    async (world) => {
      await world.commit(cattle(ID, 1));
      await world.settle(ID);
      await world.api('Group.SetAside', {
        ID,
        Instance: ids(world)[0] ?? '',
        As: 'protected',
        Reason: 'a job',
      });
      await world.advance(70);
      expect(await described(world)).toMatch(/Set aside:\s+1 protected/);
    },
    ALONE,
  );

  scenario(
    'it scales in after its breaker has closed',
    async (world) => {
      world.cloud.createQueue('jobs');
      fillQueue(world.cloud.sqs, 'jobs', 60);
      const Scaling = {
        Min: 1,
        Max: 6,
        Track: [{ Queue: queueUrl('jobs'), PerInstance: 10 }],
        ScaleIn: { After: '2m' },
      };
      await world.commit(cattle(ID, 6, { properties: { Scaling } }));
      await world.settle(ID);
      for (const id of ids(world).slice(0, 3)) world.others.terminate(id);
      await world.advance(120);
      fillQueue(world.cloud.sqs, 'jobs', 0);
      await world.advance(400);
      expect((await world.view(ID)).Scaling?.Because).toContain('the breaker is open');
      await world.until('one is left', () => ids(world).length === 1, 1_200);
    },
    ALONE,
  );

  scenario(
    'it replaces a launch that ended before any read showed it within a minute',
    async (world) => {
      await world.commit(cattle(ID, 2));
      await world.settle(ID);
      world.faults.add({ kind: 'launch-dies', code: 'Server.InternalError', afterMs: 1_000, times: 1 });
      world.faults.add({ kind: 'read-lag', ms: 10_000 });
      await world.api('Group.SetSize', { ID, Size: 3 });
      await world.advance(5);
      expect(ids(world)).toHaveLength(2);
      await world.until('it is replaced', () => ids(world).length === 3, 55);
      await world.settle(ID);
    },
    ALONE,
  );

  scenario(
    'it shows a wait only once if its reason has the time already',
    async (world) => {
      await world.commit(cattle(ID, 1));
      await world.settle(ID);
      const fault = world.faults.add({ kind: 'deleted', id: 'ami-0abc' });
      for (const id of ids(world)) world.others.terminate(id);
      await world.advance(300);
      expect((await world.view(ID)).Waits).toMatchObject([{ Reason: 'back-off', InReasons: true }]);
      expect((await described(world)).replace(/\s+/g, ' ').match(/launch 1 instance: /g)).toHaveLength(1);
      world.faults.remove(fault);
      await world.settle(ID);
    },
    ALONE,
  );

  scenario(
    'it drops a capacity shortage that has expired during a freeze',
    async (world) => {
      const problems = async () => ((await world.record(ID)).status.problems ?? []).map(({ name }) => name);
      await world.commit(cattle(ID, 2));
      await world.settle(ID);
      world.faults.add({ kind: 'no-capacity', forMs: 60_000 });
      await world.api('Group.SetSize', { ID, Size: 3 });
      await world.advance(20);
      await world.api('Group.Freeze', { ID, Reason: 'audit' });
      await world.advance(10);
      expect(await problems()).toContain('no capacity');
      await world.advance(300);
      expect(await problems()).not.toContain('no capacity');
      await world.api('Group.Thaw', { ID });
      await world.settle(ID);
    },
    ALONE,
  );
});
