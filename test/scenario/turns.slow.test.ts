/** Managers in groups of one, which share a cluster (docs/internals/protocol/clusters.md#clusters-of-one). */

import { describe, expect } from 'vitest';
import type { Json } from '../../lib/core/base/json.js';
import { holdfast } from '../advice/operator.js';
import { scenario } from '../support/scenario/scenario.js';
import { clusterOf, idsOf, told } from '../support/scenario/scenario-clusters.js';
import { NEW, OLD } from '../support/scenario/scenario-rollbacks.js';
import { pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

interface Cluster {
  readonly size?: number;
  readonly kind?: 'swarm' | 'kubernetes';
  /** Without it, the groups have no load balancer. */
  readonly drainSeconds?: number;
}

const startManagers = async (world: World, { size = 3, kind = 'swarm', drainSeconds }: Cluster) => {
  const { elb } = world.cloud;
  const arn =
    drainSeconds === undefined
      ? ''
      : elb.createTargetGroup({ name: 'api', deregistrationDelaySeconds: drainSeconds });
  const part = (index: number, ImageId: string, properties: Readonly<Record<string, Json>> = {}) =>
    pets(`m${index}`, [`10.0.1.${20 + index}`], {
      plugin: `${kind}/manager`,
      flavor: { Cluster: 'shop', ...(kind === 'kubernetes' && { Endpoint: 'api.example.com:6443' }) },
      run: { ImageId, InstanceType: 't3.medium' },
      instance: arn ? { TargetGroupARNs: [arn] } : {},
      properties: { Updating: { AllowQuorumLoss: true }, ...properties },
    });
  const all = [...Array(size).keys()];
  for (const index of all) {
    await world.commit(part(index, OLD), { Confirm: true });
    await world.settle(`m${index}`, 900);
  }
  const first = all.flatMap((index) => idsOf(world, `m${index}`));
  const targets = (state: string) => elb.targets(arn).filter((it) => it.state === state);
  return {
    first,
    part,
    targets,
    release: (indexes: readonly number[], properties = {}) =>
      world.api('Group.CommitGroups', {
        Specs: indexes.map((it) => part(it, NEW, properties)),
        Confirm: true,
      }),
    /** These instances vote, but fail the load balancer's check. */
    failTargets: (fails: (id: string) => boolean) =>
      world.before(({ operation }) => {
        if (operation !== 'DescribeTargetHealth') return;
        for (const { id } of elb.targets(arn)) elb.setTarget(arn, id, fails(id) ? 'HTTP 500' : undefined);
      }),
    /** The first managers that still run. */
    left: () => first.filter((id) => world.books.get(id)?.endedAt === undefined),
    decides: () => clusterOf(world, kind).decides,
  };
};

type Managers = Awaited<ReturnType<typeof startManagers>>;

const story = (title: string, cluster: Cluster, play: (world: World, managers: Managers) => Promise<void>) =>
  scenario(title, async (world) => play(world, await startManagers(world, cluster)), {
    models: true,
    alone: true,
  });

const isIn = (world: World, group: string) => (id: string) => idsOf(world, group).includes(id);

describe('groups of one that get a bad release together', () => {
  story('keep their quorum, and two of three serve', { drainSeconds: 60 }, async (world, it) => {
    it.failTargets((id) => world.books.get(id)?.imageId === NEW);
    await it.release([0, 1, 2]);
    let fewest = 3;
    for (let step = 0; step < 48; step += 1) {
      await world.advance(30);
      fewest = Math.min(fewest, it.targets('healthy').length);
    }
    expect([fewest, it.decides()]).toEqual([2, true]);
  });

  story('take turns without a load balancer', {}, async (world, it) => {
    await it.release([0, 1, 2], { Hooks: { BeforeService: { Timeout: '5m' } } });
    await world.advance(960);
    expect([it.left().length, it.decides()]).toEqual([2, true]);
  });
});

describe("a manager's drain", () => {
  const beginDrain = async (world: World, it: Managers) => {
    await it.release([0]);
    await world.until('the drain', () => it.targets('draining').length > 0);
    await world.advance(60);
  };

  story(
    "is withdrawn if another group's server dies",
    { kind: 'kubernetes', drainSeconds: 120 },
    async (world, it) => {
      await beginDrain(world, it);
      world.software().kill(it.first[1] ?? '');
      await world.advance(360);
      expect([it.left().includes(it.first[0] ?? ''), it.decides()]).toEqual([true, true]);
      expect(await told(world, 'm0', 'instance.kept')).toContainEqual(
        expect.stringContaining('1 of 3 would be reachable'),
      );
    },
  );

  story(
    "is withdrawn if another group's lost manager has left the list",
    { drainSeconds: 120 },
    async (world, it) => {
      await beginDrain(world, it);
      world.faults.add({ kind: 'no-capacity', zone: 'eu-west-1a', forMs: 300_000 });
      world.others.terminate(it.first[1] ?? '');
      await world.advance(240);
      expect([it.left().length, it.decides()]).toEqual([2, true]);
      for (const id of ['m1', 'm0']) await world.settle(id, 1_800);
      expect([it.left().length, it.decides()]).toEqual([1, true]);
    },
  );

  story(
    'continues in a cluster of five that has lost one server',
    { size: 5, drainSeconds: 120 },
    async (world, it) => {
      await beginDrain(world, it);
      world.software().kill(it.first[1] ?? '');
      await world.advance(240);
      expect([it.left().includes(it.first[0] ?? ''), it.decides()]).toEqual([false, true]);
    },
  );
});

describe('a group whose successors keep failing', () => {
  const failFirstGroup = async (world: World, it: Managers) => {
    it.failTargets((id) => !it.first.includes(id) && isIn(world, 'm0')(id));
    await it.release([0]);
  };

  story(
    "keeps the quorum, and holds another group's named member",
    { drainSeconds: 0 },
    async (world, it) => {
      await failFirstGroup(world, it);
      await world.advance(1_080);
      await holdfast(world, `group destroy-instance m2 ${it.first[2]} --yes`);
      await world.advance(1_800);
      expect([it.left(), it.decides()]).toEqual([it.first.slice(1), true]);
    },
  );

  story(
    "holds the others' rollouts until it is unwatched",
    { size: 5, drainSeconds: 0 },
    async (world, it) => {
      await failFirstGroup(world, it);
      await world.advance(180);
      await it.release([1]);
      await world.advance(420);
      expect((await holdfast(world, 'group describe m1')).out.replace(/\s+/g, ' ')).toContain(
        'the successor in group m0 is not healthy yet',
      );
      await holdfast(world, 'group unwatch m0');
      await world.until('the next turn', () => !it.left().includes(it.first[1] ?? ''), 300);
      await world.settle('m1', 900);
    },
  );
});

story('a group without capacity holds a named member for more than two hours', {}, async (world, it) => {
  const shortage = world.faults.add({ kind: 'no-capacity', zone: 'eu-west-1a' });
  world.others.terminate(it.first[2] ?? '');
  await world.advance(360);
  await holdfast(world, `group destroy-instance m0 ${it.first[0]} --yes`);
  await world.advance(8_400);
  expect([it.left(), it.decides()]).toEqual([it.first.slice(0, 2), true]);
  world.faults.remove(shortage);
  await world.until('its turn', () => it.left().length === 1, 1_800);
  await world.settle('m0', 900);
  expect(it.decides()).toBe(true);
});

story('an empty group of workers holds no named member of two managers', { size: 2 }, async (world, it) => {
  const workers = (names: readonly string[]) =>
    pets('workers', names, { plugin: 'swarm/worker', flavor: { Cluster: 'shop' } });
  await world.commit(workers(['a']));
  await world.settle('workers', 900);
  world.faults.add({ kind: 'no-capacity', instanceType: 't3.small' });
  world.others.terminate(idsOf(world, 'workers')[0] ?? '');
  await world.advance(120);
  await holdfast(world, `group destroy-instance m1 ${it.first[1]} --yes`);
  await world.until('its termination', () => it.left().length === 1, 300);
});

story('groups of one give up their failed successors in turn', { drainSeconds: 60 }, async (world, it) => {
  const Repair = { UnhealthyTimeout: '2m', Grace: '4m' };
  for (const index of [0, 1, 2]) await world.commit(it.part(index, OLD, { Repair }));
  await world.advance(240);
  let isBroken = true;
  it.failTargets(() => isBroken);
  await world.advance(720);
  expect(it.left()).toEqual([]);
  // Each leader's termination is followed by an election of 14 s.
  await world.until('a leader', it.decides, 15);
  isBroken = false;
  for (const id of ['m0', 'm1', 'm2']) await world.settle(id, 900);
});

story(
  'a failed newcomer stays while it is one of two voters',
  { size: 1, drainSeconds: 0 },
  async (world, it) => {
    it.failTargets(isIn(world, 'm1'));
    await world.commit(it.part(1, NEW, { Repair: { Grace: '2m' } }), { Confirm: true });
    await world.advance(300);
    expect([world.books.all().length, it.decides()]).toEqual([2, true]);
    await world.commit(it.part(2, OLD), { Confirm: true });
    await world.until('its replacement', () => world.books.all().length === 4, 300);
    expect(it.decides()).toBe(true);
  },
);

story(
  "a group gets one pass for another group's silent or lost voter, and reports no problem",
  {},
  async (world, it) => {
    await world.api('Group.Freeze', { ID: 'm1', Reason: 'incident' });
    await world.advance(120);
    const records = () => Promise.all(['m0', 'm2'].map(world.record));
    const before = await records();
    world.software().kill(it.first[1] ?? '');
    await world.advance(180);
    world.others.terminate(it.first[1] ?? '');
    await world.advance(180);
    for (const [at, { fence, status }] of (await records()).entries()) {
      // Each pass takes the lease, which raises the fence.
      expect(fence - (before[at]?.fence ?? 0)).toBe(1);
      expect([status.problems, status.pending]).toEqual([undefined, undefined]);
    }
    expect(clusterOf(world, 'swarm').members).toHaveLength(3);
  },
);
