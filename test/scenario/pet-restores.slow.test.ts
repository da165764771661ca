import { CreateTagsCommand, CreateVolumeCommand, DeleteSnapshotCommand } from '@aws-sdk/client-ec2';
import { describe, expect } from 'vitest';
import { groupId } from '../../lib/core/base/ids.js';
import { completed } from '../support/completed.js';
import { ID, onEc2, type Pets, TWO_VOLUMES, withBadData } from '../support/scenario/pet-data.js';
import { destroy } from '../support/scenario/scenario-destroys.js';
import { petStory } from '../support/scenario/scenario-snapshots.js';

const TWO = { volumes: TWO_VOLUMES };
const restore = ({ holdfast }: Pets, words: string) => holdfast(`volume restore ${ID} ${words} --yes`);
const flat = (text: string) => text.replace(/\s+/g, ' ');

const untilServed = (pets: Pets, ...data: readonly string[]) =>
  pets.world.until(`the data ${data}`, () => pets.served().join() === data.join(), 1_200);

/** The data that a successor gets after the loss of the table. */
const afterLostTable = async (pets: Pets, declared: Parameters<Pets['start']>[0]) => {
  await pets.world.loseTable();
  await pets.start(declared);
  pets.world.others.terminate(pets.instance());
  await pets.minutes(1);
  await pets.world.settle(ID, 1_800);
  return pets.served();
};

describe('a restore', () => {
  petStory(
    'starts at once, and survives a release, a rollback, a destroy and the loss of the table',
    async (pets) => {
      const Updating = { MaintenanceWindows: [{ Cron: '0 2 * * SUN', Duration: '4h' }] };
      const snapshot = await withBadData(pets, { ...TWO, properties: { Protect: true, Updating } });
      const old = pets.inUse().map(({ id }) => id);
      const asked = await pets.holdfast(`volume restore ${ID} ${snapshot}`);
      expect(flat(asked.text)).toMatch(
        new RegExp(`data of 2026-01-01T00:0.*stays on ${old.join(', ')}.*Revision 1.*give --yes`),
      );
      const since = pets.world.seen.length;
      await pets.world.api('Volume.Restore', { ID, From: [snapshot], Pretend: true }, { alias: 'read' });
      expect(
        pets.world.seen.slice(since).filter(({ operation }) => !/^(Describe|Get|Query)/.test(operation)),
      ).toEqual([]);
      expect((await pets.world.record(ID)).restores).toBeUndefined();
      const began = pets.world.now();
      expect(await restore(pets, snapshot)).toMatchObject({ exitCode: 0 });
      expect([pets.served(), pets.world.now() - began < 240_000]).toEqual([['good', 'good'], true]);
      pets.write('later');
      await pets.start({ ...TWO, run: { ImageId: 'ami-0def' } });
      await pets.world.api('Group.Rollback', { ID, Confirm: true });
      await pets.start(TWO);
      expect(pets.served()).toEqual(['later', 'later']);
      expect(await afterLostTable(pets, TWO)).toEqual(['later', 'later']);
      await restore(pets, old.join(' '));
      await destroy(pets.world, ID);
      await pets.world.loseTable();
      await pets.start(TWO);
      expect(pets.served()).toEqual(['bad', 'bad']);
    },
  );

  petStory('refuses what it cannot restore, and says what to change', async (pets) => {
    const snapshot = await withBadData(pets, { ...TWO, names: ['10.0.1.30', '10.0.1.31'] });
    const { Sets } = await pets.world.api('Volume.Snapshots', { ID });
    const own = Sets.filter(({ LogicalID }) => LogicalID === '10.0.1.30').map(
      ({ Snapshots }) => Snapshots[0]?.ID,
    );
    const other = Sets.find(({ LogicalID }) => LogicalID === '10.0.1.31')?.Snapshots[0]?.ID;
    const lone = pets.world.others.snapshotVolume(pets.inUse()[0]?.id ?? '');
    await pets.minutes(0.5);
    await pets.world.api('Volume.Snapshot', { ID, Pet: '10.0.1.30' });
    await pets.minutes(0.3);
    const refusals = {
      'snap-0abc': 'has no snapshot or volume "snap-0abc"',
      [`${own[0]} ${other}`]: 'both for the volume "data"',
      [own.join(' ')]: 'both for the volume "data"',
      [lone]: 'or give --only',
      [`${lone} --only --zone eu-west-1b`]: 'would stay in eu-west-1a',
      [`${snapshot} --zone eu-west-1b`]: 'give --pet with an address in eu-west-1b',
      [`${snapshot} --pet a/b`]: 'must be a logical ID',
      [pets.snapshots().at(-1)?.id ?? '']: 'is in the state pending',
    };
    for (const [words, why] of Object.entries(refusals))
      expect(flat((await restore(pets, words)).text), words).toContain(why);
    expect(pets.world.cloud.ec2.volumes()).toHaveLength(4);
  });

  for (const [title, upset, why] of [
    [
      'EC2 deletes its new volume',
      (pets: Pets) => pets.world.faults.add({ kind: 'volume-fails', times: 1 }),
      'KMS key',
    ],
    [
      'EC2 keeps throttling',
      (pets: Pets) => pets.world.faults.add(onEc2('throttle', 'CreateVolume')),
      'RequestLimitExceeded',
    ],
  ] as const)
    petStory(`fails, and leaves the pet untouched, if ${title}`, async (pets) => {
      const snapshot = await withBadData(pets, TWO);
      const pet = pets.instance();
      upset(pets);
      expect(await restore(pets, snapshot)).toMatchObject({
        exitCode: 1,
        text: expect.stringContaining(why),
      });
      expect([pets.instance(), pets.served()]).toEqual([pet, ['bad', 'bad']]);
      expect(await afterLostTable(pets, TWO)).toEqual(['bad', 'bad']);
    });

  petStory(
    'is ordered in a freeze, precedes the repair at the thaw, and ranks a copy that has no rank',
    async (pets) => {
      const snapshot = await withBadData(pets);
      const { ec2 } = pets.world.cloud.clients('user');
      const { tags, zone } = pets.inUse()[0] ?? expect.fail('no volume');
      await pets.world.api('Group.Freeze', { ID, Reason: 'encrypt' });
      pets.world.software().kill(pets.instance());
      const copy = await completed(pets.world.clock, async () => {
        const { VolumeId = '' } = await ec2.send(
          new CreateVolumeCommand({ SnapshotId: snapshot, AvailabilityZone: zone, Encrypted: true }),
        );
        await ec2.send(
          new CreateTagsCommand({
            Resources: [VolumeId],
            Tags: Object.entries(tags).map(([Key, Value]) => ({ Key, Value })),
          }),
        );
        return VolumeId;
      });
      await pets.minutes(1);
      expect((await restore(pets, copy)).text).toContain('begins when you thaw');
      await pets.minutes(15);
      expect(pets.served()).toEqual(['bad']);
      await pets.world.api('Group.Thaw', { ID });
      await untilServed(pets, 'good');
      expect(await pets.told('instance.destroyed')).toEqual([
        expect.stringContaining('its volumes are restored'),
      ]);
      expect(await afterLostTable(pets, {})).toEqual(['good']);
    },
  );

  petStory(
    'is cancelled by the volumes in service, and lets the repair go on if its snapshot is gone',
    async (pets) => {
      const snapshot = await withBadData(pets);
      const [pet, own] = [pets.instance(), pets.inUse()[0]?.id ?? ''];
      await pets.world.api('Group.Freeze', { ID, Reason: 'think' });
      await restore(pets, snapshot);
      expect((await restore(pets, own)).text).toContain('is cancelled');
      expect((await restore(pets, own)).text).toContain('has these volumes already');
      await restore(pets, snapshot);
      await completed(pets.world.clock, () =>
        pets.world.cloud.clients('user').ec2.send(new DeleteSnapshotCommand({ SnapshotId: snapshot })),
      );
      pets.world.software().kill(pet);
      await pets.world.api('Group.Thaw', { ID });
      await pets.replacementOf(pet);
      await untilServed(pets, 'bad');
      expect(await pets.told('volume.not-restored')).toEqual([
        expect.stringContaining('cancelled'),
        expect.stringContaining('InvalidSnapshot.NotFound'),
      ]);
    },
  );

  petStory('ends if a commit drops its volume meanwhile', async (pets) => {
    const snapshot = await withBadData(pets, TWO);
    await pets.world.api('Group.Freeze', { ID, Reason: 'think' });
    await restore(pets, snapshot);
    await pets.commit({ properties: { Abandon: ['volume wal at /wal'] } });
    await pets.world.api('Group.Thaw', { ID });
    await pets.minutes(4);
    expect([pets.served(), await pets.told('volume.not-restored')]).toEqual([
      ['bad'],
      [expect.stringContaining('"wal" is no longer declared')],
    ]);
  });

  petStory('ends if the rollback of an upgrade has left it open', async (pets) => {
    const snapshot = await withBadData(pets);
    await pets.world.api('Group.Freeze', { ID, Reason: 'upgrade' });
    await restore(pets, snapshot);
    await pets.minutes(15);
    const { status, fence } = await pets.world.record(ID);
    await pets.world.plane.store.update(
      groupId(ID),
      { status: { ...status, snapshots: undefined } },
      { fence },
    );
    await pets.world.api('Group.Thaw', { ID });
    await pets.minutes(4);
    expect([pets.served(), (await pets.told('volume.not-restored')).length]).toEqual([['bad'], 1]);
  });

  petStory(
    'launches no pet while its tag is denied, times out with 4, and can still be undone',
    async (pets) => {
      const snapshot = await withBadData(pets);
      const own = pets.inUse()[0]?.id;
      pets.world.faults.add(onEc2('deny', 'CreateTags'));
      expect(await restore(pets, `${snapshot} --timeout 6m`)).toMatchObject({
        exitCode: 4,
        text: expect.stringContaining('tagging volumes'),
      });
      expect(pets.running()).toEqual([]);
      expect(await restore(pets, `${own}`)).toMatchObject({ exitCode: 0 });
      expect(pets.served()).toEqual(['bad']);
    },
  );

  petStory(
    'replaces a deleted volume, and `volume forget` names the volume that would follow',
    async (pets) => {
      const snapshot = await withBadData(pets);
      const first = pets.inUse()[0]?.id;
      await restore(pets, snapshot);
      await restore(pets, snapshot);
      const [, second, third = ''] = pets.world.cloud.ec2.volumes().map(({ id }) => id);
      pets.world.others.deleteVolume(third);
      await pets.minutes(8);
      const { text } = await pets.holdfast(`volume forget ${ID} ${third}`);
      expect([text.includes(second ?? ''), text.includes(first ?? '')]).toEqual([true, false]);
      expect(await restore(pets, snapshot)).toEqual({
        exitCode: 0,
        text: expect.not.stringMatching(/stays on|To undo/),
      });
      expect(pets.served()).toEqual(['good']);
    },
  );

  petStory('keeps the last of several quick restores under stale reads', async (pets) => {
    const snapshot = await withBadData(pets, TWO);
    const old = pets.inUse().map(({ id }) => id);
    await pets.minutes(4);
    pets.world.faults.add({ kind: 'stale-read', ms: 200_000, chance: 0.5, operation: 'DescribeVolumes' });
    expect(await restore(pets, snapshot)).toMatchObject({ exitCode: 0 });
    expect(pets.served()).toEqual(['good', 'good']);
    expect(await restore(pets, old.join(' '))).toMatchObject({ exitCode: 0 });
    pets.world.faults.clear();
    expect(await afterLostTable(pets, TWO)).toEqual(['bad', 'bad']);
    expect(pets.world.cloud.ec2.volumes()).toHaveLength(4);
  });

  for (const [title, names, words, next] of [
    ['a name', ['main'], '', ['main']],
    ['an address', ['10.0.1.30'], ' --pet 10.0.2.30', ['10.0.2.30']],
  ] as const)
    petStory(
      `in another zone does not wait for the failed one: a pet with ${title}`,
      async (pets) => {
        const snapshot = await withBadData(pets, { names });
        pets.world.faults.add({ kind: 'slow-shutdown', ms: 3_600_000 });
        pets.world.others.crash(pets.instance(), 'system');
        await pets.minutes(8);
        const { exitCode, text } = await restore(pets, `${snapshot} --zone eu-west-1b${words}`);
        expect([exitCode, flat(text)]).toEqual([
          0,
          expect.stringMatching(/until you commit this edit: .*subnet of \S+ in eu-west-1b/),
        ]);
        const Abandon = [`pet ${names[0]}`];
        await pets.commit({
          names: next,
          subnets: ['subnet-2'],
          properties: words === '' ? {} : { Abandon },
        });
        await pets.minutes(12);
        expect(pets.served()).toEqual(['good']);
        expect(flat((await pets.holdfast('status')).text)).not.toContain('main gets no new instance');
      },
      { except: { ceilings: true } },
    );
});

describe('a restore whose reconciler stops at one of its writes', () => {
  const WRITES = ['CreateVolume', 'CreateSnapshots', 'TerminateInstances', 'CreateTags', 'RunInstances'];

  for (const operation of WRITES)
    petStory(`goes on after a crash that follows ${operation}`, async (pets) => {
      const snapshot = await withBadData(pets, TWO);
      const stop = pets.world.before((call) => {
        if (call.operation !== operation || Object(call.input).DryRun) return;
        pets.world.crash({ function: 'reconcile', call: 1, when: 'after' });
        stop();
      });
      expect(await restore(pets, snapshot)).toMatchObject({ exitCode: 0 });
      expect([pets.served(), pets.world.cloud.ec2.volumes().length]).toEqual([['good', 'good'], 4]);
    });

  for (const [operation, data] of [
    ['CreateTags', 'bad'],
    ['RunInstances', 'good'],
  ] as const)
    petStory(`has only ${data} data if the table is lost before ${operation}`, async (pets) => {
      const snapshot = await withBadData(pets, TWO);
      let isStopped = false;
      const stop = pets.world.before((call) => {
        isStopped ||= call.operation === operation && !Object(call.input).DryRun;
        if (isStopped && call.function === 'reconcile')
          pets.world.crash({ function: 'reconcile', call: 1, when: 'before' });
      });
      await pets.world.api('Volume.Restore', { ID, From: [snapshot] });
      await pets.world.until(operation, () => isStopped);
      await pets.world.loseTable();
      stop();
      pets.world.interruptions.clear();
      await pets.start(TWO);
      expect(pets.served()).toEqual([data, data]);
    });
});
