import { describe, expect } from 'vitest';
import { COMMANDS } from '../support/cluster-commands.js';
import { releasedCode } from '../support/released.js';
import { scenario } from '../support/scenario/scenario.js';
import { abandoning } from '../support/scenario/scenario-losses.js';
import { pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const LIVE = ['10.0.1.31', '10.0.1.32', '10.0.1.33'] as const;
const CLONE = ['10.0.1.41', '10.0.1.42', '10.0.1.43'] as const;
const MINUTES = 60_000;

const group = (id: string, addresses: readonly string[], SnapshotId?: string, name = 'data') =>
  pets(id, addresses, {
    plugin: 'cluster',
    flavor: { ...COMMANDS, Quorum: 'leader', Stop: 'stop', Recover: 'recover' },
    instance: {
      Volumes: { [name]: { Mount: '/data', Ebs: { VolumeSize: 20, ...(SnapshotId && { SnapshotId }) } } },
    },
  });

/** Commits a group and waits for it. @returns the response as text. */
const committed = async (world: World, ...spec: Parameters<typeof group>) => {
  const answer = await world.commit(await abandoning(world, group(...spec)), { Confirm: true });
  await world.settle(spec[0], 3_600);
  return JSON.stringify(answer);
};
const volumesOf = (world: World, id: string) =>
  world.cloud.ec2.volumes().filter(({ tags, state }) => tags['infrakit.group'] === id && state !== 'deleted');
const sources = (world: World, id: string) => volumesOf(world, id).map(({ snapshot }) => snapshot ?? 'empty');
const sets = (world: World) => world.software().replication.sets();
const destroy = async (world: World, ID: string) => {
  await world.api('Group.Destroy', { ID });
  await world.clock.advance(10 * MINUTES);
};
const giveUp = async (world: World, ID: string, volumes = volumesOf(world, ID)) => {
  for (const { id, attachment } of volumes) {
    if (attachment) world.cloud.ec2.others.terminate(attachment.instance);
    world.cloud.ec2.others.deleteVolume(id);
  }
  await world.clock.advance(6 * MINUTES);
  for (const { id: Volume } of volumes) await world.api('Volume.Forget', { ID, Volume });
};

/** Starts with the group `live`, which has had more writes since the snapshot of a replica. */
const story = (title: string, play: (world: World, snapshot: string, data: object) => Promise<void>) =>
  scenario(
    title,
    async (world) => {
      await committed(world, 'live', LIVE);
      const snapshot = world.cloud.ec2.others.snapshotVolume(volumesOf(world, 'live')[2]?.id ?? '');
      const { id: set, position } = sets(world)[0] ?? expect.fail();
      await world.clock.advance(2 * MINUTES);
      await play(world, snapshot, { set, position });
    },
    { models: true, alone: true },
  );

describe('a snapshot of a cluster with a leader', () => {
  story('seeds one member of a second group, and no later volume', async (world, snapshot, data) => {
    const before = world.members('live');
    const answer = await committed(world, 'clone', CLONE, snapshot);
    expect(answer).toContain(`Restoring ${snapshot} on ${CLONE[0]}`);
    expect(answer).toContain('may name its old peers');
    expect(sources(world, 'clone')).toEqual([snapshot, 'empty', 'empty']);
    expect(await committed(world, 'clone', CLONE, snapshot)).not.toContain(snapshot);

    await giveUp(world, 'clone', volumesOf(world, 'clone').slice(0, 1));
    await world.settle('clone', 3_600);
    expect(sources(world, 'clone')).toEqual(['empty', 'empty', 'empty']);
    expect(sets(world)).toMatchObject([{ losses: 0 }, { losses: 0, restoredFrom: data }]);
    expect(world.members('live')).toEqual(before);

    // The freeze keeps new volumes back until no old one is on record.
    await world.api('Group.Freeze', { ID: 'clone', Reason: 'all volumes are lost' });
    await giveUp(world, 'clone');
    expect((await world.record('clone')).volumes).toEqual([]);
    await world.api('Group.Thaw', { ID: 'clone' });
    await world.clock.advance(10 * MINUTES);
    expect(new Set(sources(world, 'clone'))).toEqual(new Set(['empty']));
    await destroy(world, 'clone');
  });

  story('founds no empty cluster while the seed vanishes', async (world, snapshot, data) => {
    const fault = world.faults.add({ kind: 'volume-fails' });
    await world.commit(group('clone', CLONE, snapshot));
    await world.clock.advance(5 * MINUTES);
    expect([world.members('clone'), sources(world, 'clone')]).toEqual([[], []]);
    world.faults.remove(fault);
    await world.settle('clone', 3_600);
    expect(sources(world, 'clone')).toEqual([snapshot, 'empty', 'empty']);
    expect(sets(world)).toMatchObject([{ losses: 0 }, { losses: 0, restoredFrom: data }]);
  });

  story('founds no second cluster when a running one is renamed onto new volumes', async (world) => {
    await committed(world, 'live', LIVE, undefined, 'other');
    expect(sets(world)).toMatchObject([{ leader: expect.any(String), losses: 0 }]);
    expect(volumesOf(world, 'live').filter(({ state }) => state === 'in-use')).toHaveLength(3);
  });

  story(
    'restores in place under a new volume name, and the old name brings the old data back',
    async (world, snapshot, data) => {
      await expect(committed(world, 'live', LIVE, snapshot, 'restored')).rejects.toThrow(
        'already has a cluster',
      );
      await destroy(world, 'live');
      await expect(committed(world, 'live', LIVE, snapshot)).rejects.toThrow(/still has vol-.* a new name/);
      await committed(world, 'live', LIVE, snapshot, 'restored');
      const leading = { leader: expect.any(String), losses: 0 };
      expect(sets(world)).toMatchObject([{ leader: undefined }, { ...leading, restoredFrom: data }]);

      await destroy(world, 'live');
      expect(await committed(world, 'live', LIVE, snapshot, 'restored')).toContain('is not restored again');
      const members = world.members('live');
      await committed(world, 'live', LIVE, undefined, 'restored');
      expect(world.members('live')).toEqual(members);

      await destroy(world, 'live');
      expect(await committed(world, 'live', LIVE)).not.toContain('set aside');
      expect(sets(world)).toMatchObject([leading, { leader: undefined }]);
    },
  );

  story('restores a destroyed group whose lost volumes the plan has named', async (world, snapshot, data) => {
    await destroy(world, 'live');
    const ids = volumesOf(world, 'live').map(({ id }) => id);
    for (const id of ids) world.cloud.ec2.others.deleteVolume(id);
    await world.clock.advance(6 * MINUTES);
    const plan = JSON.stringify(
      await world.api('Group.CommitGroup', { Spec: group('live', LIVE), Pretend: true }),
    );
    expect(plan).not.toContain('Creating 3 volumes');
    for (const Volume of ids) {
      expect(plan).toContain(`holdfast volume forget live ${Volume}`);
      await world.api('Volume.Forget', { ID: 'live', Volume });
    }
    await world.clock.advance(2 * MINUTES);
    expect(await world.api('Group.List', {})).toMatchObject({ Groups: [] });
    expect(await committed(world, 'live', LIVE, snapshot)).toContain('Creating 3 volumes');
    expect(sets(world)[1]).toMatchObject({ restoredFrom: data });
  });

  story('recognizes the seed after the loss of the table', async (world, snapshot, data) => {
    await destroy(world, 'live');
    world.faults.add({ kind: 'no-capacity' });
    await world.commit(group('clone', CLONE, snapshot));
    await world.clock.advance(6 * MINUTES);
    expect([sources(world, 'clone'), world.members('clone')]).toEqual([[snapshot], []]);
    await world.loseTable();
    world.faults.clear();
    await committed(world, 'clone', CLONE, snapshot);
    expect(sets(world)).toMatchObject([{ leader: undefined }, { restoredFrom: data }]);
  });

  scenario(
    'restores the data of a group of 0.5.0, whose members the upgrade leaves running',
    async (world) => {
      world.plane.deploy(await releasedCode('0.5.0'));
      await committed(world, 'live', LIVE);
      const before = world.members('live');
      world.plane.deploy();
      await committed(world, 'live', LIVE);
      await committed(
        world,
        'clone',
        CLONE,
        world.cloud.ec2.others.snapshotVolume(volumesOf(world, 'live')[0]?.id ?? ''),
      );
      expect(sets(world)[1]?.restoredFrom?.set).toBe(sets(world)[0]?.id);
      expect(world.members('live')).toEqual(before);
    },
    { models: true, alone: true },
  );

  story('founds no empty cluster while EC2 refuses the seed', async (world, snapshot, data) => {
    const [volume] = volumesOf(world, 'live');
    const spec = JSON.parse(JSON.stringify(group('clone', CLONE, snapshot)));
    spec.Properties.Instance.Properties.Volumes.data.Ebs.VolumeSize = 10;
    await world.commit(spec);
    await world.clock.advance(15 * MINUTES);
    expect([sources(world, 'clone'), world.members('clone')]).toEqual([[], []]);
    expect(JSON.stringify(await world.api('Group.List', {}))).toContain(
      `needs at least ${volume?.sizeGib} GiB`,
    );
    await committed(world, 'clone', CLONE, snapshot);
    expect(sets(world)[1]).toMatchObject({ restoredFrom: data });
  });
});

describe('data that a member sets aside', () => {
  story('is in the plan, in one event, and in the advice for a full disk', async (world) => {
    await committed(world, 'live', LIVE.slice(0, 2));
    const unused = volumesOf(world, 'live').find(({ tags }) => tags['infrakit.logical_id'] === LIVE[2]);
    expect(await committed(world, 'live', LIVE)).toContain(`old data on ${unused?.id} is set aside`);
    const { id = '' } = world.members('live').find(({ privateIp }) => privateIp === LIVE[2]) ?? {};
    world.software().setDisk(id, 'full');
    await world.clock.advance(10 * MINUTES);
    const events = (await world.events('live')).filter(({ event }) => event === 'cluster.data-set-aside');
    expect(events).toMatchObject([{ instance: id }]);
    for (const text of [events, await world.api('Group.List', {})].map((it) => JSON.stringify(it))) {
      expect(text).toContain('1.0 GiB of old data');
      expect(text).toMatch(/sudo rm -r \/data\/\.holdfast-old-\d{8}T\d{6}Z"/);
    }
    world.software().setDisk(id, 'ok');
    await world.settle('live', 3_600);
  });
});
