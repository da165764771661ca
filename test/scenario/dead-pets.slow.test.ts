import { describe, expect } from 'vitest';
import type { Json } from '../../lib/core/base/json.js';
import { refusal } from '../../lib/local/ec2/errors.js';
import { models } from '../../lib/local/models/index.js';
import { AWS_TIMINGS, DEAD_MACHINE } from '../support/aws-timings.js';
import { COMMANDS } from '../support/cluster-commands.js';
import { POSTGRES_KEYS } from '../support/postgres-group.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle, PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

type Keys = Readonly<Record<string, Json>>;

interface Shape {
  readonly plugin?: string;
  readonly flavor?: Keys;
  readonly run?: Keys;
  readonly timeout?: string;
  readonly isBalanced?: boolean;
  readonly isCattle?: boolean;
  /** The time that a living machine needs to save its data. */
  readonly shutdownSeconds?: number;
}

const ID = 'db';
const CHECK = { HealthCheck: { HTTP: { Port: 80 } } };
const STOP = { flavor: { ...CHECK, StopCommand: { Command: 'stop' } } };
const ETCD = { plugin: 'etcd', flavor: { DataDir: '/data/etcd' } };
const SHARDS = { plugin: 'cluster', flavor: { ...COMMANDS, Stop: 'stop', Quorum: 'shards' } };
const STUCK = { kind: 'stuck-shutdown', ms: 2_220_000 } as const;

const startGroup = async (world: World, { plugin, flavor = CHECK, timeout = '2m', ...shape }: Shape) => {
  const { elb, ec2 } = world.cloud;
  const nodes = models(world.cloud, { faults: world.faults, timing: { installMs: AWS_TIMINGS.installMs } });
  world.cloud.ssm.useNodes(nodes);
  const arn = elb.createTargetGroup({ name: ID, deregistrationDelaySeconds: 10 });
  const failingTargets = new Set<string>();
  const ids = () => world.members(ID).map(({ id }) => id);
  const serving = () => {
    const passes = (id: string) => nodes.serves(id) && !failingTargets.has(id);
    if (!shape.isBalanced) return ids().filter(passes).length;
    for (const { id } of elb.targets(arn)) elb.setTarget(arn, id, passes(id) ? undefined : 'HTTP 503');
    return elb.targets(arn).filter(({ state }) => state === 'healthy').length;
  };
  world.before(({ operation }) => void (operation === 'DescribeTargetHealth' && serving()));
  const size = plugin === undefined ? 1 : 3;
  const commit = (run: Keys = {}, addresses: readonly string[] = PET_ADDRESSES.slice(0, size)) => {
    const more = {
      plugin: plugin ?? 'vanilla',
      flavor,
      run: { ...shape.run, ...run },
      instance: {
        ...(!shape.isCattle && { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 20 } } } }),
        ...(shape.isBalanced && { TargetGroupARNs: [arn] }),
      },
      properties: {
        Repair: { UnhealthyTimeout: timeout },
        ...(!addresses.includes(PET_ADDRESSES[0]) && { Abandon: [`pet ${PET_ADDRESSES[0]}`] }),
      },
    };
    return world.commit(shape.isCattle ? cattle(ID, 1, more) : pets(ID, addresses, more), { Confirm: true });
  };
  await commit();
  await world.settle(ID, 1_800);
  await world.advance(660);
  await world.advance(65 - (world.now() % 60_000) / 1000);
  const id = nodes.replication.sets().at(-1)?.leader ?? ids()[0] ?? '';
  const failedAt = world.now();
  const reaches = (state: string) => world.until(state, () => ec2.instance(id)?.state === state, 3_600);
  return {
    world,
    nodes,
    id,
    failingTargets,
    commit,
    reaches,
    /** The seconds from the failure until all members serve. */
    outage: async () => {
      await reaches('terminated');
      await world.until('full service', () => serving() === size, 900);
      return (world.now() - failedAt) / 1000;
    },
    /** The forced calls, including those that EC2 has refused. */
    forcedCalls: () =>
      world.seen.flatMap(({ operation, input }) => {
        const { Force, SkipOsShutdown } = Object(input);
        return operation === 'TerminateInstances' && Force ? (SkipOsShutdown ? 'power-off' : 'force') : [];
      }),
    forcedEvents: async () => (await world.events(ID)).filter(({ event }) => event === 'instance.forced'),
  };
};
type Group = Awaited<ReturnType<typeof startGroup>>;

const story = (title: string, shape: Shape, play: (group: Group) => Promise<void>) =>
  scenario(title, async (world) => play(await startGroup(world, shape)), {
    alone: true,
    cloud: {
      pages: 'real',
      timing: {
        ...DEAD_MACHINE,
        checksMs: AWS_TIMINGS.checksMs,
        shuttingDownMs: (shape.shutdownSeconds ?? 30) * 1000,
      },
    },
  });

describe('a dead pet loses its power after a minute of shutdown', () => {
  const CASES: readonly (readonly [string, Shape, 'instance' | 'system', number])[] = [
    ['a failed host', {}, 'system', 580],
    ['a hung kernel', {}, 'instance', 580],
    ['a failed host without a HealthCheck', { flavor: {} }, 'system', 700],
    ['a failed host with a StopCommand', { ...STOP, timeout: '5m' }, 'system', 760],
    ['the host of an etcd member', ETCD, 'system', 410],
    ['the host of a member whose shards have replicas', SHARDS, 'system', 410],
    [
      "the host of PostgreSQL's primary",
      { plugin: 'postgres', flavor: POSTGRES_KEYS, timeout: '5m' },
      'system',
      590,
    ],
  ];
  for (const [title, shape, check, seconds] of CASES)
    story(`repairs ${title} within ${seconds} s`, shape, async ({ world, id, ...group }) => {
      world.others.crash(id, check);
      expect(await group.outage()).toBeLessThanOrEqual(seconds);
      const { endedAt = 0, poweredOffAt = 0 } = world.books.get(id) ?? {};
      expect(poweredOffAt - endedAt).toBeGreaterThanOrEqual(60_000);
      expect(group.forcedCalls()).toEqual(['power-off']);
      expect(await group.forcedEvents()).toMatchObject([
        { instance: id, reason: expect.stringContaining('its power is cut') },
      ]);
    });

  story('repairs a host whose shutdown is stuck just as fast', {}, async ({ world, id, outage }) => {
    world.faults.add(STUCK);
    world.others.crash(id, 'system');
    expect(await outage()).toBeLessThanOrEqual(580);
  });

  story('sends one call, although EC2 ignores it', {}, async ({ world, id, outage, forcedCalls }) => {
    world.faults.add({ kind: 'slow-shutdown', ms: 480_000 });
    world.others.crash(id, 'system');
    await outage();
    expect(forcedCalls()).toEqual(['power-off']);
  });

  story('forces a Xen type, which refuses the skip', { run: { InstanceType: 't2.small' } }, async (group) => {
    group.world.faults.add(STUCK);
    group.world.others.crash(group.id, 'system');
    expect(await group.outage()).toBeLessThan(840);
    expect(group.forcedCalls()).toEqual(['power-off', 'force']);
    expect(await group.forcedEvents()).toMatchObject([{ reason: expect.stringContaining('is forced') }]);
  });

  story('does not repeat denied calls', {}, async ({ world, id, ...group }) => {
    let calls = 0;
    world.before(({ operation, input }) => {
      if (operation !== 'TerminateInstances' || !Object(input).Force) return;
      calls += 1;
      throw refusal('UnauthorizedOperation', 'You are not authorized to perform this operation.', 403);
    });
    world.others.crash(id, 'system');
    expect(await group.outage()).toBeLessThan(760);
    expect(calls).toBe(2);
    expect(await group.forcedEvents()).toEqual([]);
  });

  story('repeats a throttled call', {}, async ({ world, id, reaches, outage }) => {
    world.others.crash(id, 'system');
    await reaches('shutting-down');
    world.faults.add({ kind: 'throttle', service: 'EC2', operation: 'TerminateInstances', forMs: 100_000 });
    expect(await outage()).toBeLessThan(640);
  });

  story('waits for the thaw', {}, async ({ world, id, reaches, outage, forcedCalls }) => {
    world.faults.add(STUCK);
    world.others.crash(id, 'system');
    await reaches('shutting-down');
    await world.api('Group.Freeze', { ID, Reason: 'audit' });
    await world.advance(400);
    expect(forcedCalls()).toEqual([]);
    await world.api('Group.Thaw', { ID });
    expect(await outage()).toBeLessThan(950);
  });
});

describe('a pet that needs three minutes to save its data keeps its power', () => {
  const kill = ({ nodes, id }: Group) => nodes.kill(id);
  const cutOff = ({ nodes, id }: Group) => nodes.cutOff(id);
  const overload = ({ world, nodes, id, failingTargets }: Group) => {
    failingTargets.add(id);
    world.cloud.ssm.useNodes({
      managed: nodes.managed,
      runOnNode: async (...call) => {
        if (call[0] !== id) return nodes.runOnNode(...call);
        await world.clock.sleep(30_000);
        return { exitCode: 137, stdout: '', stderr: '', timedOut: true };
      },
    });
  };
  const CASES: readonly (readonly [string, Shape, (group: Group) => unknown])[] = [
    ['if its software has died', {}, kill],
    ['if only its target fails', { isBalanced: true }, (it) => it.failingTargets.add(it.id)],
    ['if it answers on a degraded host', {}, (it) => it.world.others.impair(it.id, 'system')],
    ['as a member with Stop', { plugin: 'cluster', flavor: { ...COMMANDS, Stop: 'stop' } }, kill],
    ['if a firewall silences it and fails its target', { isBalanced: true }, cutOff],
    ['if it is silent and has a StopCommand', { ...STOP, isBalanced: true }, cutOff],
    ['if it is cut off and has no HealthCheck', { flavor: {}, isBalanced: true }, cutOff],
    [
      'if it is silent and has the only copy of a shard',
      SHARDS,
      (it) => {
        it.world.cloud.ssm.useNodes({
          managed: it.nodes.managed,
          runOnNode: async (...call) => {
            const output = await it.nodes.runOnNode(...call);
            return { ...output, stdout: output.stdout.replace('"Complete":true', '"Complete":false') };
          },
        });
        cutOff(it);
      },
    ],
    [
      'if only its last check is lost',
      { isBalanced: true },
      async (it) => {
        it.failingTargets.add(it.id);
        await it.world.advance(130);
        it.world.faults.add({ kind: 'command-lost', forMs: 70_000 });
      },
    ],
    ['if it is so busy that its agent ends each check', { isBalanced: true }, overload],
    [
      'if it is that busy as a member with Stop',
      { plugin: 'cluster', flavor: { ...COMMANDS, Stop: 'stop' } },
      (it) => {
        overload(it);
        kill(it);
      },
    ],
    [
      'if its checks are denied',
      { isBalanced: true },
      (it) => {
        it.world.faults.add({ kind: 'deny', service: 'SSM', operation: 'SendCommand', forMs: 400_000 });
        it.failingTargets.add(it.id);
      },
    ],
    [
      'if its agent answers with an error',
      {},
      (it) => it.world.faults.add({ kind: 'root-disk-full', instance: it.id }),
    ],
    [
      'if it answers again before its termination',
      { isBalanced: true, timeout: '5m' },
      async (it) => {
        it.failingTargets.add(it.id);
        cutOff(it);
        await it.world.advance(200);
        it.nodes.reconnect(it.id);
      },
    ],
    [
      'if it is silent and a user reports it',
      {},
      async (it) => {
        cutOff(it);
        await it.world.api('Group.SetInstanceHealth', {
          ID,
          Instance: it.id,
          HealthStatus: 'Unhealthy',
          Reason: 'no agent',
        });
      },
    ],
    [
      'if it is silent and a rollout replaces it',
      {},
      async (it) => {
        cutOff(it);
        await it.commit({ ImageId: 'ami-0def' });
      },
    ],
  ];
  for (const [title, shape, fail] of CASES)
    story(title, { ...shape, shutdownSeconds: 180 }, async (group) => {
      await fail(group);
      await group.outage();
      expect(group.forcedCalls()).toEqual([]);
    });
});

story(
  "a dead pet keeps its power if its load balancer fails it before EC2's checks do, and is back within 550 s",
  { isBalanced: true },
  async ({ world, id, outage, forcedCalls }) => {
    world.others.crash(id, 'system');
    expect(await outage()).toBeLessThanOrEqual(550);
    expect(forcedCalls()).toEqual([]);
  },
);

describe('another stuck shutdown', () => {
  const CASES: readonly (readonly [string, Shape, (group: Group) => unknown])[] = [
    ['a pet that answers', {}, (it) => it.nodes.kill(it.id)],
    ['a hung kernel with a StopCommand', STOP, (it) => it.world.others.crash(it.id)],
  ];
  for (const [title, shape, fail] of CASES)
    story(`is forced after five minutes for ${title}`, shape, async ({ world, ...group }) => {
      world.faults.add(STUCK);
      await fail({ world, ...group });
      await group.reaches('shutting-down');
      await world.advance(290);
      expect(group.forcedCalls()).toEqual([]);
      await world.advance(20);
      expect(group.forcedCalls()).toEqual(['force']);
      expect(await group.outage()).toBeLessThan(1_500);
    });

  const OTHERS: readonly (readonly [string, Shape, (group: Group) => unknown])[] = [
    ['cattle', { isCattle: true }, () => {}],
    ["a user's termination", {}, (it) => it.world.others.terminate(it.id)],
    ['a destroyed group', {}, (it) => it.world.api('Group.Destroy', { ID })],
    ['a logical ID that was removed', {}, (it) => it.commit({}, PET_ADDRESSES.slice(1, 2))],
  ];
  for (const [title, shape, end] of OTHERS)
    story(`is left alone for ${title}`, shape, async (group) => {
      const { world, id } = group;
      world.faults.add({ ...STUCK, ms: 420_000 });
      world.others.crash(id, 'system');
      await world.advance(330);
      await end(group);
      await group.reaches('terminated');
      await world.advance(300);
      expect(group.forcedCalls()).toEqual([]);
    });
});
