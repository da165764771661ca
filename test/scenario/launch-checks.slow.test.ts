import { describe, expect } from 'vitest';
import { ENVIRONMENT_VARIABLES } from '../../lib/core/deployment.js';
import { reportPolicyUsage } from '../support/policy-usage.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { cattle, spreadCattle } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

reportPolicyUsage('launch-checks');

const HOUR = 3_600;
const ALONE = { alone: true };

const start = async (world: World, document = cattle('web', 1)) => {
  await world.commit(document);
  await world.settle('web');
  return idsOf(world, 'web');
};
const problems = async (world: World) => (await world.record('web')).status.problems ?? [];
const warned = (world: World) =>
  world.until('it warns', async () => (await problems(world)).length > 0, 1.2 * HOUR);
const warnings = async (world: World) =>
  (await world.events('web')).filter(({ event }) => event === 'group.cannot-replace');

describe('the hourly launch check', () => {
  for (const [id, key] of [
    ['ami-0abc', 'ImageId'],
    ['holdfast', 'KeyName'],
    ['subnet-1', 'SubnetId'],
  ] as const)
    scenario(
      `warns of a deleted ${key}, and clears when it returns`,
      async (world) => {
        await start(world, cattle('web', 1, { run: { KeyName: 'holdfast' } }));
        const fault = world.faults.add({ kind: 'deleted', id });
        await warned(world);
        const record = await world.record('web');
        expect(record.status).toMatchObject({
          converged: true,
          divergence: 0,
          problems: [
            {
              name: 'cannot replace',
              why: expect.stringContaining('or is not available'),
              cause: { resource: id, key: `Instance.Properties.RunInstancesInput.${key}` },
            },
          ],
        });
        await world.advance(900);
        expect(await world.record('web')).toEqual(record);
        expect(await warnings(world)).toHaveLength(1);
        world.faults.remove(fault);
        await world.advance(360);
        expect(await problems(world)).toEqual([]);
      },
      ALONE,
    );

  scenario(
    'finds with a dry run what no Describe call shows',
    async (world) => {
      await start(world, cattle('web', 1, { run: { SecurityGroupIds: ['sg-1'] } }));
      world.faults.add({ kind: 'deleted', id: 'sg-1' });
      await warned(world);
      expect(await problems(world)).toMatchObject([
        { name: 'cannot replace', cause: { key: 'Instance.Properties.RunInstancesInput.SecurityGroupIds' } },
      ]);
    },
    ALONE,
  );

  scenario(
    'reports one deleted subnet of three as a failing option',
    async (world) => {
      await start(world, spreadCattle('web', 1));
      world.faults.add({ kind: 'deleted', id: 'subnet-3' });
      await warned(world);
      expect(await problems(world)).toMatchObject([
        { name: 'launch option failing', cause: { resource: 'subnet-3' } },
      ]);
    },
    ALONE,
  );

  scenario(
    'does not report a single refusal',
    async (world) => {
      await start(world);
      const fault = world.faults.add({ kind: 'deleted', id: 'ami-0abc' });
      await world.until('it is refused', async () => !!(await world.record('web')).launchCheck, 1.1 * HOUR);
      world.faults.remove(fault);
      await world.advance(600);
      expect([await warnings(world), (await world.record('web')).launchCheck]).toEqual([[], undefined]);
    },
    ALONE,
  );

  scenario(
    'makes one dry run an hour, writes nothing to the group, and can be turned off',
    async (world) => {
      await start(world);
      await world.advance(600);
      const before = await world.record('web');
      const callsInAnHour = async () => {
        const from = world.now();
        await world.advance(HOUR);
        return world
          .ec2Calls(['reconcile'], from)
          .map(({ operation }) => operation)
          .sort();
      };
      expect(await callsInAnHour()).toEqual(['DescribeImages', 'DescribeSubnets', 'RunInstances']);
      expect(await world.record('web')).toEqual(before);
      world.plane.redeploy({ [ENVIRONMENT_VARIABLES.launchChecks]: '' });
      expect(await callsInAnHour()).toEqual([]);
    },
    ALONE,
  );

  scenario(
    'never blocks a repair',
    async (world) => {
      const [first = ''] = await start(world);
      const fault = world.faults.add({ kind: 'deleted', id: 'ami-0abc' });
      await warned(world);
      world.faults.remove(fault);
      world.others.terminate(first);
      await world.until('it is replaced', () => idsOf(world, 'web').some((id) => id !== first), 20);
      await world.settle('web');
    },
    ALONE,
  );
});

describe('a healthy instance that cannot be replaced', () => {
  const spot = cattle('web', 1, { run: { InstanceMarketOptions: { MarketType: 'spot' } } });
  const replaced = async (world: World, id: string, seconds: number) => {
    await world.until('it is terminated', () => !idsOf(world, 'web').includes(id), seconds);
    world.faults.clear();
    await world.settle('web');
  };

  scenario(
    'outlives its Lifetime until its image is back',
    async (world) => {
      const [first = ''] = await start(world, cattle('web', 1, { properties: { Lifetime: '1d' } }));
      world.plane.runSchedules(false);
      await world.advance(24 * HOUR);
      world.faults.add({ kind: 'deleted', id: 'ami-0abc' });
      world.plane.runSchedules(true);
      await world.advance(1.2 * HOUR);
      expect(idsOf(world, 'web')).toEqual([first]);
      expect((await world.record('web')).status.reasons.join()).toContain('EC2 would refuse its successor');
      world.faults.clear();
      await replaced(world, first, 420);
    },
    ALONE,
  );

  scenario(
    'is kept despite a rebalance recommendation',
    async (world) => {
      const [first = ''] = await start(world, spot);
      world.faults.add({ kind: 'deleted', id: 'ami-0abc' });
      world.others.recommendRebalance(first);
      await world.advance(600);
      expect(idsOf(world, 'web')).toEqual([first]);
      world.faults.clear();
      await replaced(world, first, 420);
    },
    ALONE,
  );

  scenario(
    'is kept for an hour while the check is inconclusive',
    async (world) => {
      const [first = ''] = await start(world, spot);
      world.faults.add({ kind: 'throttle', service: 'EC2', operation: 'DescribeImages' });
      world.others.recommendRebalance(first);
      await world.advance(HOUR - 60);
      expect([idsOf(world, 'web'), await warnings(world)]).toEqual([[first], []]);
      await replaced(world, first, 240);
    },
    ALONE,
  );
});
