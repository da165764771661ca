import { ModifyVolumeCommand } from '@aws-sdk/client-ec2';
import { describe, expect } from 'vitest';
import type { Json } from '../../lib/core/base/json.js';
import { MAX_REPORTED_FULL_DISKS } from '../../lib/core/member/disk-fault.js';
import { holdfast } from '../advice/operator.js';
import { refusing } from '../advice/story.js';
import { completed } from '../support/completed.js';
import { releasedCode } from '../support/released.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf, told } from '../support/scenario/scenario-clusters.js';
import { converge, destroy } from '../support/scenario/scenario-destroys.js';
import { firingAlarms } from '../support/scenario/scenario-site.js';
import { PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import type { World } from '../support/world.js';

type Fields = Record<string, Json>;

const ID = 'g';
const MINUTES = 60;
const CHECKED = { Init: ['#!/bin/sh', 'true'], HealthCheck: { Command: 'true' } };
const KINDS = {
  vanilla: { Mount: '/data', flavor: CHECKED },
  etcd: { Mount: '/var/lib/etcd', flavor: {} },
  zookeeper: { Mount: '/data', flavor: { DataDir: '/data/zk' } },
  mysql: { Mount: '/var/lib/mysql', flavor: { Cluster: ID } },
  postgres: { Mount: '/data', flavor: { Version: 17, Etcd: { Cluster: 'etcd', Addresses: ['10.0.1.91'] } } },
};
type Kind = keyof typeof KINDS;

interface More {
  readonly ids?: readonly string[];
  readonly name?: string;
  readonly run?: Fields;
  readonly flavor?: Fields;
  readonly properties?: Fields;
}

const GROWING = { VolumeSize: 20, MaxVolumeSize: 200 };
const FIXED = { VolumeSize: 20 };
const RELEASE = { run: { ImageId: 'ami-0def' } };
const ALONE = { ids: ['a'] };

const spec = (
  plugin: Kind,
  Ebs: Fields = GROWING,
  { ids = PET_ADDRESSES, name = 'data', ...more }: More = {},
) =>
  pets(ID, ids, {
    plugin,
    flavor: KINDS[plugin].flavor,
    instance: { Volumes: { [name]: { Mount: KINDS[plugin].Mount, Ebs } } },
    ...more,
  });

const volumes = (world: World, name = 'data') =>
  world.cloud.ec2
    .volumes()
    .filter(({ state, tags }) => state !== 'deleted' && tags['holdfast.volume'] === name);
const sizes = (world: World, name?: string) => volumes(world, name).map(({ sizeGib }) => sizeGib);
const holder = (world: World, index = 0) =>
  volumes(world)[index]?.attachment?.instance ?? expect.fail('not attached');
const changes = (world: World) => world.seen.filter(({ operation }) => operation === 'ModifyVolume').length;
const problems = async (world: World) => (await world.view(ID)).State?.Problems ?? [];
const status = async (world: World) => (await holdfast(world, 'status')).out.replace(/\s+/g, ' ');
const plan = async (world: World, Spec: ReturnType<typeof spec>) =>
  JSON.stringify(await world.api('Group.CommitGroup', { Spec, Pretend: true })).replaceAll('\\"', '"');

/** The first volume reaches 91%, and this many minutes pass. */
const fill = async (world: World, minutes = 4) => {
  world.software().setDisk(holder(world), 'nearly-full');
  await world.advance(minutes * MINUTES);
};

const story = (title: string, first: ReturnType<typeof spec>, play: (world: World) => Promise<void>) =>
  scenario(
    title,
    async (world) => {
      await converge(world, first);
      await world.advance(2 * MINUTES);
      await play(world);
    },
    { models: true, alone: true },
  );

describe('a volume that is over 90% full', () => {
  story("grows alone if it is a pet's, before any alarm", spec('vanilla'), async (world) => {
    const members = idsOf(world, ID);
    await fill(world);
    expect([sizes(world), await problems(world)]).toEqual([[34, 20, 20], []]);
    expect(await told(world, ID, 'volume.changed')).toEqual([
      expect.stringContaining('20 GiB gp3 to 34 GiB gp3, because 17 GiB are in use; the limit is 200 GiB'),
    ]);
    await world.advance(20 * MINUTES);
    expect([changes(world), firingAlarms(world), idsOf(world, ID)]).toEqual([1, [], members]);
  });

  for (const kind of ['etcd', 'zookeeper', 'mysql', 'postgres'] as const)
    story(`grows with its peers in a cluster of ${kind}`, spec(kind), async (world) => {
      await fill(world);
      expect([sizes(world), await problems(world), world.books.all().length]).toEqual([[34, 34, 34], [], 3]);
    });

  story(
    'grows once the key is added, without a new instance',
    spec('vanilla', FIXED, ALONE),
    async (world) => {
      await fill(world);
      expect(sizes(world)).toEqual([20]);
      await world.commit(spec('vanilla', GROWING, ALONE));
      await world.advance(4 * MINUTES);
      expect([sizes(world), world.books.all().length]).toEqual([[34], 1]);
    },
  );

  story('brings back a database whose members were all full', spec('postgres'), async (world) => {
    const members = idsOf(world, ID);
    for (const id of members) world.software().setDisk(id, 'full');
    await world.advance(5 * MINUTES);
    expect([sizes(world), members.filter(world.software().serves)]).toEqual([[38, 38, 38], members]);
  });

  story('grows without a quorum, also for a stopped member', spec('etcd'), async (world) => {
    const full = [holder(world, 0), holder(world, 1)];
    world.others.stop(holder(world, 2));
    for (const id of full) world.software().setDisk(id, 'full');
    await world.advance(5 * MINUTES);
    expect([sizes(world), full.filter(world.software().serves)]).toEqual([[38, 38, 38], full]);
  });

  const window = {
    Updating: { MaintenanceWindows: [{ Cron: '0 20 29 2 *', Duration: '1h' }] },
    Protect: true,
  };
  story(
    'grows in a protected group, outside its maintenance window',
    spec('vanilla', GROWING, { ...ALONE, properties: window }),
    async (world) => {
      await fill(world);
      expect(sizes(world)).toEqual([34]);
    },
  );

  story('does not follow a peer that somebody has enlarged', spec('etcd'), async (world) => {
    const command = new ModifyVolumeCommand({ VolumeId: volumes(world)[2]?.id, Size: 500 });
    await completed(world.clock, () => world.cloud.clients('user').ec2.send(command));
    await fill(world);
    expect(sizes(world)).toEqual([34, 34, 500]);
  });
});

describe('a growth that cannot happen', () => {
  story(
    'names MaxVolumeSize at the limit',
    spec('etcd', { ...GROWING, MaxVolumeSize: 30 }),
    async (world) => {
      await fill(world);
      await fill(world, 20);
      expect([sizes(world), firingAlarms(world)]).toEqual([[30, 30, 30], ['groupsdivergent']]);
      expect(await status(world)).toMatch(
        /has 30 GiB, and may not grow beyond 30 GiB.*data.Ebs.MaxVolumeSize/,
      );
      await world.commit(spec('etcd'));
      await world.advance(4 * MINUTES);
      expect([sizes(world), await problems(world)]).toEqual([[52, 52, 52], []]);
    },
  );

  story(
    'leaves the disk nearly full if the last step is small',
    spec('vanilla', { VolumeSize: 100, MaxVolumeSize: 102 }, ALONE),
    async (world) => {
      world.software().fill(holder(world), 95);
      await world.advance(4 * MINUTES);
      expect(await status(world)).toContain('its volume has 102 GiB, and may not grow beyond 102 GiB');
    },
  );

  story('names the freeze, and offers the thaw', spec('vanilla', GROWING, ALONE), async (world) => {
    await world.api('Group.Freeze', { ID, Reason: 'test' });
    await fill(world, 20);
    expect([sizes(world), firingAlarms(world)]).toEqual([[20], ['groupsdivergent']]);
    const text = await status(world);
    expect(text).toContain('grows only after the freeze');
    expect(text).toContain('holdfast thaw g');
    expect(text).not.toContain('VolumeSize');
    await world.api('Group.Thaw', { ID });
    await world.advance(4 * MINUTES);
    expect([sizes(world), await problems(world)]).toEqual([[34], []]);
  });

  story(
    'changes nothing while the control plane only observes',
    spec('vanilla', GROWING, ALONE),
    async (world) => {
      world.plane.redeploy({ HOLDFAST_OBSERVE_ONLY: 'true' });
      await world.advance(2 * MINUTES);
      await fill(world);
      expect(changes(world)).toBe(0);
    },
  );

  story("quotes EC2's refusal, reports it once, and retries within minutes", spec('etcd'), async (world) => {
    const refused = volumes(world)[0]?.id;
    const allow = refusing(
      world,
      'ModifyVolume',
      'IncorrectModificationState',
      (it) => it.VolumeId === refused,
    );
    await fill(world, 25);
    expect([sizes(world), firingAlarms(world)]).toEqual([[20, 34, 34], ['groupsdivergent']]);
    expect(await status(world)).toMatch(/EC2 has refused its last change.*IncorrectModificationState/);
    expect(await told(world, ID, 'volume.failed')).toHaveLength(1);
    allow();
    await world.advance(7 * MINUTES);
    expect([sizes(world), await problems(world)]).toEqual([[34, 34, 34], []]);
  });

  story('holds no rollout while EC2 refuses it', spec('etcd'), async (world) => {
    refusing(world, 'ModifyVolume', 'IncorrectModificationState');
    await fill(world);
    await converge(world, spec('etcd', GROWING, RELEASE));
    expect(world.members(ID).map(({ imageId }) => imageId)).toEqual(Array(3).fill('ami-0def'));
  });

  story('buys one step if the file system does not grow', spec('vanilla', GROWING, ALONE), async (world) => {
    world.software().setDisk(holder(world), 'nearly-full', { grows: false });
    await world.advance(4 * MINUTES);
    expect((await problems(world))[0]?.Steps?.[0]).toMatchObject({ Kind: 'wait' });
    await world.advance(40 * MINUTES);
    expect([sizes(world), changes(world), firingAlarms(world)]).toEqual([[34], 1, ['groupsdivergent']]);
    expect(await status(world)).toMatch(/34 GiB, which the file system does not use yet.*resize2fs/);
  });

  story(
    'is named in the plan of a pet without a health check',
    spec('vanilla', FIXED, ALONE),
    async (world) => {
      const unchecked = spec('vanilla', GROWING, { ...ALONE, flavor: { Init: CHECKED.Init } });
      expect(await plan(world, unchecked)).toContain('MaxVolumeSize has no effect');
      expect(await plan(world, spec('vanilla', GROWING, ALONE))).not.toContain('no effect');
    },
  );
});

describe('a group whose volumes have grown', () => {
  story(
    'shows no drift, and keeps its sizes through a release and its rollback',
    spec('postgres'),
    async (world) => {
      const before = await plan(world, spec('postgres'));
      await fill(world);
      expect(await plan(world, spec('postgres'))).toBe(before);
      await converge(world, spec('postgres', GROWING, RELEASE));
      await world.api('Group.Rollback', { ID, Confirm: true });
      await world.settle(ID, 3_000);
      expect([sizes(world), changes(world)]).toEqual([[34, 34, 34], 3]);
      expect((await holdfast(world, 'volume ls g')).out).toContain('34');
    },
  );

  scenario(
    "passes a stack's update and its rollback",
    async (world) => {
      const first = spec('vanilla', GROWING, ALONE);
      const send = stackResource(world, 'Prod/Db', first, { Wait: 'true' });
      const responses = [await send('Create')];
      await fill(world);
      responses.push(
        await send('Update', { spec: spec('vanilla', { ...GROWING, MaxVolumeSize: 500 }, ALONE) }),
      );
      responses.push(await send('Update', { spec: first, rollsBack: true }));
      expect([responses.map(({ Status }) => Status), sizes(world)]).toEqual([Array(3).fill('SUCCESS'), [34]]);
    },
    { models: true, alone: true },
  );

  const LOW = { ...GROWING, MaxVolumeSize: 25 };
  story(
    'keeps a limit that was raised after the release that is rolled back',
    spec('vanilla', LOW, ALONE),
    async (world) => {
      await converge(world, ...[LOW, GROWING].map((Ebs) => spec('vanilla', Ebs, { ...ALONE, ...RELEASE })));
      await world.api('Group.Rollback', { ID, Confirm: true });
      await world.settle(ID, 3_000);
      await fill(world);
      expect([sizes(world), world.members(ID)[0]?.imageId]).toEqual([[34], 'ami-0abc']);
    },
  );

  story('gives new members that size, even without the key', spec('etcd'), async (world) => {
    await fill(world);
    const five = spec('etcd', FIXED, { ids: [...PET_ADDRESSES, '10.0.1.23', '10.0.1.24'] });
    expect(await plan(world, five)).toMatch(
      /Creating 2 volumes "data" \(34 GiB gp3\).*have at least 34 GiB, and will not grow by themselves/,
    );
    await converge(world, five);
    await fill(world);
    expect(sizes(world)).toEqual(Array(5).fill(34));
    expect(await status(world)).toMatch(/its volume has 34 GiB.*data.Ebs.VolumeSize/);
  });

  story(
    'states the largest bill when the limit or the members change',
    spec('etcd', FIXED),
    async (world) => {
      expect(await plan(world, spec('etcd'))).toContain(
        '3 volumes "data" may grow to 200 GiB when over 90% full, which cannot be undone: then about $48.00 a month',
      );
      await converge(world, spec('etcd'));
      expect(await plan(world, spec('etcd', GROWING, RELEASE))).not.toContain('may grow');
      const ids = [...PET_ADDRESSES, '10.0.1.23', '10.0.1.24'];
      expect(await plan(world, spec('etcd', GROWING, { ids }))).toContain('$80.00 a month');
      expect(await plan(world, spec('etcd', { ...GROWING, VolumeType: 'gp2' }))).toContain('$60.00 a month');
    },
  );

  story('is warned of a new volume that starts smaller', spec('postgres'), async (world) => {
    await fill(world);
    await destroy(world, ID);
    const renamed = (Ebs: Fields) => plan(world, spec('postgres', Ebs, { name: 'other' }));
    expect(await renamed(GROWING)).toContain('"other" starts with 20 GiB, and "data" has 34 GiB');
    expect(await renamed({ ...GROWING, VolumeSize: 34 })).not.toContain('starts with');
    await converge(world, spec('postgres'));
    expect(sizes(world)).toEqual([34, 34, 34]);
  });

  story('is restored from a snapshot with the old VolumeSize', spec('postgres'), async (world) => {
    await fill(world);
    const SnapshotId = world.others.snapshotVolume(volumes(world)[0]?.id ?? '');
    await destroy(world, ID);
    await converge(world, spec('postgres', { ...GROWING, SnapshotId }, { name: 'restored' }));
    expect(sizes(world, 'restored')).toEqual([34, 34, 34]);
  });

  story("plans a restored cluster's new member at its peers' size", spec('postgres'), async (world) => {
    await fill(world);
    const Ebs = { ...GROWING, SnapshotId: world.others.snapshotVolume(volumes(world)[0]?.id ?? '') };
    await destroy(world, ID);
    const three = spec('postgres', Ebs, { name: 'restored' });
    expect(await plan(world, three)).toContain(`3 volumes "restored" of the size of ${Ebs.SnapshotId}`);
    await converge(world, three);
    const four = spec('postgres', Ebs, { name: 'restored', ids: [...PET_ADDRESSES, '10.0.1.23'] });
    expect(await plan(world, four)).toContain('1 volume "restored" (34 GiB gp3) for 10.0.1.23: about $2.72');
  });

  story('gives that size to members that are added when it returns', spec('etcd'), async (world) => {
    await fill(world);
    await destroy(world, ID);
    const five = spec('etcd', GROWING, { ids: [...PET_ADDRESSES, '10.0.1.23', '10.0.1.24'] });
    const planned = await plan(world, five);
    await world.commit(five);
    await world.advance(5 * MINUTES);
    expect([sizes(world), planned]).toEqual([
      Array(5).fill(34),
      expect.stringContaining('Creating 2 volumes "data" (34 GiB gp3)'),
    ]);
  });

  for (const VolumeType of ['gp3', 'st1'])
    story(
      `is restored from a small snapshot to a large ${VolumeType} volume`,
      spec('vanilla', GROWING, ALONE),
      async (world) => {
        const SnapshotId = world.others.snapshotVolume(volumes(world)[0]?.id ?? '');
        await destroy(world, ID);
        const Ebs = { VolumeSize: 500, MaxVolumeSize: 2_000, VolumeType, SnapshotId };
        await converge(world, spec('vanilla', Ebs, { ...ALONE, name: 'restored' }));
        expect(sizes(world, 'restored')).toEqual([500]);
      },
    );
});

describe('release 0.11.0', () => {
  const repairs = async (world: World): Promise<boolean> => {
    world.others.terminate(holder(world));
    await world.advance(6 * MINUTES);
    return world.members(ID).length === 1;
  };

  story('repairs a grown pet once the key is removed', spec('vanilla', GROWING, ALONE), async (world) => {
    await fill(world);
    await converge(world, spec('vanilla', FIXED, ALONE));
    world.plane.deploy(await releasedCode('0.11.0'));
    expect([await repairs(world), sizes(world)]).toEqual([true, [34]]);
  });

  story(
    'lists a destroyed group that had the key, and raises no alarm',
    spec('vanilla', GROWING, ALONE),
    async (world) => {
      await destroy(world, ID);
      world.plane.deploy(await releasedCode('0.11.0'));
      await world.advance(20 * MINUTES);
      expect([(await holdfast(world, 'status')).exitCode, firingAlarms(world)]).toEqual([0, []]);
    },
  );
});

const MANY = Array.from({ length: MAX_REPORTED_FULL_DISKS + 1 }, (_, index) => `pet-${index}`);

story(
  'a volume grows while the status has no room to name another nearly full disk',
  spec('vanilla', GROWING, { ids: MANY }),
  async (world) => {
    const [last = '', ...others] = idsOf(world, ID);
    for (const id of others) world.software().setDisk(id, 'nearly-full', { grows: false });
    await world.advance(14 * MINUTES);
    world.software().setDisk(last, 'nearly-full');
    await world.advance(4 * MINUTES);
    expect(sizes(world)).toEqual(MANY.map(() => 34));
  },
);
