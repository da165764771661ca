/** Spares and probes beside other groups, zones and hooks. */

import { describe, expect } from 'vitest';
import type { Json } from '../../lib/core/base/json.js';
import { refusal } from '../../lib/local/ec2/errors.js';
import { start } from '../advice/story.js';
import { AWS_TIMINGS } from '../support/aws-timings.js';
import { scenario } from '../support/scenario/scenario.js';
import { pets, spreadCattle } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const OPTIONS = {
  alone: true,
  cloud: { pages: 'real', timing: { checksMs: AWS_TIMINGS.checksMs } },
} as const;

/** Three members of two vCPUs each, behind a load balancer. */
const site = async (world: World, properties: Record<string, Json> = {}) => {
  const { elb } = world.cloud;
  const arn = elb.createTargetGroup({ name: 'web', deregistrationDelaySeconds: AWS_TIMINGS.drainSeconds });
  const members = await start(
    world,
    spreadCattle('web', 3, { instance: { TargetGroupARNs: [arn] }, properties }),
  );
  let fails = (_: string) => false;
  world.before(({ operation }) => {
    if (operation !== 'DescribeTargetHealth') return;
    for (const { id } of elb.targets(arn)) elb.setTarget(arn, id, fails(id) ? 'HTTP 500' : undefined);
  });
  const fail = (which: typeof fails) => {
    fails = which;
  };
  return {
    members,
    fail,
    serving: () => elb.targets(arn).filter(({ id, state }) => state === 'healthy' && !fails(id)).length,
    /** These members fail until each has a stand-in, and recover. */
    blip: async (...ids: readonly string[]) => {
      fail((id) => ids.includes(id));
      await world.until('the stand-ins', () => world.members('web').length === 3 + ids.length);
      fail(() => false);
      await world.advance(4 * 60);
    },
  };
};

const running = (world: World, id: string) => world.members(id).filter(({ state }) => state === 'running');

scenario(
  'the spares of a group that scales leave together',
  async (world) => {
    const { members, blip } = await site(world, { Scaling: { Min: 3, Max: 3 } });
    await blip(...members);
    expect((await world.view('web')).Converged).toBe(true);
    await world.advance(18 * 60);
    expect(running(world, 'web').map(({ id }) => id)).toEqual(members);
  },
  OPTIONS,
);

describe('a spare in the wrong zone takes over without an alarm', () => {
  for (const lack of ['capacity', 'quota', 'working instance'] as const)
    scenario(
      `if the right zone has no ${lack}`,
      async (world) => {
        const { members, blip, fail, serving } = await site(world);
        await blip(members[0]);
        const subnetOf = (id: string) => world.cloud.ec2.instance(id)?.subnet;
        const subnet = subnetOf(members[1]);
        if (lack === 'capacity') world.faults.add({ kind: 'no-capacity', subnet });
        if (lack === 'quota') world.faults.add({ kind: 'vcpu-quota', vcpus: 6 });
        fail((id) => subnetOf(id) === subnet);
        world.others.terminate(members[1]);
        const boots = lack === 'working instance';
        for (let minute = 0; minute < (boots ? 20 : 5); minute += 1) {
          await world.advance(60);
          expect(serving()).toBe(3);
          expect(world.cloud.cloudwatch.alarms().filter(({ state }) => state === 'ALARM')).toEqual([]);
        }
        expect(await world.view('web')).toMatchObject({
          Converged: true,
          State: { Problems: [] },
          Waits: [],
        });
        expect(world.books.all()).toHaveLength(boots ? 5 : 4);
      },
      OPTIONS,
    );
});

scenario(
  'a spare serves while the launch of a refill has no answer, and that launch happens once',
  async (world) => {
    const { members, blip, serving } = await site(world);
    await blip(members[0]);
    let isDown = true;
    world.before(({ operation }) => {
      if (isDown && operation === 'RunInstances') throw refusal('InternalError', 'internal', 500);
    });
    world.others.terminate(members[1]);
    await world.advance(20 * 60);
    expect([serving(), (await world.record('web')).orders]).toMatchObject([3, [{ kind: 'launch' }]]);
    expect(world.cloud.cloudwatch.alarms().filter(({ state }) => state === 'ALARM')).toEqual([]);
    expect((await world.view('web')).Converged).toBe(true);
    isDown = false;
    await world.advance(12 * 60);
    expect([(await world.view('web')).Converged, world.books.all().length]).toEqual([true, 5]);
  },
  OPTIONS,
);

describe('a full quota', () => {
  scenario(
    'takes the spares of an idle group, for the start of a warm member too',
    async (world) => {
      const api = (size: number) =>
        spreadCattle('api', size, { properties: { Warm: { Size: 1, Ready: '1m' } } });
      await world.commit(api(1));
      const { members, blip } = await site(world);
      await blip(members[0]);
      world.faults.add({ kind: 'vcpu-quota', vcpus: 10 });
      world.before(({ operation }) => {
        if (operation === 'StartInstances' && running(world, 'web').length > 3)
          throw refusal('VcpuLimitExceeded', 'the limit is reached', 400);
      });
      await world.commit(api(2));
      await world.advance(70);
      expect((await world.view('web')).Instances.map(({ Bucket }) => Bucket)).toContain('leaving');
      await world.until('the growth', () => running(world, 'api').length === 2, 9 * 60);
    },
    OPTIONS,
  );

  scenario(
    'takes no spare for a stand-in or a warm pool',
    async (world) => {
      await world.commit(spreadCattle('api', 2));
      const { members, blip, serving } = await site(world);
      await blip(members[0]);
      world.faults.add({ kind: 'vcpu-quota', vcpus: 12 });
      await world.commit(spreadCattle('pool', 0, { properties: { Warm: { Size: 1, Ready: '1m' } } }));
      world.others.impair(running(world, 'api')[0]?.id ?? '');
      await world.advance(4 * 60);
      for (const id of ['api', 'pool'])
        expect((await world.record(id)).noRoom).toMatchObject([{ quota: true }]);
      expect(serving()).toBe(4);
    },
    OPTIONS,
  );

  scenario(
    'takes a probe that waits for the database whose vCPUs it has',
    async (world) => {
      await world.commit(pets('db', ['a'], { properties: { Backup: { Snapshots: false } } }));
      const { fail, serving } = await site(world);
      world.faults.add({ kind: 'vcpu-quota', vcpus: 8 });
      fail(() => running(world, 'db').length === 0);
      world.others.shutDown(running(world, 'db')[0]?.id ?? '');
      await world.advance(3 * 60);
      expect([running(world, 'web').length, serving()]).toEqual([4, 0]);
      await world.until('the site', () => serving() === 3, 15 * 60);
    },
    OPTIONS,
  );

  scenario(
    'takes that probe only after its hook',
    async (world) => {
      await world.commit(pets('db', ['a']));
      const { fail, serving } = await site(world, { Hooks: { BeforeEnd: { Timeout: '5m' } } });
      world.faults.add({ kind: 'vcpu-quota', vcpus: 8 });
      fail(() => running(world, 'db').length === 0);
      world.others.shutDown(running(world, 'db')[0]?.id ?? '');
      await world.advance(13 * 60);
      expect((await world.record('web')).orders).toMatchObject([{ hook: { timeoutSeconds: 300 } }]);
      await world.until('the site', () => serving() === 3, 15 * 60);
    },
    OPTIONS,
  );

  scenario(
    'holds a probe for only 15 minutes if the other group can never fit',
    async (world) => {
      const { members, fail, serving } = await site(world);
      world.faults.add({ kind: 'vcpu-quota', vcpus: 9 });
      await world.commit(spreadCattle('big', 1, { run: { InstanceType: 'm5.xlarge' } }));
      fail((id) => members.includes(id));
      await world.advance(14 * 60);
      expect(world.members('web')).toHaveLength(3);
      await world.until('the probe', () => serving() === 1, 5 * 60);
    },
    OPTIONS,
  );
});

scenario(
  'a probe that was never healthy is not retained',
  async (world) => {
    const Hooks = { BeforeEnd: { Timeout: '1m', OnFailure: 'retain' } };
    const { fail } = await site(world, { Hooks, Repair: { Grace: '5m' } });
    fail(() => true);
    await world.until('the end of the probe', () => world.books.all()[3]?.endedAt !== undefined, 15 * 60);
  },
  OPTIONS,
);
