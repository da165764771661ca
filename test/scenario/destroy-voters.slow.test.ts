import { describe, expect } from 'vitest';
import { ssmClusterParameters } from '../../lib/aws/ssm-cluster-parameters.js';
import { addAccountResource } from '../../lib/local/account/account.js';
import { holdfast } from '../advice/operator.js';
import { completed } from '../support/completed.js';
import { postgresGroup } from '../support/postgres-group.js';
import { scenario } from '../support/scenario/scenario.js';
import { clusterOf, idsOf, instancesIn } from '../support/scenario/scenario-clusters.js';
import { addressesOf, converge, destroy, inShop } from '../support/scenario/scenario-destroys.js';
import { parametersOf } from '../support/scenario/scenario-parameters.js';
import { pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const story = (title: string, play: (world: World) => Promise<void>) =>
  scenario(title, play, { models: true, alone: true });

const managers = (id: string, size: number) => inShop(id, 'swarm/manager', size);

/** The default `DrainTimeout`, and the minute for which a destroy confirms that no member is left. */
const [DRAIN_MINUTES, END_MINUTES] = [5, 2];

const expectOnlyA = (world: World) => {
  const [cluster, ...more] = world.software().clusters();
  expect([cluster?.decides, cluster && instancesIn(cluster), more]).toEqual([true, idsOf(world, 'a'), []]);
};

const plan = async (world: World, words: string): Promise<readonly string[]> => {
  const { exitCode, out } = await holdfast(world, `group destroy ${words} --pretend --json`);
  expect(exitCode).toBe(0);
  return JSON.parse(out).warnings ?? [];
};

describe('the destroy of one of two groups of voters', () => {
  for (const [plugin, a, b] of [
    ['swarm/manager', 3, 3],
    ['swarm/manager', 1, 3],
    ['kubernetes/manager', 1, 1],
  ] as const)
    story(`removes ${b} voters of ${plugin}, and leaves the other ${a} their quorum`, async (world) => {
      await converge(world, inShop('a', plugin, a), inShop('b', plugin, b));
      expect(await plan(world, 'b')).toEqual([]);
      expect(await destroy(world, 'b')).toBeLessThan(DRAIN_MINUTES);
      expectOnlyA(world);
    });

  for (const [plugin, hosts, more] of [
    ['etcd', [20], {}],
    ['zookeeper', [20], {}],
    ['mysql', [20, 21, 22], { GaleraName: 'shop' }],
  ] as const)
    story(`removes all members of ${plugin} beside the group that has joined them`, async (world) => {
      const Join = addressesOf([30, 31, 32]);
      await converge(
        world,
        inShop('b', plugin, [30, 31, 32], { flavor: more, Encryption: 'none' }),
        inShop('a', plugin, hosts, { flavor: { Join, ...more } }),
      );
      expect(await destroy(world, 'b')).toBeLessThan(DRAIN_MINUTES);
      expectOnlyA(world);
    });

  story('removes no server for a copy that has the same addresses in another VPC', async (world) => {
    const hosts = [20, 21, 22];
    await converge(world, inShop('a', 'zookeeper', hosts));
    await addAccountResource(world.cloud, 'subnets', 'subnet-9', { vpc: 'vpc-9', cidr: '10.0.1.0/24' });
    const run = { SubnetId: 'subnet-9', InstanceType: 't3.medium' };
    // The destroy of an earlier copy by 0.10.0 has deleted the cluster's ID, so this copy founds an ensemble of its own.
    await completed(world.clock, () =>
      ssmClusterParameters(world.cloud.clients('user').ssm).unfound('/holdfast/holdfast-a/shop'),
    );
    await converge(
      world,
      pets('b', addressesOf(hosts), { plugin: 'zookeeper', flavor: { Cluster: 'shop' }, run }),
    );
    expect(world.software().clusters()).toHaveLength(2);
    // The model of ZooKeeper knows no networks, so the commands show what the destroy does.
    const drainers: string[] = [];
    world.before(({ operation, input }) => {
      const { DocumentName, InstanceIds } = Object(input);
      if (operation === 'SendCommand' && /drain/i.test(DocumentName)) drainers.push(...InstanceIds);
    });
    const originals = idsOf(world, 'a');
    await destroy(world, 'b');
    expect(originals).toHaveLength(3);
    expect(drainers.filter((id) => originals.includes(id))).toEqual([]);
  });

  /** Starts a group whose members stay without a vote. The models would let them join even without `Join`. */
  const startWithoutVote = async (world: World, spec: ReturnType<typeof inShop>) => {
    world.faults.add({ kind: 'slow-join', ms: 3_600_000 });
    await world.commit(spec);
    await world.advance(120);
  };

  story('does not wait for a copy that cannot join', async (world) => {
    await converge(world, inShop('b', 'etcd', [20, 21, 22]));
    await startWithoutVote(world, inShop('copy', 'etcd', [30]));
    expect(await destroy(world, 'b')).toBeLessThan(END_MINUTES + 1);
  });

  story('leaves the cluster at Join its quorum while another group has not joined yet', async (world) => {
    const flavor = { Join: addressesOf([20]) };
    await converge(
      world,
      inShop('a', 'etcd', [20], { flavor: { Cluster: 'old' }, Encryption: 'none' }),
      inShop('b', 'etcd', [30, 31, 32], { flavor }),
    );
    await startWithoutVote(world, inShop('next', 'etcd', [40], { flavor }));
    await destroy(world, 'b');
    expect(clusterOf(world, 'etcd').decides).toBe(true);
  });

  story('removes the members of a group whose Join names only members that are gone', async (world) => {
    await converge(
      world,
      inShop('old', 'etcd', [20], { Encryption: 'none' }),
      inShop('b', 'etcd', [30, 31, 32], { flavor: { Join: addressesOf([20]) } }),
    );
    await destroy(world, 'old');
    await converge(world, inShop('a', 'etcd', [40], { flavor: { Join: addressesOf([30, 31, 32]) } }));
    await destroy(world, 'b');
    expectOnlyA(world);
  });

  const beside = (title: string, before: (world: World) => unknown) =>
    story(`keeps the quorum ${title}`, async (world) => {
      await converge(world, managers('a', 1), managers('b', 3));
      await before(world);
      expect(await destroy(world, 'b')).toBeLessThan(DRAIN_MINUTES + END_MINUTES);
      expectOnlyA(world);
    });
  beside('of a frozen group', (world) => world.api('Group.Freeze', { ID: 'a', Reason: 'an incident' }));
  beside('of an unwatched group', (world) => world.api('Group.Unwatch', { ID: 'a' }));
  beside('if a leaving member is dead', (world) => world.software().kill(idsOf(world, 'b')[0] ?? ''));
  beside('if a leaving member has just been terminated', (world) =>
    world.others.terminate(idsOf(world, 'b')[0] ?? ''),
  );
  beside('if the survivor is cut off for two minutes', (world) => {
    const [id = ''] = idsOf(world, 'a');
    world.software().cutOff(id);
    world.clock.at(world.now() + 120_000, () => world.software().reconnect(id));
  });

  story('waits for survivors that are still joining, and warns of them', async (world) => {
    await converge(world, managers('b', 3));
    await world.commit(managers('a', 3));
    await world.until('a fourth voter', () => clusterOf(world, 'swarm').members.length > 3);
    expect(await plan(world, 'b')).toEqual([
      'destroying b can take the quorum from a: 0 of 3 voters would be healthy. Wait until the members of a are healthy',
    ]);
    await destroy(world, 'b');
    await world.settle('a');
    expectOnlyA(world);
  });
});

describe('a destroy whose voters cannot be removed', () => {
  const ends = (title: string, fault: (world: World) => unknown, warns?: string) =>
    story(`ends after DrainTimeout ${title}`, async (world) => {
      await converge(world, managers('a', 1), managers('b', 3));
      await fault(world);
      await world.advance(360);
      if (warns) expect(await plan(world, 'b')).toEqual([expect.stringContaining(warns)]);
      expect(await destroy(world, 'b')).toBeLessThan(DRAIN_MINUTES + END_MINUTES);
      expect(await destroy(world, 'a')).toBeLessThan(DRAIN_MINUTES);
      expect(await parametersOf(world, 'shop')).toEqual({});
    });
  ends(
    'without a quorum',
    (world) => idsOf(world, 'b').slice(1).map(world.others.terminate),
    'no voter can be removed while the quorum is lost',
  );
  ends('if SendCommand is denied', (world) => world.faults.add({ kind: 'deny', operation: 'SendCommand' }));
  ends(
    'if the survivors are silent',
    (world) => world.software().cutOff(idsOf(world, 'a')[0] ?? ''),
    'can take the quorum from a',
  );

  story('does not wait for survivors that are destroyed meanwhile', async (world) => {
    await converge(world, managers('a', 1), managers('b', 3));
    world.software().cutOff(idsOf(world, 'a')[0] ?? '');
    await world.api('Group.Destroy', { ID: 'b' });
    await world.advance(20);
    expect(await destroy(world, 'a', 'b')).toBeLessThan(END_MINUTES + 1);
    expect(await parametersOf(world, 'shop')).toEqual({});
  });
});

describe('the destroy of voters with volumes', () => {
  const [A, B] = [
    inShop('a', 'etcd', [20], {
      volumes: true,
      flavor: { Join: addressesOf([31, 32]) },
      Encryption: 'required',
    }),
    inShop('b', 'etcd', [31, 32], { volumes: true }),
  ];

  story('keeps them listed, so that both groups return as the same cluster', async (world) => {
    await converge(world, B, A);
    await world.advance(120);
    const { id, members } = clusterOf(world, 'etcd');
    await destroy(world, 'b');
    await destroy(world, 'a');
    await world.commit(B);
    await world.advance(240);
    await world.commit(A);
    await world.advance(300);
    expect(world.software().clusters()).toMatchObject([
      { id, decides: true, members: members.map(() => ({ votes: true, reachable: true })) },
    ]);
  });

  story('warns of the quorum: a terminal asks, and a script needs --yes', async (world) => {
    await converge(world, B, A);
    const warning =
      'destroying b can take the quorum from a: 1 of 3 voters would be healthy, because members with Volumes stay in the member list. Shrink b or grow a first';
    expect(await plan(world, 'b')).toEqual([warning]);
    expect(await plan(world, 'a')).toEqual([]);
    expect(await plan(world, 'a b')).toEqual([
      expect.stringContaining("destroying a deletes its cluster's certificate authority"),
      expect.stringContaining("destroying b deletes its cluster's certificate authority"),
    ]);
    for (const line of ['group destroy b', 'group destroy b --expect 1']) {
      const { asked } = await holdfast(world, line, { types: ['n'] });
      expect(asked.join().replaceAll('\n', ' ')).toContain(warning);
      expect((await world.record('b')).watch).toBe('watched');
    }
    expect((await holdfast(world, 'group destroy b --expect 1')).exitCode).toBe(1);
    expect((await holdfast(world, 'group destroy b --expect 1 --yes')).exitCode).toBe(0);
    expect((await world.record('b')).watch).toBe('destroying');
  });
});

describe('the plan of a destroy', () => {
  story(
    "says that a cluster's data is on no volume, unless another group continues the cluster",
    async (world) => {
      await converge(world, managers('a', 3), managers('b', 1));
      expect(await plan(world, 'b')).toEqual([]);
      expect(await plan(world, 'a b')).toContain(
        "destroying b deletes its cluster's data, which is on no volume",
      );
    },
  );

  story('names the databases that use an etcd, by its name or by its addresses', async (world) => {
    const etcd = (id: string, hosts: readonly number[], flavor = {}) =>
      inShop(id, 'etcd', hosts, { flavor: { Cluster: id, ...flavor }, Encryption: 'none' });
    const Etcd = { Cluster: 'etcd', Addresses: ['10.0.1.99'] };
    for (const spec of [
      etcd('etcd', [9]),
      etcd('other', [91]),
      postgresGroup('db', { flavor: { Etcd } }),
      etcd('next', [50], { Join: addressesOf([91]) }),
    ])
      await world.commit(spec, { Confirm: true });
    expect(await plan(world, 'etcd')).toEqual([
      'the group db (postgres) depends on etcd, and can stop working without it',
    ]);
    expect(await plan(world, 'other')).toEqual([expect.stringContaining('the group next (etcd) depends on')]);
    expect(await plan(world, 'db')).toEqual([]);
    expect(await plan(world, 'etcd db')).toEqual([]);
  });

  story('does not rely on an unwatched group whose instances are gone', async (world) => {
    const Etcd = { Cluster: 'shop', Addresses: ['10.0.1.99'] };
    const [old = ''] = await converge(world, inShop('old', 'etcd', [20]));
    await world.api('Group.Unwatch', { ID: 'old' });
    await world.advance(60);
    await world.commit(inShop('a', 'etcd', [30]));
    await world.commit(postgresGroup('db', { flavor: { Etcd } }), { Confirm: true });
    expect(await plan(world, 'a')).toEqual([]);
    world.others.terminate(old);
    await world.advance(120);
    expect(await plan(world, 'a')).toEqual([
      expect.stringContaining('the group db (postgres) depends on a'),
      expect.stringContaining("deletes its cluster's certificate authority"),
    ]);
  });

  story('names the workers of a swarm only with its last managers', async (world) => {
    await converge(world, managers('a', 1), managers('b', 1), inShop('web', 'swarm/worker', 1));
    expect(await plan(world, 'b')).toEqual([]);
    expect(await plan(world, 'web')).toEqual([]);
    expect((await plan(world, 'a b')).join()).toContain('the group web (swarm/worker) depends on a');
  });
});
