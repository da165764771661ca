import { EC2ServiceException } from '@aws-sdk/client-ec2';
import { describe, expect } from 'vitest';
import { ID, onEc2, type Pets, petDocument, TWO_VOLUMES, withBadData } from '../support/scenario/pet-data.js';
import { petStory } from '../support/scenario/scenario-snapshots.js';
import { stackResource } from '../support/scenario/scenario-stack.js';

const TWO = { volumes: TWO_VOLUMES };
const NEW_IMAGE = { ImageId: 'ami-0def' };
const STALE = { kind: 'stale-read', ms: 100_000, chance: 0.3, operation: 'DescribeVolumes' } as const;
const restore = ({ holdfast }: Pets, words: string) => holdfast(`volume restore ${ID} ${words} --yes`);
const ec2Error = (name: string, httpStatusCode: number) =>
  new EC2ServiceException({
    name,
    message: name,
    $fault: httpStatusCode < 500 ? 'client' : 'server',
    $metadata: { httpStatusCode },
  });
const ranks = ({ world }: Pets) =>
  world.cloud.ec2
    .volumes()
    .flatMap(({ tags }) => tags['holdfast.restored']?.match(/^\d+/) ?? [])
    .join();
const idsInUse = ({ inUse }: Pets) => inUse().map(({ id }) => id);

/** Runs `upset` before the reconciler's step of this number: a write to EC2, or one of the restore's record. */
const atStep = ({ world }: Pets, step: number, upset: () => void) => {
  let steps = 0;
  const stop = world.before(({ function: name, operation, input }) => {
    const isStep =
      /^(CreateVolume|CreateSnapshots|TerminateInstances|CreateTags|RunInstances|AttachVolume)$/.test(
        operation,
      ) ||
      (/^(Update|Transact)/.test(operation) && /"restores"|"zone".*"letter"/.test(JSON.stringify(input)));
    if (name === 'reconcile' && isStep && !Object(input).DryRun && ++steps === step) upset();
  });
  return { stop, wasReached: () => steps >= step };
};

describe('a restore of two volumes, and its undo', () => {
  for (const when of ['before', 'after'] as const)
    petStory(`survive a crash ${when} each step, under stale listings`, async (pets) => {
      const snapshot = await withBadData(pets, TWO);
      const old = idsInUse(pets).join(' ');
      await pets.minutes(2);
      pets.world.faults.add(STALE);
      let step = 0;
      for (let wasReached = true; wasReached; ) {
        step += 1;
        wasReached = false;
        for (const [source, data] of [
          [snapshot, 'good'],
          [old, 'bad'],
        ] as const) {
          const crash = atStep(pets, step, () => pets.world.crash({ function: 'reconcile', call: 1, when }));
          const { exitCode, text } = await restore(pets, source);
          expect([exitCode, pets.served()], `step ${step}: ${text}`).toEqual([0, [data, data]]);
          crash.stop();
          wasReached ||= crash.wasReached();
        }
      }
      expect(step).toBeGreaterThan(9);
      expect(pets.world.cloud.ec2.volumes()).toHaveLength(2 + 2 * step);
    });

  for (const isUndo of [false, true])
    petStory(`count from their tags on if the table is lost at any step; undo: ${isUndo}`, async (pets) => {
      const snapshot = await withBadData(pets, TWO);
      const old = idsInUse(pets);
      const outcomes = new Set<string>();
      const [before, after] = isUndo ? ['good', 'bad'] : ['bad', 'good'];
      for (let step = 1; ; step += 1) {
        await restore(pets, isUndo ? snapshot : old.join(' '));
        await pets.minutes(2);
        pets.world.faults.add(STALE);
        const ranked = ranks(pets);
        let stopAll = () => {};
        const die = () => pets.world.crash({ function: 'reconcile', call: 1, when: 'before' });
        const loss = atStep(pets, step, () => {
          die();
          stopAll = pets.world.before((call) => void (call.function === 'reconcile' && die()));
        });
        await pets.world.api('Volume.Restore', { ID, From: isUndo ? old : [snapshot] });
        await pets.minutes(4);
        loss.stop();
        if (!loss.wasReached()) break;
        await pets.world.loseTable();
        stopAll();
        pets.world.interruptions.clear();
        await pets.start(TWO);
        const data = ranks(pets) === ranked ? before : after;
        expect(pets.served(), `step ${step}`).toEqual([data, data]);
        outcomes.add(String(data));
        pets.world.faults.clear();
      }
      pets.world.faults.clear();
      expect([...outcomes]).toEqual([before, after]);
    });
});

describe('a restore', () => {
  petStory('is named by a commit, and holds through the rollout of that commit', async (pets) => {
    const names = ['main', 'other'];
    await withBadData(pets, { ...TWO, names });
    const { Sets } = await pets.world.api('Volume.Snapshots', { ID });
    const snapshot = Sets.find(({ LogicalID }) => LogicalID === 'other')?.Snapshots[0]?.ID ?? '';
    await pets.world.api('Volume.Restore', { ID, From: [snapshot] });
    const { Plan } = await pets.commit({ ...TWO, names, run: NEW_IMAGE });
    await pets.world.settle(ID, 1_800);
    expect(pets.served()).toEqual(['bad', 'bad', 'good', 'good']);
    expect((await pets.world.record(ID)).rollout).toMatchObject({ status: 'succeeded' });
    expect(Plan).toMatch(new RegExp(`restore of other from .*${snapshot}.* is open`));
  });

  petStory('holds through a failing release and its automatic rollback', async (pets) => {
    const declared = { ...TWO, properties: { Updating: { OnFailure: 'rollback' } } };
    const snapshot = await withBadData(pets, declared);
    const pet = pets.instance();
    await pets.commit({ ...declared, run: { ImageId: 'ami-0bad' } });
    await pets.replacementOf(pet);
    expect(await restore(pets, `${snapshot} --timeout 60m`)).toMatchObject({ exitCode: 0 });
    await pets.world.settle(ID, 3_600);
    expect([pets.served(), pets.running()[0]?.imageId]).toEqual([['good', 'good'], 'ami-0abc']);
  });

  petStory("holds through a user's rollback that is under way", async (pets) => {
    const snapshot = await withBadData(pets, TWO);
    await pets.start({ ...TWO, run: NEW_IMAGE });
    await pets.world.api('Group.Rollback', { ID, Confirm: true });
    await pets.world.advance(20);
    expect(await restore(pets, snapshot)).toMatchObject({ exitCode: 0 });
    await pets.world.settle(ID, 1_800);
    expect([pets.served(), pets.running()[0]?.imageId]).toEqual([['good', 'good'], 'ami-0abc']);
  });

  petStory('is said to end by a commit that abandons one of its volumes', async (pets) => {
    const snapshot = await withBadData(pets, TWO);
    await pets.world.api('Group.Freeze', { ID, Reason: 'think' });
    await restore(pets, snapshot);
    const { Warnings } = await pets.commit({ properties: { Abandon: ['volume wal at /wal'] } });
    await pets.world.api('Group.Thaw', { ID });
    await pets.world.settle(ID, 1_800);
    await pets.start(TWO);
    expect(pets.served()).toEqual(['bad', 'bad']);
    expect(Warnings).toContainEqual(expect.stringMatching(/ends the open restore of main .*"wal"/));
  });

  petStory('in another zone survives the loss of the table before its edit', async (pets) => {
    const snapshot = await withBadData(pets, TWO);
    await restore(pets, `${snapshot} --zone eu-west-1b`);
    await pets.world.loseTable();
    await pets.start({ ...TWO, subnets: ['subnet-2'] });
    expect(pets.served()).toEqual(['good', 'good']);
  });

  petStory('keeps a disk encrypted that its document no longer asks to encrypt', async (pets) => {
    const disk = (Encrypted: boolean) => ({
      volumes: { data: { Mount: '/srv', Ebs: { VolumeSize: 20, Encrypted } } },
    });
    const snapshot = await withBadData(pets, disk(true));
    await pets.world.loseTable();
    await pets.start(disk(false));
    expect(await restore(pets, snapshot)).toMatchObject({ exitCode: 0 });
    expect([pets.served(), pets.inUse()[0]?.encrypted]).toEqual([['good'], true]);
  });

  petStory('keeps a serving pet while EC2 would refuse its successor', async (pets) => {
    const snapshot = await withBadData(pets);
    pets.world.faults.add({ kind: 'deleted', id: 'ami-0abc' });
    const { exitCode, text } = await restore(pets, `${snapshot} --timeout 5m`);
    expect([exitCode, pets.served(), text]).toEqual([4, ['bad'], expect.stringContaining('ami-0abc')]);
    await pets.start({ run: NEW_IMAGE });
    expect(pets.served()).toEqual(['good']);
  });

  petStory('takes the place of an empty volume whose order is open', async (pets) => {
    const snapshot = await withBadData(pets);
    const [lost = ''] = idsInUse(pets);
    pets.world.others.terminate(pets.instance());
    pets.world.others.deleteVolume(lost);
    await pets.minutes(8);
    const stop = pets.world.before(({ operation, input }) => {
      if (operation === 'CreateVolume' && !Object(input).SnapshotId) throw ec2Error('InternalError', 500);
    });
    await pets.holdfast(`volume forget ${ID} ${lost} --yes`);
    await pets.minutes(1);
    expect(await restore(pets, `${snapshot} --timeout 5m`)).toMatchObject({ exitCode: 0 });
    stop();
    await pets.minutes(10);
    expect(pets.served()).toEqual(['good']);
  });

  petStory('follows the forced shutdown of a crashed pet', async (pets) => {
    const snapshot = await withBadData(pets, TWO);
    pets.world.faults.add({ kind: 'stuck-shutdown', ms: 36_000_000, times: 1 });
    await pets.world.api('Group.Freeze', { ID, Reason: 'look first' });
    pets.world.others.crash(pets.instance());
    await pets.minutes(6);
    await restore(pets, snapshot);
    await pets.world.api('Group.Thaw', { ID });
    await pets.minutes(15);
    expect(pets.served()).toEqual(['good', 'good']);
  });
});

describe('a pet that a restore has moved', () => {
  for (const [title, words, moved, key] of [
    ['zone', '', { subnets: ['subnet-2'] }, 'Instance'],
    ['logical ID', ' --pet next', { names: ['next'], properties: { Abandon: ['pet main'] } }, 'Allocation'],
  ] as const)
    petStory(
      `keeps its data and its ${title} in the rollback of the deployment that declares it`,
      async (pets) => {
        const before = petDocument();
        const send = stackResource(pets.world, 'Prod/Db', before, { Wait: 'true' });
        await send('Create');
        await pets.minutes(3);
        const snapshot = pets.snapshots()[0]?.id;
        await restore(pets, `${snapshot}${words || ' --zone eu-west-1b'}`);
        expect(await send('Update', { spec: petDocument(moved) })).toMatchObject({ Status: 'SUCCESS' });
        pets.write('later');
        expect(await send('Update', { spec: before, rollsBack: true })).toMatchObject({ Status: 'SUCCESS' });
        pets.world.others.terminate(pets.instance());
        await pets.minutes(8);
        expect(pets.served()).toEqual(['later']);
        expect(await pets.told('group.not-restored')).toEqual([expect.stringContaining(key)]);
      },
      { allows: () => true },
    );

  petStory('keeps the subnet of its zone in an automatic rollback', async (pets) => {
    const properties = { Updating: { OnFailure: 'rollback' } };
    await restore(pets, `${await withBadData(pets, { properties })} --zone eu-west-1b`);
    await pets.commit({ properties, subnets: ['subnet-2'], run: { ImageId: 'ami-0bad' } });
    await pets.minutes(40);
    expect([pets.served(), pets.running()[0]?.imageId]).toEqual([['good'], 'ami-0abc']);
  });

  /** Moves the pet to another zone, where its instances crash for a while. */
  const moveAndCrash = async (pets: Pets, declared: Parameters<Pets['commit']>[0]) => {
    await restore(pets, `${await withBadData(pets, { ...declared, run: {} })} --zone eu-west-1b`);
    const stop = pets.world.before(() => {
      for (const { id } of pets.running()) pets.world.others.crash(id, 'instance');
    });
    await pets.commit({ ...declared, subnets: ['subnet-2'] });
    await pets.minutes(45);
    stop();
  };

  petStory('returns by itself with the old image after its automatic rollback has failed', async (pets) => {
    await moveAndCrash(pets, { properties: { Updating: { OnFailure: 'rollback' } }, run: NEW_IMAGE });
    const { text } = await pets.holdfast('status');
    await pets.minutes(40);
    expect([pets.served(), pets.running()[0]?.imageId]).toEqual([['good'], 'ami-0abc']);
    expect([text.includes('the rollback failed'), text.includes('add a subnet')]).toEqual([true, false]);
    pets.world.others.terminate(pets.instance());
    await pets.minutes(8);
    expect(pets.served()).toEqual(['good']);
  });

  petStory('returns by itself with a paused release that may have written to its volume', async (pets) => {
    await moveAndCrash(pets, { properties: { Updating: { OnFailure: 'pause' } }, run: NEW_IMAGE });
    const { text } = await pets.holdfast('status');
    expect(text).toMatch(/cannot\s+tell\s+whether/);
    expect(text).not.toContain('add a subnet');
    await pets.world.settle(ID, 2_400);
    expect([pets.served(), pets.running()[0]?.imageId]).toEqual([['good'], NEW_IMAGE.ImageId]);
  });

  petStory('keeps the subnet of its zone in a rollback of the group', async (pets) => {
    await restore(pets, `${await withBadData(pets)} --zone eu-west-1b`);
    await pets.start({ subnets: ['subnet-2'], run: NEW_IMAGE });
    await pets.world.api('Group.Rollback', { ID, Confirm: true });
    await pets.world.settle(ID, 1_800);
    expect([pets.served(), pets.running()[0]?.imageId]).toEqual([['good'], 'ami-0abc']);
  });
});

describe('the wait for a snapshot', () => {
  const ROOT_ONLY = { volumes: {} };

  petStory('ends with a Spot interruption', async (pets) => {
    const run = { InstanceMarketOptions: { MarketType: 'spot' } };
    await pets.start({ ...ROOT_ONLY, run });
    const pet = pets.instance();
    pets.world.faults.add({ kind: 'slow-snapshot', ms: 3_600_000, times: 1 });
    pets.world.software().kill(pet);
    await pets.minutes(6);
    expect(pets.instance()).toBe(pet);
    pets.world.others.interruptSpot(pet);
    expect(await pets.replacementOf(pet)).toBeLessThan(6);
  });

  petStory('needs a person if it keeps a failed pet for long', async (pets) => {
    await pets.start(ROOT_ONLY);
    const pet = pets.instance();
    pets.world.faults.add({ kind: 'slow-snapshot', ms: 86_400_000, times: 1 });
    pets.world.others.crash(pet, 'system');
    await pets.minutes(30);
    expect((await pets.world.view(ID)).State.Problems).toContainEqual(
      expect.objectContaining({
        Cause: expect.stringContaining(`holdfast group destroy-instance ${ID} ${pet}`),
      }),
    );
    await pets.holdfast(`group destroy-instance ${ID} ${pet} --yes`);
    await pets.replacementOf(pet, 15);
  });

  petStory('precedes the forced shutdown of a crashed pet', async (pets) => {
    await pets.start(ROOT_ONLY);
    const pet = pets.instance();
    pets.world.faults.add({ kind: 'slow-snapshot', ms: 20 * 60_000, times: 1 });
    pets.world.faults.add({ kind: 'stuck-shutdown', ms: 36_000_000, times: 1 });
    pets.world.others.crash(pet);
    await pets.minutes(20);
    expect([pets.instance(), pets.taken().at(-1)]).toEqual([pet, 'replacement:pending']);
    await pets.replacementOf(pet, 60);
  });
});

describe('an expiry', () => {
  const properties = { Backup: { Snapshots: { Every: '10m', Keep: 1 } } };

  petStory('that is denied shows in status, until a deletion works', async (pets) => {
    await pets.start({ properties: { Backup: { Snapshots: { Every: '1h', Keep: 1 } } } });
    pets.world.faults.add(onEc2('deny', 'DeleteSnapshot'));
    await pets.minutes(135);
    expect((await pets.holdfast('status')).text).toContain('ec2:DeleteSnapshot');
    expect(await pets.told('snapshot.failed')).toHaveLength(1);
    const oldest = pets.snapshots()[0];
    pets.world.faults.clear();
    await pets.minutes(10);
    expect((await pets.holdfast('status')).text).toContain('All is well');
    expect(pets.snapshots()).not.toContainEqual(oldest);
  });

  for (const refusal of ['InvalidSnapshot.InUse', 'UnauthorizedOperation'])
    petStory(`passes over snapshots that an image or a policy holds: ${refusal}`, async (pets) => {
      await pets.start({ properties });
      await pets.world.api('Group.Freeze', { ID, Reason: 'collect sets' });
      await pets.minutes(45);
      const locked = pets.snapshots().slice(0, 4);
      const stop = pets.world.before(({ operation, input }) => {
        if (operation === 'DeleteSnapshot' && locked.some(({ id }) => id === Object(input).SnapshotId))
          throw ec2Error(refusal, 400);
      });
      await pets.world.api('Group.Thaw', { ID });
      await pets.minutes(25);
      expect(pets.snapshots().length).toBeLessThanOrEqual(locked.length + 2);
      stop();
      await pets.minutes(10);
    });

  petStory('is repeated no faster while its listing fails too', async (pets) => {
    await pets.start({ properties });
    pets.world.faults.add(onEc2('deny', 'DeleteSnapshot'));
    await pets.minutes(30);
    pets.world.faults.add(onEc2('deny', 'DescribeSnapshots'));
    await pets.minutes(15);
    const since = pets.world.now();
    await pets.minutes(15);
    const calls = pets.world.ec2Calls(['reconcile'], since);
    expect(calls.filter(({ operation }) => operation === 'DescribeInstances').length).toBeLessThan(15);
    pets.world.faults.clear();
    await pets.minutes(20);
  });
});
