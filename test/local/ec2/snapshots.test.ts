import { AttachVolumeCommand, CreateVolumeCommand, type VolumeType } from '@aws-sdk/client-ec2';
import { describe, expect, it } from 'vitest';
import { ec2Snapshots } from '../../../lib/aws/ec2/ec2-snapshots.js';
import { groupId, instanceId, volumeId } from '../../../lib/core/base/ids.js';
import type { NewSnapshotSet } from '../../../lib/ports/snapshots.js';
import { freshEc2, refused } from './setup.js';

const group = groupId('db');
const OWN_TAGS = { 'holdfast.stack': 'ours', 'infrakit.group': 'db', 'holdfast.volume': 'data' };

/** The adapter on the local EC2, and a running instance with one volume. */
const withPet = async (type: VolumeType = 'gp3', tags: Readonly<Record<string, string>> = OWN_TAGS) => {
  const world = freshEc2();
  const { client, clock } = world;
  const instance = instanceId(await world.launchOne());
  const create = (SnapshotId?: string) =>
    client.send(
      new CreateVolumeCommand({
        ...{ AvailabilityZone: 'eu-west-1a', Size: 125, VolumeType: type, SnapshotId },
        TagSpecifications: [
          { ResourceType: 'volume', Tags: Object.entries(tags).map(([Key, Value]) => ({ Key, Value })) },
        ],
      }),
    );
  const { VolumeId = '' } = await create();
  await clock.advance(20_000);
  await client.send(new AttachVolumeCommand({ VolumeId, InstanceId: instance, Device: '/dev/sdp' }));
  await clock.advance(20_000);
  const port = ec2Snapshots({ client, stack: 'ours' });
  const take = (more: Partial<NewSnapshotSet> = {}) =>
    port.take({
      group,
      slot: 'a',
      instance,
      name: `manual/${clock.now()}`,
      hasVolumes: true,
      others: [],
      isYoung: true,
      ...more,
    });
  const states = async () => (await port.ofGroup(group)).map(({ state }) => state);
  return { ...world, port, take, states, create, volume: volumeId(VolumeId) };
};

const refusal = (code: string) => ({ kind: 'refused', reason: expect.stringContaining(code) });

describe('a set of snapshots', () => {
  it('is pending for a minute, and gives a volume its data only from then on', async () => {
    const { clock, ec2, take, states, create, port, volume } = await withPet();
    ec2.formatVolume(volume);
    await take();
    const id = ec2.snapshots()[0]?.id ?? '';
    expect([await states(), await refused(create(id))]).toEqual([['pending'], 'IncorrectState']);
    await clock.advance(60_000);
    await create(id);
    expect(ec2.volumes()[1]).toMatchObject({ snapshot: id, holds: 'data' });
    expect([await port.remove(id), await port.remove(id)]).toEqual([
      { kind: 'deleted' },
      { kind: 'deleted' },
    ]);
    expect(await refused(create(id))).toBe('InvalidSnapshot.NotFound');
  });

  it('has the root disk and other volumes unless they are left out, and fails as a whole', async () => {
    const { clock, ec2, fault, take, states, volume } = await withPet();
    fault({ kind: 'snapshot-fails', times: 1 });
    await take({ hasVolumes: false });
    await clock.advance(60_000);
    expect(await states()).toEqual(['error', 'error']);
    expect(await take({ hasVolumes: false, others: [volume] })).toMatchObject({ ids: [expect.any(String)] });
    const root = volumeId(ec2.snapshots().at(-1)?.volume ?? '');
    expect(await take({ others: [root] })).toEqual(refusal('InvalidParameterValue'));
  });

  it.each([
    ['gp3', 5],
    ['st1', 1],
  ] as const)('is refused within 15 seconds, and while a volume of %s has %d pending', async (type, most) => {
    const { clock, fault, take } = await withPet(type);
    fault({ kind: 'slow-snapshot', ms: 3_600_000 });
    for (let count = 0; count < most; count += 1) {
      expect(await take()).toMatchObject({ kind: 'taken' });
      await clock.advance(14_000);
      expect(await take()).toEqual({ ...refusal('SnapshotCreationPerVolumeRateExceeded'), kind: 'busy' });
      await clock.advance(1_000);
    }
    expect(await take()).toEqual(refusal('ConcurrentSnapshotLimitExceeded'));
  });

  it('is taken without the tags of a volume that leaves no room, and then never counts as young', async () => {
    const { port, take } = await withPet(
      'gp3',
      Object.fromEntries(Array.from({ length: 50 }, (_, n) => [`k${n}`, ''])),
    );
    await take();
    expect((await port.ofGroup(group)).map(({ tags }) => Object.keys(tags).sort())).toEqual([
      ['holdfast.snapshot', 'holdfast.snapshot-of', 'holdfast.snapshot-pet'],
    ]);
  });
});

describe('a listing of snapshots', () => {
  it('has every page, and no snapshot of another group or control plane', async () => {
    const { client, clock, ec2, fault, port, take, volume } = await withPet();
    for (let count = 0; count < 12; count += 1) {
      await take({ slot: count === 0 ? 'b' : 'a' });
      await clock.advance(60_000);
    }
    const foreign = ec2.others.snapshotVolume(volume);
    fault({ kind: 'empty-page', times: 1 });
    expect(await port.ofGroup(group)).toHaveLength(13);
    expect(await port.ofSets(group)).toHaveLength(12);
    expect(await port.ofGroup(groupId('d'))).toEqual([]);
    expect([await port.groupOf(foreign), await port.groupOf('snap-0abc')]).toEqual(['db', undefined]);
    const theirs = ec2Snapshots({ client, stack: 'our' });
    expect([await theirs.ofGroup(group), await theirs.groupOf(foreign)]).toEqual([[], undefined]);
  });

  it('lacks new snapshots and still has deleted ones while it is stale', async () => {
    const { clock, ec2, fault, port, take } = await withPet();
    await take();
    await clock.advance(120_000);
    const id = ec2.snapshots()[0]?.id ?? '';
    await port.remove(id);
    await take();
    fault({ kind: 'read-lag', ms: 90_000 });
    expect(await port.ofGroup(group)).toMatchObject([{ id, state: 'pending' }]);
  });
});
