import { CreateTagsCommand } from '@aws-sdk/client-ec2';
import { describe, expect } from 'vitest';
import { addAccountResource } from '../../lib/local/account/account.js';
import { refusal } from '../../lib/local/ec2/errors.js';
import { completed } from '../support/completed.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { addressesOf, converge, destroy, inShop } from '../support/scenario/scenario-destroys.js';
import { parametersOf, writeParameter } from '../support/scenario/scenario-parameters.js';
import { pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const story = (title: string, play: (world: World) => Promise<void>) =>
  scenario(title, play, { models: true, alone: true });

const [OWN, OTHER] = [
  [20, 21, 22],
  [30, 31, 32],
];

describe('the destroy of a copy that has kept its Cluster', () => {
  const copied = (title: string, plugin: string, more: { volumes?: true }, act: (world: World) => unknown) =>
    story(title, async (world) => {
      await converge(world, inShop('a', plugin, OWN, more));
      await world.advance(120);
      world.faults.add({ kind: 'no-capacity' });
      await world.commit(inShop('b', plugin, OTHER, more));
      await act(world);
      await world.advance(60);
      const before = await parametersOf(world, 'shop');
      expect(Object.keys(before)).toEqual(expect.arrayContaining(['cluster', 'ids/ca.key']));
      await destroy(world, 'b');
      expect(await parametersOf(world, 'shop')).toEqual(before);
    });
  const terminate = (world: World) => idsOf(world, 'a').map((id) => world.others.terminate(id));
  const unwatch = (world: World) => world.api('Group.Unwatch', { ID: 'a' });

  copied('keeps the CA and the ID of a running cluster', 'mysql', {}, () => {});
  copied('keeps them for members that return on their volumes', 'etcd', { volumes: true }, terminate);
  copied('keeps them for a cluster that has to be restored from a backup', 'etcd', {}, terminate);
  copied('keeps them for stopped members', 'etcd', {}, (world) =>
    idsOf(world, 'a').map((id) => world.others.stop(id)),
  );
  copied('keeps them for an unwatched group', 'etcd', {}, unwatch);
  copied('keeps them for the volumes of an unwatched group', 'etcd', { volumes: true }, async (world) => {
    await unwatch(world);
    await world.advance(60);
    terminate(world);
  });
});

describe('the destroy of the last group of a cluster', () => {
  story('leaves no parameter after a copy was destroyed first', async (world) => {
    await converge(world, inShop('a', 'etcd', OWN, { volumes: true }));
    world.faults.add({ kind: 'no-capacity' });
    await world.commit(inShop('b', 'etcd', OTHER, { volumes: true }));
    await destroy(world, 'b');
    await destroy(world, 'a');
    expect(await parametersOf(world, 'shop')).toEqual({});
  });

  story('leaves no parameter if its groups are destroyed together', async (world) => {
    const Join = addressesOf([20]);
    await converge(world, inShop('a', 'etcd', [20], { volumes: true }));
    await converge(
      world,
      inShop('b', 'etcd', [30], { volumes: true, flavor: { Join }, Encryption: 'required' }),
    );
    await destroy(world, 'a', 'b');
    expect(await parametersOf(world, 'shop')).toEqual({});
  });

  story('lets a group that was committed meanwhile found a new cluster with the same CA', async (world) => {
    await converge(world, inShop('a', 'etcd', OWN));
    const before = await parametersOf(world, 'shop');
    await world.api('Group.Destroy', { ID: 'a' });
    await world.advance(20);
    await converge(world, inShop('b', 'etcd', OTHER));
    const after = await parametersOf(world, 'shop');
    expect(after.cluster).not.toBe(before.cluster);
    expect(after['ids/ca.key']).toBe(before['ids/ca.key']);
  });
});

describe('a cluster whose group was renamed', () => {
  const [before, after] = [
    inShop('a', 'etcd', OWN, { volumes: true }),
    inShop('b', 'etcd', OWN, { volumes: true, Encryption: 'required' }),
  ];
  /** Follows docs/tasks/git.md#rename-a-group up to the commit. */
  const retag = async (world: World) => {
    const members = await converge(world, before);
    await world.advance(120);
    await world.api('Group.Unwatch', { ID: 'a' });
    await world.advance(60);
    const { volumes = [] } = await world.record('a');
    const Resources = [...members, ...volumes.map(({ id }) => id)];
    const command = new CreateTagsCommand({ Resources, Tags: [{ Key: 'infrakit.group', Value: 'b' }] });
    await completed(world.clock, () => world.cloud.clients('user').ec2.send(command));
    await world.advance(60);
  };

  story('is not warned of its old ID', async (world) => {
    await retag(world);
    const { Plan } = await world.api('Group.CommitGroup', { Spec: after, Pretend: true });
    expect(Plan).not.toContain('cannot join');
    await converge(world, after);
    const { Warnings, KeepsParameters } = await world.api('Group.Destroy', { ID: 'b', Pretend: true });
    expect([Warnings, KeepsParameters]).toEqual([undefined, undefined]);
  });

  story('loses its CA with the new group, also if EC2 fails meanwhile', async (world) => {
    await retag(world);
    await converge(world, after);
    const until = world.now() + 240_000;
    world.before(({ operation, input }) => {
      if (operation === 'DescribeVolumes' && JSON.stringify(input).includes('["a"]') && world.now() < until)
        throw refusal('UnauthorizedOperation', 'You are not authorized to perform this operation.');
    });
    await destroy(world, 'b');
    expect(await parametersOf(world, 'shop')).not.toHaveProperty(['ids/ca.key']);
  });
});

describe('a group that waits while a cluster without a healthy member is destroyed', () => {
  const founds = (title: string, before: (world: World) => Promise<unknown>) =>
    story(`founds a new one if ${title}`, async (world) => {
      await before(world);
      const { cluster } = await parametersOf(world, 'shop');
      expect(cluster).toBeDefined();
      await world.commit(inShop('b', 'etcd', [30]));
      await destroy(world, 'a');
      await world.advance(180);
      expect((await parametersOf(world, 'shop')).cluster).not.toBeOneOf([cluster, undefined]);
    });

  founds('the founder was never healthy', async (world) => {
    world.faults.add({ kind: 'deny', operation: 'SendCommand' });
    await world.commit(inShop('a', 'etcd', OWN));
    await world.advance(120);
  });

  founds('all members were lost long ago', async (world) => {
    for (const id of await converge(world, inShop('a', 'etcd', [20]))) world.others.terminate(id);
    await world.advance(2 * 3_600 + 600);
  });
});

describe('a destroy that waits for a network interface', () => {
  const waiting = async (world: World) => {
    const [address = ''] = addressesOf([20]);
    await addAccountResource(world.cloud, 'network-interfaces', 'eni-0a1', { subnet: 'subnet-1', address });
    const { ID, Properties } = pets('a', [address], { plugin: 'etcd', flavor: { Cluster: 'shop' } });
    const Instance = {
      Plugin: 'aws/ec2-instance',
      Properties: {
        RunInstancesInput: { ImageId: 'ami-0abc', InstanceType: 't3.small' },
        NetworkInterfaceIds: { [address]: 'eni-0a1' },
      },
    };
    await converge(world, { ID, Properties: { ...Object(Properties), Instance } });
    world.faults.add({ kind: 'slow-shutdown', ms: 600_000 });
    await world.api('Group.Destroy', { ID });
    await world.advance(180);
    expect(await parametersOf(world, 'shop')).not.toHaveProperty(['ids/ca.key']);
    expect((await world.record(ID)).watch).toBe('destroying');
  };

  story('keeps the parameters of the next cluster of that name', async (world) => {
    await waiting(world);
    await converge(world, inShop('b', 'etcd', OTHER));
    const founded = await parametersOf(world, 'shop');
    await destroy(world, 'a');
    expect(founded).toHaveProperty(['ids/ca.key']);
    expect(await parametersOf(world, 'shop')).toEqual(founded);
  });

  story('keeps a CA that a user has restored', async (world) => {
    await waiting(world);
    await writeParameter(world, 'shop', 'ids/ca.key', 'restored');
    await destroy(world, 'a');
    expect(await parametersOf(world, 'shop')).toEqual({ 'ids/ca.key': 'restored' });
  });
});

describe('a cluster that is created again', () => {
  const stepOf = async (world: World) => (await parametersOf(world, 'shop'))['ids/encryption'];
  const etcd = (more: Parameters<typeof inShop>[3]) => inShop('a', 'etcd', OWN, more);

  for (const [before, declared, expected, volumes] of [
    ['allowed', 'required', 'required'],
    ['required', 'none', undefined],
    ['allowed', 'required', 'required', true],
    ['allowed', undefined, 'required', true],
  ] as const)
    story(
      `takes the step ${declared ?? 'of a new cluster'} after ${before}${volumes ? ', on its volumes' : ''}`,
      async (world) => {
        await converge(world, etcd({ Encryption: before, ...(volumes && { volumes }) }));
        await world.advance(120);
        await destroy(world, 'a');
        await converge(
          world,
          etcd({ ...(declared && { Encryption: declared }), ...(volumes && { volumes }) }),
        );
        expect(await stepOf(world)).toBe(expected);
      },
    );

  story("ignores the step that an earlier release's destroy has left", async (world) => {
    await writeParameter(world, 'shop', 'ids/encryption', 'allowed');
    await converge(world, etcd({ Encryption: 'required' }));
    expect(await stepOf(world)).toBe('required');
  });

  story('returns on its volumes as it was, and repairs a member', async (world) => {
    const galera = inShop('a', 'mysql', OWN, { volumes: true, Encryption: 'preferred' });
    await converge(world, galera);
    await world.advance(120);
    const { cluster } = await parametersOf(world, 'shop');
    await destroy(world, 'a');
    expect(await parametersOf(world, 'shop')).toEqual({});
    const [member = ''] = await converge(world, galera);
    world.others.terminate(member);
    await world.advance(120);
    await world.settle('a');
    expect(await parametersOf(world, 'shop')).toMatchObject({ cluster, 'ids/encryption': 'preferred' });
  });
});

describe("the plan of a group that names another group's Cluster", () => {
  story('lists the groups no more often for five new clusters than for one', async (world) => {
    const queries = async (...ids: string[]) => {
      const Specs = ids.map((id) => inShop(id, 'swarm/manager', 1, { flavor: { Cluster: id } }));
      const since = world.seen.length;
      await world.api('Group.CommitGroups', { Specs, Pretend: true });
      return world.seen.slice(since).filter(({ operation }) => operation === 'Query').length;
    };
    expect(await queries('a', 'b', 'c', 'd', 'e')).toBe(await queries('f'));
  });

  story('warns if its members cannot join, and only then', async (world) => {
    const warnings = async (...Specs: ReturnType<typeof inShop>[]) => {
      const { Groups } = await world.api('Group.CommitGroups', { Specs, Pretend: true });
      return Groups.flatMap(({ Warnings = [] }) => Warnings.filter((it) => it.includes('cannot join')));
    };
    const [a, b] = [inShop('a', 'mysql', OWN), inShop('b', 'mysql', OTHER)];
    const joining = inShop('b', 'mysql', OTHER, { flavor: { Join: addressesOf(OWN), GaleraName: 'shop' } });
    expect(await warnings(a, b)).toHaveLength(2);
    expect(await warnings(a, joining)).toEqual([]);
    expect(await warnings(inShop('a', 'swarm/manager', 1), inShop('b', 'swarm/manager', 1))).toEqual([]);
    await world.commit(a);
    expect(await warnings(b)).toEqual([
      'group "a" already has the cluster "shop", and the members of this group cannot join it: they know only their own addresses. Name another Cluster, or list its members in Join',
    ]);
    expect(await warnings(inShop('b', 'etcd', OTHER))).toEqual([expect.stringContaining('other software')]);
    expect(await warnings(joining)).toEqual([]);
    expect(await warnings(inShop('b', 'mysql', OTHER, { flavor: { Cluster: 'other' } }))).toEqual([]);
    await world.commit(b);
    expect(await warnings(b)).toEqual([]);
  });
});
