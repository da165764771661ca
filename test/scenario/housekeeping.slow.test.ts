import { ModifyVolumeCommand, type ModifyVolumeRequest } from '@aws-sdk/client-ec2';
import { describe, expect } from 'vitest';
import type { JsonObject } from '../../lib/core/base/json.js';
import { completed } from '../support/completed.js';
import { releasedCode } from '../support/released.js';
import { scenario } from '../support/scenario/scenario.js';
import { cliIn } from '../support/scenario/scenario-cli.js';
import { cattle, pets } from '../support/scenario/scenario-specs.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import { tableOf } from '../support/scenario/scenario-table.js';
import type { World } from '../support/world.js';

const ALONE = { alone: true, cloud: { pages: 'real' } } as const;
const SUCCESS = { Status: 'SUCCESS' };
const WEB = cattle('web', 1);

const ids = (world: World, group = 'web') => world.members(group).map(({ id }) => id);
const status = (world: World, ...groups: readonly string[]) => cliIn(world, '.')(['status', ...groups]);
const scale = async (world: World, Size: number) => {
  await world.api('Group.SetSize', { ID: 'web', Size });
  await world.settle('web');
  return ids(world);
};
const expectKept = async (world: World, members: readonly string[]) => {
  await world.advance(120);
  expect(ids(world)).toEqual(members);
  expect((await world.view('web')).Watch).toBe('watched');
};
const unwatch = async (world: World, ID = 'web') => {
  await world.api('Group.Unwatch', { ID });
  await world.advance(60);
};
const db = (Ebs: JsonObject = {}) =>
  pets('db', ['a'], { instance: { Volumes: { data: { Mount: '/srv', Ebs: { VolumeSize: 100, ...Ebs } } } } });

describe('a moved construct', () => {
  scenario(
    'is reported as left running until any kind of commit',
    async (world) => {
      const isReported = async () => {
        await world.advance(90);
        return /left running/i.test((await status(world)).text);
      };
      const merge = () => world.api('Group.CommitGroups', { Specs: [WEB], OnlyChanged: true });
      const owner = stackResource(world, 'Shop/Web', WEB);
      await owner('Create');
      await merge();
      for (const commit of [
        merge,
        () => world.commit(WEB),
        () => world.upload('groups/web.json', JSON.stringify(WEB)),
        () => owner('Update', { timeoutSeconds: 960 }),
        () => stackResource(world, 'Third/Web', WEB)('Create'),
      ]) {
        const other = stackResource(world, 'Other/Web', WEB);
        await other('Create');
        await other('Delete');
        await scale(world, 2);
        expect(await isReported()).toBe(true);
        await commit();
        expect(await isReported(), String(commit)).toBe(false);
      }
    },
    ALONE,
  );

  for (const OnDelete of ['destroy', 'free'])
    scenario(
      `keeps its group and a scale, until the last resource is deleted with ${OnDelete}`,
      async (world) => {
        const old = stackResource(world, 'Shop/Web', WEB, { OnDelete });
        const moved = stackResource(world, 'Other/Web', WEB, { OnDelete });
        expect(await old('Create')).toMatchObject({ PhysicalResourceId: 'web' });
        const members = await scale(world, 2);
        // The handler of 0.6.0 ignores the Delete of an ID with a slash.
        const takenOver = { ...SUCCESS, PhysicalResourceId: 'web/taken-over' };
        expect(await moved('Create')).toMatchObject(takenOver);
        expect(await old('Delete')).toMatchObject(SUCCESS);
        await old('Delete');
        await expectKept(world, members);
        expect(await moved('Update', { spec: cattle('web', 2) })).toMatchObject(takenOver);
        expect(await moved('Delete')).toMatchObject(takenOver);
        await world.advance(30);
        expect((await world.record('web')).watch).toBe(OnDelete === 'free' ? 'free' : 'destroyed');
      },
      ALONE,
    );

  for (const ImageId of ['ami-0def', 'ami-0bad'])
    scenario(
      `hands its group back when a move to ${ImageId} is rolled back`,
      async (world) => {
        const old = stackResource(world, 'Shop/Web', WEB, { Wait: 'true' });
        const changed = cattle('web', 1, {
          run: { ImageId },
          properties: { Updating: { HealthTimeout: '4m' } },
        });
        const moved = stackResource(world, 'Shop/TierWeb', changed, { Wait: 'true' });
        await old('Create');
        expect((await moved('Create')).Status).toBe(ImageId === 'ami-0bad' ? 'FAILED' : 'SUCCESS');
        expect(await moved('Delete', { rollsBack: true })).toMatchObject(SUCCESS);
        expect(world.members('web')).toMatchObject([{ imageId: 'ami-0abc' }]);
        expect((await world.api('Group.Inspect', { ID: 'web' })).Spec).toEqual(WEB);
        await old('Delete');
        expect(ids(world)).toEqual([]);
      },
      ALONE,
    );

  for (const origin of ['0.6.0', '0.4.0', 'a restore'] as const)
    scenario(
      `takes an unrecorded resource for the one that declares a group from ${origin}`,
      async (world) => {
        const old = stackResource(world, 'Shop/Web', WEB);
        const moved = stackResource(world, 'Shop/TierWeb', WEB);
        if (origin !== 'a restore') world.plane.deploy(await releasedCode(origin));
        expect(await old('Create', origin === 'a restore' ? {} : { asRelease: origin })).toMatchObject(
          SUCCESS,
        );
        const members = await scale(world, 2);
        world.plane.deploy();
        if (origin === 'a restore') {
          await world.loseTable();
          await world.commit(WEB);
        }
        // A new nested stack is deleted without a rollback's status, and a Delete can be repeated.
        for (const type of ['Create', 'Delete', 'Delete', 'Create'] as const)
          expect(await moved(type)).toMatchObject(SUCCESS);
        await old('Delete');
        await expectKept(world, members);
        await moved('Delete');
        expect(ids(world)).toEqual([]);
      },
      ALONE,
    );

  for (const by of ['a user', 'a stack'])
    scenario(
      `owns a group of 0.6.0 alone after its next update, unless a stack had sent it: from ${by}`,
      async (world) => {
        world.plane.deploy(await releasedCode('0.6.0'));
        await (by === 'a user'
          ? world.commit(WEB)
          : stackResource(world, 'Shop/Web', WEB)('Create', { asRelease: '0.6.0' }));
        const members = await scale(world, 1);
        world.plane.deploy();
        const resource = stackResource(world, 'Other/Web', WEB);
        await resource('Create');
        await resource('Update', { timeoutSeconds: 960 });
        await resource('Delete');
        expect(ids(world)).toEqual(by === 'a user' ? [] : members);
      },
      ALONE,
    );

  scenario(
    'keeps its group when a failed creation is deleted after its successful retry',
    async (world) => {
      const failed = stackResource(world, 'Shop/Web', WEB, { Wait: 'true' });
      expect(await failed('Create', { timeoutSeconds: 15 })).toMatchObject({ Status: 'FAILED' });
      await stackResource(world, 'Shop/Web', WEB)('Create');
      const members = ids(world);
      await failed('Delete');
      await expectKept(world, members);
    },
    ALONE,
  );

  scenario(
    "destroys a user's group that it took over, but not in a rollback",
    async (world) => {
      await world.commit(WEB);
      const members = await scale(world, 2);
      const resource = stackResource(world, 'Shop/Web', WEB);
      await resource('Create');
      await resource('Delete', { rollsBack: true });
      await expectKept(world, members);
      await resource('Create');
      await resource('Delete');
      expect(ids(world)).toEqual([]);
    },
    ALONE,
  );
});

scenario(
  "a new group's plan names its ID's instances and volumes under another control plane's name",
  async (world) => {
    await world.api('Group.CommitGroup', { Spec: db() }, { plane: world.neighbours?.plane });
    await world.advance(90);
    const [volume] = world.cloud.ec2.volumes();
    const { Groups } = await world.api('Group.CommitGroups', { Specs: [db(), WEB] });
    expect(Groups[0]?.Plan).toContain(
      `1 volume of this group ID under control plane "holdfast-b": ${volume?.id}`,
    );
    expect(Groups[0]?.Plan).toContain(
      `"holdfast-b": ${world.books.launchedWith('infrakit.group', 'db')[0]?.id}`,
    );
    expect(Groups.map(({ Plan }) => Plan).join()).not.toContain('Adopting');
    expect((await world.commit(db())).Plan).not.toContain('holdfast-b');
  },
);

describe("a volume's performance", () => {
  const byHand = async (world: World, change: Partial<ModifyVolumeRequest>) => {
    const command = new ModifyVolumeCommand({ ...change, VolumeId: world.cloud.ec2.volumes()[0]?.id });
    await completed(world.clock, () => world.cloud.clients('user').ec2.send(command));
    await world.advance(660);
  };
  const committed = async (world: World, Ebs: JsonObject) => {
    await world.commit(db(Ebs));
    await world.advance(660);
    return world.cloud.ec2.volumes()[0];
  };

  scenario(
    'falls only for the key that a commit removes, and only once',
    async (world) => {
      await committed(world, { Iops: 5_000 });
      await byHand(world, { Throughput: 500 });
      expect(await committed(world, {})).toMatchObject({ iops: 3_000, throughput: 500 });
      await byHand(world, { Iops: 6_000 });
      expect(await committed(world, { VolumeSize: 200 })).toMatchObject({
        sizeGib: 200,
        iops: 6_000,
        throughput: 500,
      });
    },
    ALONE,
  );

  scenario(
    'is not lowered by the default type, by a new type, or by a reset that had nothing to do',
    async (world) => {
      await committed(world, { Iops: 3_000 });
      await committed(world, {});
      await byHand(world, { VolumeType: 'io2', Iops: 9_000 });
      expect(await committed(world, { VolumeSize: 200 })).toMatchObject({
        type: 'io2',
        sizeGib: 200,
        iops: 9_000,
      });
      expect(await committed(world, { VolumeSize: 200, VolumeType: 'gp3' })).toMatchObject({
        type: 'gp3',
        iops: 9_000,
      });
    },
    ALONE,
  );
});

describe('an adoption of more cattle than declared', () => {
  scenario(
    'raises the size, asks before a large scale-in to Max, and refuses an unowned instance',
    async (world) => {
      await world.commit(WEB);
      const members = await scale(world, 4);
      await unwatch(world);
      await expect(
        world.commit(cattle('web', 1, { properties: { Scaling: { Min: 1, Max: 2 } } })),
      ).rejects.toThrow('terminates 2 of the 4');
      const upToThree = cattle('web', 1, { properties: { Scaling: { Min: 1, Max: 3 } } });
      world.others.stop(members[0] ?? '');
      await expect(world.commit(upToThree)).rejects.toThrow('terminates 1 of the 4');
      await world.advance(120);
      world.others.start(members[0] ?? '');
      const other = world.others.launchForeign({ tags: { 'infrakit.group': 'web' } });
      await expect(world.commit(WEB)).rejects.toThrow('declare at least 5');
      world.others.terminate(other);
      expect((await world.commit(WEB)).Plan).toContain('Raising the size from 1 to 4');
      await expectKept(world, members);
    },
    ALONE,
  );

  scenario(
    'keeps the size that a load has given, also with a stand-in',
    async (world) => {
      const Track = [{ Metric: { Namespace: 'App', Name: 'Load', Stat: 'Sum' }, PerInstance: 100 }];
      const publish = () => {
        world.cloud.cloudwatch.put({
          namespace: 'App',
          metric: 'Load',
          dimensions: {},
          at: world.now(),
          value: 280,
        });
        world.clock.at(world.now() + 60_000, publish);
      };
      publish();
      await world.commit(cattle('web', 1, { properties: { Scaling: { Min: 1, Max: 9, Track } } }));
      await world.advance(480);
      const grown = ids(world);
      expect(grown).toHaveLength(3);
      await unwatch(world);
      expect((await world.api('Group.Watch', { ID: 'web' })).Plan).not.toContain('Raising');
      await expectKept(world, grown);
      await world.api('Group.SetAside', {
        ID: 'web',
        Instance: grown[0] ?? '',
        As: 'standby',
        Reason: 'leak',
      });
      await world.advance(240);
      const members = ids(world);
      await unwatch(world);
      expect((await world.api('Group.Watch', { ID: 'web' })).Plan).toContain('from 3 to 4');
      await expectKept(world, members);
    },
    ALONE,
  );
});

describe('tagged instances without a group', () => {
  scenario(
    'are reported with an empty table, until their group is back',
    async (world) => {
      const Properties = { RunInstancesInput: { ImageId: 'ami-0abc', InstanceType: 't3.small' } };
      await world.api('Instance.Provision', {
        Properties,
        Tags: { 'infrakit.group': 'manual', 'infrakit.config.hash': 'own' },
      });
      await world.commit(WEB);
      await world.settle('web');
      await unwatch(world);
      await world.advance(60);
      expect(await status(world)).toEqual({
        exitCode: 0,
        text: expect.stringMatching(/^web: unwatched\n(?: .*\n)+\nIn all/),
      });
      await world.loseTable();
      await world.advance(70);
      const reported = { exitCode: 6, text: expect.stringContaining(`: web (${ids(world)})\n`) };
      expect(await status(world)).toMatchObject(reported);
      world.faults.add({ kind: 'deny', operation: 'DescribeInstances', function: 'sweep', times: 1 });
      await world.advance(60);
      expect(await status(world, 'web')).toMatchObject(reported);
      await world.commit(WEB);
      expect((await status(world)).text).not.toContain('orphaned');
    },
    { except: { deadLetters: true } },
  );
});

describe('a damaged item', () => {
  const expectOthersWork = async (world: World) => {
    for (const line of ['freeze --reason test', 'thaw', 'volume ls', 'group ls'])
      expect(await cliIn(world, '.')(line.split(' ')), line).toMatchObject({ exitCode: 0 });
    await world.api('Group.InspectGroups', {});
    await world.commit(pets('other', ['10.0.1.20']));
    await world.settle('other');
  };
  const OPTIONS = { ...ALONE, except: { deadLetters: true } };

  scenario(
    'of a spec is named, and a commit rewrites it',
    async (world) => {
      await world.commit(WEB);
      const members = await scale(world, 1);
      const item = await tableOf(world).find('web', 'SPEC');
      await tableOf(world).put({ ...item, document: '{' });
      world.plane.redeploy();
      await expect(world.api('Group.Destroy', { ID: 'web' })).rejects.toThrow(`${item.sk}"} is damaged`);
      await expectOthersWork(world);
      await world.advance(300);
      expect((await status(world)).text.replace(/\s/g, '')).toContain(item.sk);
      await world.commit(WEB);
      await expectKept(world, members);
    },
    OPTIONS,
  );

  for (const attribute of ['status', 'history'])
    scenario(
      `of a group without ${attribute} is named, and its deletion and a commit restore the group`,
      async (world) => {
        await world.commit(WEB);
        const members = await scale(world, 2);
        const table = tableOf(world);
        const { [attribute]: _, ...item } = await table.find('web', 'GROUP');
        // The members of an old group were last written under a high fencing number.
        for (const id of members)
          await table.put({ ...(await table.find('web', `INSTANCE#${id}`)), fence: 9_000 });
        await table.put(item);
        await expectOthersWork(world);
        const named = '{"pk":"GROUP#web","sk":"GROUP"} is damaged';
        if (attribute === 'status')
          expect(await status(world)).toMatchObject({ exitCode: 6, text: expect.stringContaining(named) });
        await expect(world.commit(WEB)).rejects.toThrow(named);
        await table.drop(item);
        await world.commit(WEB);
        await expectKept(world, members);
        world.others.impair(members[0] ?? '');
        await world.until('the repair', () => ids(world).some((id) => !members.includes(id)));
        await world.settle('web');
      },
      OPTIONS,
    );
});
