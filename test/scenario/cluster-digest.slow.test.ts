import { describe, expect } from 'vitest';
import { ID, start } from '../advice/story.js';
import { COMMANDS } from '../support/cluster-commands.js';
import { leaderGroup } from '../support/leader-group.js';
import { postgresGroup } from '../support/postgres-group.js';
import { scenario } from '../support/scenario/scenario.js';
import { clusterOf, idsOf, leaderIn } from '../support/scenario/scenario-clusters.js';
import { etcd, OUTAGE } from '../support/scenario/scenario-outage.js';
import { cattle, pets } from '../support/scenario/scenario-specs.js';
import { raisedAlarms } from '../support/scenario/scenario-topics.js';
import type { World } from '../support/world.js';

type More = NonNullable<Parameters<typeof pets>[2]>;

const trio = (id: string, first: number, plugin: string, flavor: More['flavor'] = {}) =>
  pets(
    id,
    [0, 1, 2].map((it) => `10.0.1.${first + it}`),
    { plugin, flavor: { ...(plugin !== 'combo' && plugin !== 'cluster' && { Cluster: id }), ...flavor } },
  );
const managers = (id: string, size: number) =>
  cattle(id, size, { plugin: 'swarm/manager', flavor: { Cluster: 'swarm' } });

const EVERY_FLAVOR = [
  trio('etcd', 100, 'etcd'),
  trio('zookeeper', 110, 'zookeeper'),
  trio('mysql', 120, 'mysql'),
  trio('majority', 130, 'cluster', COMMANDS),
  trio('shards', 140, 'cluster', { ...COMMANDS, Stop: 'stop', Quorum: 'shards' }),
  trio('combo', 150, 'combo', {
    Flavors: [
      { Plugin: 'etcd', Properties: { Cluster: 'combo' } },
      { Plugin: 'vanilla', Properties: { HealthCheck: { Command: 'true' } } },
    ],
  }),
  leaderGroup('leader', { places: [160, 161, 162], volumes: true }),
  // The proofs of an archive have a timer of their own.
  postgresGroup('postgres', { first: 170, properties: { Backup: null } }),
  managers('swarm', 3),
  cattle('kubernetes', 3, {
    plugin: 'kubernetes/manager',
    flavor: { Cluster: 'kubernetes', Endpoint: 'kube.example.com:6443' },
  }),
];

/** Each pass takes the group's lease, which raises its fence. */
const passesWithin = async (world: World, ids: readonly string[], minutes: number) => {
  const fences = () => Promise.all(ids.map(async (id) => (await world.record(id)).fence));
  const before = await fences();
  await world.advance(minutes * 60);
  return (await fences()).map((fence, at) => fence - (before[at] ?? 0));
};

const pagesWithin = (world: World, minutes: number) =>
  world.until('the alarm', () => /quorumslost/i.test(raisedAlarms(world).join()), minutes * 60);

describe("a cluster's digest", () => {
  scenario(
    'wakes no sound cluster of any flavor in an hour',
    async (world) => {
      const ids = EVERY_FLAVOR.map((it) => String(it.ID));
      for (const spec of EVERY_FLAVOR) await world.commit(spec);
      for (const id of ids) await world.settle(id, 1_800);
      await world.advance(300);
      const passes = await passesWithin(world, ids, 60);
      // One pass stores the result of the group's first launch check.
      expect(ids.filter((_, at) => (passes[at] ?? 0) > 1)).toEqual([]);
      for (const id of ids) expect((await world.record(id)).status.clusterDigest, id).toHaveLength(12);
    },
    OUTAGE,
  );

  scenario(
    'shows the new leader after an election between two sweeps',
    async (world) => {
      await start(world, etcd());
      await world.advance(255 - (world.now() % 60_000) / 1000);
      const leader = () => clusterOf(world, 'etcd').members.find((it) => it.leader)?.instance;
      const former = leaderIn(clusterOf(world, 'etcd'));
      world.software().reboot(former, 15_000);
      // The model completes an election only when it is asked.
      for (let second = 0; second < 15; second += 1) {
        leader();
        await world.advance(1);
      }
      await world.advance(130);
      const shown = (await world.view(ID)).Instances.filter(({ Reason }) => Reason?.startsWith('leader,'));
      expect(leader()).not.toBe(former);
      expect(shown.map((it) => it.ID)).toEqual([leader()]);
    },
    OUTAGE,
  );

  scenario(
    'wakes a frozen cluster that is down, after the checks of its passes have failed',
    async (world) => {
      await start(world, etcd());
      await world.api('Group.Freeze', { ID, Reason: 'maintenance' });
      await world.advance(120);
      for (const id of idsOf(world, ID)) world.software().kill(id);
      const deniedUntil = world.now() + 240_000;
      world.before(({ service, function: caller }) => {
        if (service === 'SSM' && caller === 'reconcile' && world.now() < deniedUntil)
          throw Object.assign(new Error('not authorized'), { name: 'AccessDeniedException' });
      });
      await pagesWithin(world, 15);
    },
    OUTAGE,
  );
});

describe('the recheck of a cluster', () => {
  scenario(
    'pages for stopped members although no repair waits for them',
    async (world) => {
      await start(world, etcd({ properties: { Repair: { Enabled: false } } }));
      await world.advance(120);
      idsOf(world, ID).forEach(world.others.stop);
      await pagesWithin(world, 15);
    },
    OUTAGE,
  );

  scenario(
    "comes only every five minutes for another group's stopped manager",
    async (world) => {
      await start(world, managers(ID, 3));
      await world.commit(managers('other', 1));
      await world.settle('other');
      await world.api('Group.Freeze', { ID: 'other', Reason: 'maintenance' });
      idsOf(world, 'other').forEach(world.others.stop);
      await world.advance(600);
      const [passes] = await passesWithin(world, [ID], 20);
      expect(passes).toBeGreaterThanOrEqual(3);
      expect(passes).toBeLessThanOrEqual(5);
    },
    OUTAGE,
  );

  scenario(
    'adds no pass while Systems Manager throttles',
    async (world) => {
      await start(world, etcd());
      await world.advance(300);
      world.faults.add({ kind: 'throttle', service: 'SSM', forMs: 600_000 });
      expect((await passesWithin(world, [ID], 10))[0]).toBeLessThanOrEqual(1);
    },
    OUTAGE,
  );
});
