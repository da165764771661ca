import { describe, expect } from 'vitest';
import type { Json } from '../../lib/core/base/json.js';
import { holdfast } from '../advice/operator.js';
import { onNodes, refusing } from '../advice/story.js';
import { COMMANDS } from '../support/cluster-commands.js';
import { scenario } from '../support/scenario/scenario.js';
import { clusterOf, idsOf, told, watchMajority } from '../support/scenario/scenario-clusters.js';
import { cattle, PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ID = 'db';
const NEW = { ImageId: 'ami-0def' };

type More = Parameters<typeof pets>[2];
type Spec = ReturnType<typeof pets>;

const etcd = (size: number, more: More = {}) =>
  pets(ID, PET_ADDRESSES.slice(0, size), { plugin: 'etcd', ...more });
const manager = (Updating: Json, more: More = {}) =>
  cattle(ID, 1, { plugin: 'swarm/manager', flavor: { Cluster: ID }, properties: { Updating }, ...more });

const commit = async (world: World, spec: Spec) =>
  JSON.stringify(await world.commit(spec, { Confirm: true }));
const status = async (world: World) => (await holdfast(world, 'status')).out.replace(/\s+/g, ' ');

const story = (title: string, first: Spec, play: (world: World, ids: readonly string[]) => Promise<void>) =>
  scenario(
    title,
    async (world) => {
      await commit(world, first);
      await world.settle(ID, 1_800);
      await play(world, idsOf(world, ID));
    },
    { models: true, alone: true },
  );

describe('a pair that declares one member', () => {
  for (const [how, exitCode] of [
    ['fails', 1],
    ['reports a success and removes nobody', 0],
  ] as const)
    story(`keeps both while the drain ${how}`, etcd(2), async (world, ids) => {
      const wrong = watchMajority(world, 'etcd', 1);
      const repair = onNodes(world, /drain/, 'holdfast: cannot remove it', exitCode);
      await commit(world, etcd(1));
      await world.advance(900);
      expect(idsOf(world, ID)).toEqual(ids);
      expect(await status(world)).toMatch(/blocked.*still in the member list/);
      repair();
      await world.settle(ID, 900);
      expect([idsOf(world, ID).length, wrong]).toEqual([1, []]);
    });

  story('keeps both after a failed drain under OnFailure: continue', manager({}), async (world, [old]) => {
    onNodes(world, /drain/, 'holdfast: cannot remove it', 1);
    await commit(world, manager({ MaxSurge: 1, OnFailure: 'continue' }, { run: NEW }));
    await world.advance(400);
    expect(await told(world, ID, 'instance.kept')).not.toEqual([]);
    expect(idsOf(world, ID)).toContain(old);
  });

  story('drains in spite of SkipBeforeInstanceDestroy', manager({}), async (world, ids) => {
    const wrong = watchMajority(world, 'swarm', 1);
    const spec = manager({ MaxSurge: 1, SkipBeforeInstanceDestroy: 'drain' }, { run: NEW });
    expect(await commit(world, spec)).toContain('after its successor has joined');
    await world.settle(ID, 900);
    expect(idsOf(world, ID)).not.toEqual(ids);
    await world.advance(180);
    expect(wrong).toEqual([]);
  });

  story('returns to the old member in a rollback', manager({}), async (world, ids) => {
    await commit(world, manager({ MaxSurge: 1, Count: 20 }, { run: NEW }));
    await world.until('two members', () => clusterOf(world, 'swarm').members.length === 2, 600);
    await holdfast(world, `group rollback ${ID} --yes`);
    await world.settle(ID, 900);
    expect([idsOf(world, ID), clusterOf(world, 'swarm').decides]).toEqual([ids, true]);
  });

  story('keeps the drained member if the other is terminated meanwhile', etcd(2), async (world) => {
    await commit(world, etcd(1, { properties: { Hooks: { BeforeEnd: { Timeout: '3m' } } } }));
    await world.advance(60);
    const [staying, leaving] = PET_ADDRESSES.map(
      (at) => world.members(ID).find((it) => it.privateIp === at)?.id,
    );
    world.others.terminate(staying ?? '');
    await world.advance(400);
    expect(idsOf(world, ID)).toContain(leaving);
  });

  const own = { plugin: 'cluster', flavor: COMMANDS };
  story('stays a pair with the flavor cluster, as its plan says', etcd(3, own), async (world) => {
    expect(await commit(world, etcd(1, own))).toContain('The shrink stops at two members');
    await world.advance(300);
    expect(idsOf(world, ID)).toHaveLength(2);
  });
});

describe('AllowQuorumLoss', () => {
  const properties = { Updating: { AllowQuorumLoss: true } };
  const instance = { Volumes: { data: { Mount: '/var/lib/etcd', Ebs: { VolumeSize: 10 } } } };

  for (const [title, size, more] of [
    ['a declared pair', 2, {}],
    ['one member with volumes', 1, { instance }],
  ] as const)
    story(`is needed to roll ${title}`, etcd(size, more), async (world, ids) => {
      expect(await commit(world, etcd(size, { ...more, run: NEW }))).toContain(
        `A quorum of ${size} cannot lose a member: it rolls only with Updating.AllowQuorumLoss`,
      );
      await world.advance(180);
      expect(idsOf(world, ID)).toEqual(ids);
      expect(await commit(world, etcd(size, { ...more, run: NEW, properties }))).not.toMatch(
        /cannot lose|last copy/,
      );
      await world.settle(ID, 1_800);
      expect(idsOf(world, ID).filter((id) => ids.includes(id))).toEqual([]);
    });

  story('lets a user terminate the last copy by its name', etcd(1, { properties }), async (world, [only]) => {
    await holdfast(world, `group destroy-instance ${ID} ${only} --yes`);
    await world.advance(120);
    expect(idsOf(world, ID)).not.toContain(only);
  });

  story('does not silence the plan for a Lifetime', etcd(1), async (world) => {
    expect(await commit(world, etcd(1, { properties: { ...properties, Lifetime: '1d' } }))).toContain(
      'last copy',
    );
  });

  const plugin = 'kubernetes/manager';
  story(
    'keeps a Kubernetes manager whose address is the endpoint',
    manager({}, { plugin }),
    async (world, [founder]) => {
      const Updating = { AllowQuorumLoss: true, MaxSurge: 1, MaxUnavailable: 0 };
      expect(await commit(world, manager(Updating, { plugin, run: NEW }))).toContain('has an Endpoint');
      await world.advance(400);
      expect(await status(world)).toContain('has an Endpoint');
      await holdfast(world, `group rollback ${ID} --yes`);
      await world.settle(ID, 900);
      expect(idsOf(world, ID)).toEqual([founder]);
    },
  );
});

describe('Size: 0', () => {
  const managers = (size: number) =>
    cattle(ID, size, {
      plugin: 'kubernetes/manager',
      flavor: { Cluster: ID, Endpoint: 'api.example.com:6443' },
    });

  for (const size of [1, 3])
    story(`keeps the last of ${size} Kubernetes managers until a destroy`, managers(size), async (world) => {
      const plan = await commit(world, managers(0));
      await world.advance(600);
      expect([idsOf(world, ID).length, clusterOf(world, 'kubernetes').decides]).toEqual([1, true]);
      for (const text of [plan, await status(world)]) expect(text).toMatch(/last copy.*destroy the group/);
      await holdfast(world, `group destroy ${ID} --yes`);
      await world.advance(300);
      expect(idsOf(world, ID)).toEqual([]);
    });

  story('converges without members, and can grow', managers(0), async (world) => {
    await world.advance(900);
    expect((await holdfast(world, 'status')).exitCode).toBe(0);
    await commit(world, managers(1));
    await world.settle(ID, 900);
  });
});

describe.each(['swarm', 'kubernetes'] as const)('groups of one that share a %s cluster', (kind) => {
  const GROUPS = [ID, 'second', 'third'];
  const properties = {
    Updating: { AllowQuorumLoss: true, SkipBeforeInstanceDestroy: kind === 'swarm' ? 'drain' : null },
  };
  const flavor = { Cluster: ID, ...(kind === 'kubernetes' && { Endpoint: 'api.example.com:6443' }) };
  const part = (index: number, more: More = {}, size = 1) =>
    pets(
      GROUPS[index] ?? '',
      [0, 1, 2].slice(0, size).map((host) => `10.0.1.${20 + 10 * index + host}`),
      { plugin: `${kind}/manager`, flavor, properties, ...more },
    );
  const all = (world: World) => GROUPS.flatMap((id) => idsOf(world, id));
  const rollTogether = async (world: World, others: readonly number[]) => {
    for (const index of others) {
      await commit(world, part(index));
      await world.settle(part(index).ID, 900);
    }
    const old = all(world);
    const Specs = [0, ...others].map((index) => part(index, { run: NEW }));
    await world.api('Group.CommitGroups', { Specs, Confirm: true });
    await world.advance(900);
    return old;
  };

  story('keep both of two members, and roll by way of three', part(0), async (world, [first]) => {
    const old = await rollTogether(world, [1]);
    expect(all(world)).toEqual(old);
    expect(await status(world)).toContain('declare three members');
    for (const size of [3, 1]) {
      await commit(world, part(0, { run: NEW }, size));
      await world.settle(ID, 1_800);
    }
    expect(all(world)).not.toContain(first);
    expect(clusterOf(world, kind).decides).toBe(true);
  });

  const hooked = { properties: { ...properties, Hooks: { BeforeEnd: { Timeout: '3m' } } } };

  for (const command of ['destroy second --yes', 'unwatch second'])
    story(`keep the first of two members after "group ${command}"`, part(0), async (world, ids) => {
      await commit(world, part(1, hooked));
      await world.settle('second', 900);
      await commit(world, part(0, { run: NEW }));
      await holdfast(world, `group ${command}`);
      await world.advance(400);
      expect(idsOf(world, ID)).toEqual(ids);
    });

  story(
    'keep a draining member whose peers are terminated meanwhile',
    part(0, hooked),
    async (world, ids) => {
      await commit(world, part(1, {}, 3));
      await world.settle('second', 900);
      await commit(world, part(0, { ...hooked, run: NEW }));
      await world.advance(60);
      for (const id of idsOf(world, 'second')) world.others.terminate(id);
      await world.advance(300);
      expect(idsOf(world, ID)).toEqual(ids);
    },
  );

  story('terminate a named last copy after its hook', part(0, hooked), async (world, [old]) => {
    await holdfast(world, `group destroy-instance ${ID} ${old} --yes`);
    await world.advance(300);
    expect(idsOf(world, ID)).not.toContain(old);
  });

  for (const [title, lostPeers, stays] of [
    ['replace a member whose hook stops its software', 0, false],
    ['keep a member whose hook stops its software if its peers are terminated', 3, true],
  ] as const)
    story(title, part(0, hooked), async (world, [old = '']) => {
      await commit(world, part(1, {}, 3));
      await world.settle('second', 900);
      await commit(world, part(0, { ...hooked, run: NEW }));
      await world.advance(60);
      world.software().kill(old);
      for (const id of idsOf(world, 'second').slice(0, lostPeers)) world.others.terminate(id);
      await world.advance(300);
      expect(idsOf(world, ID).includes(old)).toBe(stays);
    });

  story('replace a stopped member whose peers wait to roll', part(0, hooked), async (world, [old = '']) => {
    await commit(world, part(1, { properties: {} }, 3));
    await world.settle('second', 900);
    await commit(world, part(0, { ...hooked, run: NEW }));
    await world.advance(60);
    world.software().kill(old);
    await world.advance(60);
    await commit(world, part(1, { properties: {}, run: NEW }, 3));
    await world.advance(240);
    expect(idsOf(world, ID)).not.toContain(old);
    for (const id of [ID, 'second']) await world.settle(id, 1_800);
  });

  story('replace a stopped member while a peer drains', part(0, hooked), async (world, [old = '']) => {
    const peers = { properties: { Hooks: hooked.properties.Hooks } };
    await commit(world, part(1, peers, 3));
    await world.settle('second', 900);
    for (const spec of [part(0, { ...hooked, run: NEW }), part(1, { ...peers, run: NEW }, 3)]) {
      await commit(world, spec);
      await world.advance(30);
    }
    world.software().kill(old);
    await world.advance(300);
    expect(idsOf(world, ID)).not.toContain(old);
    for (const id of [ID, 'second']) await world.settle(id, 1_800);
  });

  story(
    'keep a stopped member whose peers are lost while EC2 cannot be read',
    part(0, hooked),
    async (world, [old = '']) => {
      await commit(world, part(1, {}, 3));
      await world.settle('second', 900);
      await commit(world, part(0, { ...hooked, run: NEW }));
      await world.advance(60);
      world.software().kill(old);
      world.faults.add({ kind: 'outage', service: 'EC2', forMs: 600_000 });
      for (const id of idsOf(world, 'second')) world.others.terminate(id);
      await world.advance(1_200);
      expect(idsOf(world, ID)).toEqual([old]);
    },
  );

  for (const [title, disturb] of Object.entries<(world: World) => unknown>({
    'after an outage of Systems Manager': (world) =>
      world.faults.add({ kind: 'outage', service: 'SSM', forMs: 300_000 }),
    "after failed reads of the cluster's ID": (world) => {
      const until = world.clock.now() + 300_000;
      refusing(world, 'GetParametersByPath', 'AccessDeniedException', () => world.clock.now() < until);
    },
    'whose peers take 14 seconds to answer': (world) => {
      const nodes = world.software();
      world.cloud.ssm.useNodes({
        managed: nodes.managed,
        runOnNode: (...call) => world.clock.sleep(14_000).then(() => nodes.runOnNode(...call)),
      });
    },
  }))
    story(`replace a stopped member ${title}`, part(0, hooked), async (world, [old = '']) => {
      await commit(world, part(1, {}, 3));
      await world.settle('second', 900);
      await commit(world, part(0, { ...hooked, run: NEW }));
      await world.advance(60);
      world.software().kill(old);
      disturb(world);
      await world.advance(900);
      expect(idsOf(world, ID)).not.toContain(old);
    });

  /** The hook stops the member's software, and ends while a peer is stopped. */
  const whileWaiting = (title: string, play: (world: World, old: string, peer: string) => Promise<void>) =>
    story(title, part(0, hooked), async (world, [old = '']) => {
      await commit(world, part(1, {}, 3));
      await world.settle('second', 900);
      await commit(world, part(0, { ...hooked, run: NEW }));
      await world.advance(60);
      const [peer = ''] = idsOf(world, 'second');
      world.software().kill(old);
      world.others.stop(peer);
      await world.advance(240);
      expect(idsOf(world, ID)).toEqual([old]);
      await play(world, old, peer);
    });

  whileWaiting('replace a stopped member once its peers have recovered', async (world, old, peer) => {
    await world.advance(1_800);
    expect(await told(world, ID, 'instance.kept')).toEqual([expect.stringContaining('other groups')]);
    expect((await holdfast(world, `group describe ${ID}`)).out).toMatch(
      /being drained:[\s\S]*it\s+waits\s+for/,
    );
    expect(await status(world)).toMatch(/db: [a-z ]+\(blocked\)/);
    world.others.start(peer);
    for (const id of [ID, 'second']) await world.settle(id, 1_800);
    expect(idsOf(world, ID)).not.toContain(old);
  });

  for (const [command, stays] of [
    [`unwatch ${ID}`, true],
    [`rollback ${ID} --yes`, true],
    ['destroy second --yes', true],
    [`destroy ${ID} --yes`, false],
    [`destroy-instance ${ID} MEMBER --yes`, false],
  ] as const)
    whileWaiting(
      `${stays ? 'keep' : 'terminate'} a waiting member after "group ${command}"`,
      async (world, old) => {
        const { exitCode, out } = await holdfast(world, `group ${command.replace('MEMBER', old)}`);
        expect(exitCode, out).toBe(0);
        await world.advance(600);
        expect(idsOf(world, ID).includes(old)).toBe(stays);
      },
    );

  const planTogether = (world: World) =>
    world.before(async ({ operation, input }) => {
      if (operation === 'UpdateItem' && JSON.stringify(input).includes('rolling_update'))
        await world.clock.sleep(50);
    });
  const rollAll = async (world: World, more: More) => {
    for (const at of [0, 1, 2]) {
      await commit(world, part(at, more));
      await world.settle(GROUPS[at] ?? '', 900);
    }
    const old = all(world);
    planTogether(world);
    const Specs = [0, 1, 2].map((at) => part(at, { ...more, run: NEW }));
    await world.api('Group.CommitGroups', { Specs, Confirm: true });
    return old;
  };

  scenario(
    'leave their load balancer one at a time',
    async (world) => {
      const arn = world.cloud.elb.createTargetGroup({ name: 'api', deregistrationDelaySeconds: 60 });
      const old = await rollAll(world, { instance: { TargetGroupARNs: [arn] } });
      let fewest = 3;
      for (let step = 0; step < 120; step += 1) {
        await world.advance(5);
        fewest = Math.min(fewest, world.cloud.elb.targets(arn).filter((it) => it.state === 'healthy').length);
      }
      expect([fewest, all(world).filter((id) => old.includes(id))]).toEqual([2, []]);
    },
    { models: true, alone: true },
  );

  scenario(
    'call their hooks one at a time',
    async (world) => {
      await rollAll(world, hooked);
      await world.advance(90);
      const orders = (await Promise.all(GROUPS.map((id) => world.record(id)))).flatMap((it) => it.orders);
      expect(orders.filter((it) => it.kind === 'drain' && it.hook?.at)).toHaveLength(1);
    },
    { models: true, alone: true },
  );

  story('replace three named members that were planned together', part(0), async (world) => {
    for (const at of [1, 2]) {
      await commit(world, part(at));
      await world.settle(GROUPS[at] ?? '', 900);
    }
    const old = all(world);
    await holdfast(world, 'freeze --reason work');
    for (const id of GROUPS)
      await holdfast(world, `group destroy-instance ${id} ${idsOf(world, id)[0]} --yes`);
    await world.advance(60);
    world.before(async ({ operation, input }) => {
      if (operation === 'UpdateItem' && JSON.stringify(input).includes('"drain"'))
        await world.clock.sleep(50);
    });
    await holdfast(world, 'thaw');
    await world.until('three successors', () => all(world).every((id) => !old.includes(id)), 900);
    for (const id of GROUPS) await world.settle(id, 900);
    expect(clusterOf(world, kind).decides).toBe(true);
  });

  story('replace three members in turn', part(0), async (world) => {
    // Each group has planned before the first order is stored.
    world.before(async ({ operation, input }) => {
      if (operation === 'UpdateItem' && JSON.stringify(input).includes('rolling_update'))
        await world.clock.sleep(5_000 - (world.clock.now() % 5_000));
    });
    const old = await rollTogether(world, [1, 2]);
    expect(clusterOf(world, kind).decides).toBe(true);
    for (const id of GROUPS) await world.settle(id, 1_800);
    expect(all(world).filter((id) => old.includes(id))).toEqual([]);
  });
});
