import { describe, expect } from 'vitest';
import { groupId } from '../../lib/core/base/ids.js';
import { ENVIRONMENT_VARIABLES } from '../../lib/core/deployment.js';
import { ID, onEc2, type Pets, petDocument } from '../support/scenario/pet-data.js';
import { destroy } from '../support/scenario/scenario-destroys.js';
import { petStory } from '../support/scenario/scenario-snapshots.js';
import { stackResource } from '../support/scenario/scenario-stack.js';

const ROOT_ONLY = { volumes: {} };
const NEW_IMAGE = { ImageId: 'ami-0def' };
const every10m = (Keep: number, more = {}) => ({ Backup: { Snapshots: { Every: '10m', Keep } }, ...more });

/** The states of the snapshots of each instance's disks, at the moment of its termination. */
const atTerminations = ({ world, snapshots }: Pets) => {
  const seen: string[][] = [];
  world.before(({ operation }) => {
    if (operation === 'TerminateInstances')
      seen.push(snapshots().map(({ description = '', state }) => `${description.split('/')[0]}:${state}`));
  });
  return seen;
};

describe("a pet's schedule", () => {
  petStory('raises no alarm for a slow first set whose first call was throttled', async (pets) => {
    const { world } = pets;
    world.faults.add(onEc2('throttle', 'CreateSnapshots'));
    await world.commit(petDocument());
    await world.settle(ID, 1_800);
    await pets.minutes(2);
    expect(await pets.told('snapshot.failed')).toHaveLength(1);
    world.faults.clear();
    world.faults.add({ kind: 'slow-snapshot', ms: 100 * 60_000 });
    await pets.minutes(80);
    expect([pets.taken(), pets.alarms()]).toEqual([['scheduled:pending'], []]);
  });

  petStory('goes on in a freeze, deletes nothing there, and expires after the thaw', async (pets) => {
    await pets.start({ properties: every10m(1) });
    const foreign = pets.world.others.snapshotVolume(pets.inUse()[0]?.id ?? '');
    await pets.minutes(0.5);
    await pets.world.api('Group.Freeze', { ID, Reason: 'maintenance' });
    expect(await pets.holdfast(`volume snapshot ${ID}`)).toMatchObject({ exitCode: 0 });
    await pets.minutes(20);
    expect(pets.taken().map((it) => it.split(':')[0])).toEqual([
      'scheduled',
      'other',
      'manual',
      'scheduled',
      'scheduled',
    ]);
    await pets.world.api('Group.Thaw', { ID });
    await pets.minutes(10);
    expect(pets.taken().slice(0, 3)).toEqual(['other:completed', 'manual:completed', 'scheduled:completed']);
    expect(pets.taken().length).toBeLessThanOrEqual(4);
    expect((await pets.holdfast(`volume snapshots ${ID}`)).text).toMatch(
      new RegExp(`${foreign} .* other +completed`),
    );
    expect((await pets.holdfast(`group describe ${ID}`)).text).toMatch(
      /newest snapshot \w+ old; one every 10m, 1 kept/,
    );
    expect((await pets.holdfast(`volume ls ${ID}`)).text).toMatch(/SNAPSHOT\n.* old/);
  });

  petStory('keeps the last good set while sets fail, and reports why', async (pets) => {
    await pets.start({ properties: every10m(1) });
    pets.world.faults.add({ kind: 'snapshot-fails' });
    await pets.minutes(45);
    expect(pets.taken().filter((it) => it.endsWith('completed'))).toHaveLength(1);
    expect(pets.alarms()).toEqual(['backupslate']);
    expect((await pets.holdfast('status')).text).toMatch(/a snapshot of main is overdue.*state error/s);
    expect(await pets.told('snapshot.failed')).toHaveLength(1);
    expect(await pets.holdfast(`volume snapshot ${ID}`)).toMatchObject({ exitCode: 1 });
  });

  petStory('begins after an upgrade, without a commit or an event', async (pets) => {
    await pets.start({ properties: { Backup: { Snapshots: false } } });
    const { store } = pets.world.plane;
    await pets.commit();
    // A reconciler without snapshots has handled that commit, so it has left no timer and no mark.
    const stop = pets.world.before(({ function: name }) => {
      if (name === 'reconcile') pets.world.crash({ function: 'reconcile', call: 1, when: 'before' });
    });
    await pets.world.advance(1);
    stop();
    pets.world.interruptions.clear();
    const { status, fence, wake } = await pets.world.record(ID);
    await store.update(groupId(ID), { status: { ...status, snapshots: undefined }, seen: wake }, { fence });
    await pets.minutes(6);
    expect(pets.taken()).toEqual(['scheduled:completed']);
  });

  petStory(
    'ends with an unwatch, and a destroy lists the snapshots that stay',
    async (pets) => {
      await pets.start({ properties: every10m(1) });
      await pets.world.api('Group.Unwatch', { ID });
      await pets.minutes(15);
      expect(pets.taken()).toEqual(['scheduled:completed']);
      expect(await pets.holdfast(`volume snapshot ${ID}`)).toMatchObject({ exitCode: 1 });
      await pets.start();
      const { text } = await pets.holdfast(`group destroy ${ID} --yes`);
      expect(text).toMatch(/2 snapshots stay, billed until you delete them.*\nSNAPSHOT/);
      await pets.minutes(4);
      expect((await pets.holdfast(`volume snapshots ${ID}`)).text).toMatch(/replacement +completed/);
    },
    {},
  );

  petStory('is stated in the first plan, and needs Abandon to cover a shorter time', async (pets) => {
    expect((await pets.commit()).Plan).toMatch(
      /snapshot every 6h .* keeps 28: about \$0.05 a month for each written GiB/,
    );
    await pets.start();
    await expect(pets.commit({ properties: every10m(28) })).rejects.toThrow(
      '"Abandon": ["28 snapshots every 360m"]',
    );
    await pets.commit({ properties: { Backup: { Snapshots: { Every: '1d', Keep: 7 } } } });
    await expect(
      pets.commit({
        properties: { Backup: { Snapshots: { Every: '1d', Keep: 7 } }, Abandon: ['7 snapshots every 1440m'] },
      }),
    ).rejects.toThrow('still declares');
    expect(await pets.commit({ properties: { Backup: { Snapshots: false } } })).toMatchObject({
      Changed: true,
    });
    expect((await pets.world.record(ID)).rollout).toBeUndefined();
  });

  petStory(
    'serves 45 pets through pages and stale listings',
    async (pets) => {
      pets.world.faults.add({ kind: 'stale-read', ms: 100_000, chance: 0.5, operation: 'DescribeSnapshots' });
      await pets.start({ ...ROOT_ONLY, names: Array.from({ length: 45 }, (_, n) => `p${n}`) });
      await pets.minutes(5);
      expect(pets.snapshots()).toHaveLength(45);
      expect((await pets.world.view(ID)).Snapshots).toEqual({
        EverySeconds: 21_600,
        Keep: 28,
        Newest: expect.any(String),
      });
      expect((await pets.world.api('Volume.Snapshots', { ID })).Sets).toHaveLength(45);
    },
    { cloud: { pages: 'tiny' } },
  );
});

describe('the termination of a pet with Volumes', () => {
  for (const kind of ['deny', 'throttle', 'hang'] as const)
    petStory(`does not wait for a set if the call fails: ${kind}`, async (pets) => {
      await pets.start();
      pets.world.faults.add(onEc2(kind, 'CreateSnapshots'));
      const pet = pets.instance();
      await pets.commit({ run: NEW_IMAGE });
      expect(await pets.replacementOf(pet)).toBeLessThan(3);
      expect((await pets.told('snapshot.failed'))[0]).toContain('last set of main');
    });

  petStory('follows one set without the root disk, and a failing release adds none', async (pets) => {
    await pets.start();
    const seen = atTerminations(pets);
    await pets.commit({ run: { ImageId: 'ami-0bad' } });
    await pets.world.until('the rollback', () => seen.length === 2, 3_600);
    expect(seen).toEqual([
      ['scheduled:completed', 'replacement:pending'],
      ['scheduled:completed', 'replacement:completed'],
    ]);
  });

  petStory('waits for a completed set of a mapped disk, also after one has failed', async (pets) => {
    await pets.start({
      run: { BlockDeviceMappings: [{ DeviceName: '/dev/sdf', Ebs: { VolumeSize: 500 } }] },
    });
    const seen = atTerminations(pets);
    pets.world.faults.add({ kind: 'snapshot-fails', times: 1 });
    pets.world.software().kill(pets.instance());
    await pets.replacementOf(pets.instance());
    expect(seen[0]?.filter((_, index) => index % 2 === 0)).toEqual([
      'scheduled:completed',
      'replacement:error',
      'replacement:completed',
      'replacement:pending',
    ]);
  });

  petStory('keeps its volume in the first set after the loss of the table', async (pets) => {
    await pets.start();
    await pets.world.loseTable();
    await pets.start();
    expect(pets.snapshots().map(({ tags }) => tags['holdfast.volume'])).toEqual(['data', 'data']);
  });
});

describe('the termination of a pet without Volumes', () => {
  petStory('follows a completed set, which the notice and the alarm name for an hour', async (pets) => {
    await pets.start(ROOT_ONLY);
    const seen = atTerminations(pets);
    pets.world.software().kill(pets.instance());
    await pets.replacementOf(pets.instance());
    expect(seen).toEqual([['scheduled:completed', 'replacement:completed', 'replacement:pending']]);
    expect(await pets.told('snapshot.failed')).toEqual([]);
    await pets.minutes(30);
    expect((await pets.holdfast('status')).text.replace(/\s+/g, ' ')).toContain(
      `its disks are in ${pets.snapshots()[1]?.id}`,
    );
    expect(pets.alarms()).toEqual(['groupsdivergent']);
    await pets.minutes(40);
    expect(pets.alarms()).toEqual([]);
  });

  petStory(
    'waits while snapshots are denied, unless a user names the instance or declines them',
    async (pets) => {
      await pets.start(ROOT_ONLY);
      pets.world.faults.add(onEc2('deny', 'CreateSnapshots'));
      const pet = pets.instance();
      pets.world.software().kill(pet);
      await pets.minutes(25);
      expect([pets.instance(), pets.alarms()]).toEqual([pet, expect.arrayContaining(['groupsdivergent'])]);
      expect((await pets.holdfast('status')).text).toMatch(
        /a snapshot has\s+to\s+complete\s+first.*Backup\.Snapshots/s,
      );
      await pets.holdfast(`group destroy-instance ${ID} ${pet} --yes`);
      await pets.replacementOf(pet, 4);
      await pets.minutes(5);
      pets.world.software().kill(pets.instance());
      await pets.commit({ ...ROOT_ONLY, properties: { Backup: { Snapshots: false } } });
      await pets.replacementOf(pets.instance(), 8);
      expect((await pets.holdfast('status')).text).not.toContain('pet replaced');
    },
  );

  petStory(
    "counts a slow set against no deadline, and takes only the next pet's set in advance",
    async (pets) => {
      const declared = {
        ...ROOT_ONLY,
        names: ['a', 'b', 'c'],
        properties: { Updating: { Deadline: '20m', HealthTimeout: '5m' } },
      };
      await pets.start(declared);
      pets.world.faults.add({ kind: 'slow-snapshot', ms: 25 * 60_000, times: 2 });
      await pets.commit({ ...declared, run: NEW_IMAGE });
      await pets.minutes(24);
      expect(pets.taken().filter((it) => it.startsWith('replacement'))).toEqual([
        'replacement:pending',
        'replacement:pending',
      ]);
      const ids = pets
        .snapshots()
        .slice(-2)
        .map(({ id }) => id);
      expect((await pets.holdfast(`group describe ${ID}`)).text).toMatch(new RegExp(ids.join('|')));
      await pets.world.settle(ID, 1_800);
      expect((await pets.world.record(ID)).rollout).toMatchObject({ status: 'succeeded' });
    },
  );

  petStory('does not hold a destroy while the call hangs', async (pets) => {
    await pets.start(ROOT_ONLY);
    pets.world.faults.add(onEc2('hang', 'CreateSnapshots'));
    expect(await destroy(pets.world, ID)).toBeLessThan(4);
  });

  petStory(
    'leaves no snapshots for ever in a loop, but keeps the last of an adopted server',
    async (pets) => {
      const declared = { ...ROOT_ONLY, properties: every10m(1) };
      await pets.start(declared);
      await pets.world.loseTable();
      await pets.start(declared);
      const adopted = pets.snapshots()[0]?.volume;
      for (let round = 0; round < 5; round += 1) {
        await pets.world.api('Group.OverrideBreaker', { ID, For: '1h' });
        pets.world.software().kill(pets.instance());
        await pets.replacementOf(pets.instance());
        await pets.minutes(5);
      }
      const disks = pets.snapshots().map(({ volume }) => volume);
      expect(disks.filter((it) => it === adopted)).toHaveLength(1);
      expect(new Set(disks).size).toBeLessThanOrEqual(3);
    },
  );
});

describe('a deployment that waits for a snapshot', () => {
  petStory(
    'names the snapshot when it times out, and its rollback completes',
    async (pets) => {
      const spec = petDocument(ROOT_ONLY);
      const send = stackResource(pets.world, 'Prod/Db', spec, { Wait: 'true' });
      expect(await send('Create')).toMatchObject({ Status: 'SUCCESS' });
      await pets.minutes(3);
      const pet = pets.instance();
      pets.world.faults.add({ kind: 'slow-snapshot', ms: 3_600_000 });
      const { Status, Reason } = await send('Update', {
        spec: petDocument({ ...ROOT_ONLY, run: NEW_IMAGE }),
        timeoutSeconds: 300,
      });
      expect([Status, Reason]).toEqual([
        'FAILED',
        expect.stringContaining(pets.snapshots()[1]?.id ?? 'a snapshot'),
      ]);
      const since = pets.world.now();
      expect(await send('Update', { spec, rollsBack: true })).toMatchObject({ Status: 'SUCCESS' });
      expect([pets.instance(), pets.world.now() - since < 120_000]).toEqual([pet, true]);
    },
    { allows: () => true },
  );

  petStory(
    'fails once a denial has been repeated, and outlasts a single one',
    async (pets) => {
      const spec = petDocument(ROOT_ONLY);
      const send = stackResource(pets.world, 'Prod/Db', spec, { Wait: 'true' });
      await send('Create');
      await pets.minutes(3);
      pets.world.faults.add({ ...onEc2('deny', 'CreateSnapshots'), times: 1 });
      const next = petDocument({ ...ROOT_ONLY, run: NEW_IMAGE });
      expect(await send('Update', { spec: next })).toMatchObject({ Status: 'SUCCESS' });
      await pets.minutes(3);
      pets.world.faults.add(onEc2('deny', 'CreateSnapshots'));
      const [pet, since] = [pets.instance(), pets.world.now()];
      expect(await send('Update', { spec })).toMatchObject({
        Status: 'FAILED',
        Reason: expect.stringMatching(/a snapshot has to complete first.*UnauthorizedOperation/),
      });
      expect(await send('Update', { spec: next, rollsBack: true })).toMatchObject({ Status: 'SUCCESS' });
      expect(pets.instance()).toBe(pet);
      expect((pets.world.now() - since) / 60_000).toBeLessThan(10);
    },
    { allows: () => true },
  );

  petStory(
    'outlasts a short denial that begins late in the deployment',
    async (pets) => {
      const { clock, faults } = pets.world;
      const two = { ...ROOT_ONLY, names: ['a', 'b'] };
      const send = stackResource(pets.world, 'Prod/Db', petDocument(two), { Wait: 'true' });
      await send('Create');
      await pets.minutes(3);
      // The first pet's set takes seven minutes, so the second pet meets the denial after that.
      faults.add({ kind: 'slow-snapshot', ms: 7 * 60_000 });
      void clock.sleep(60_000).then(() => faults.add(onEc2('deny', 'CreateSnapshots')));
      void clock.sleep(12 * 60_000).then(() => faults.clear());
      const spec = petDocument({ ...two, run: NEW_IMAGE });
      expect(await send('Update', { spec, timeoutSeconds: 1_800 })).toMatchObject({ Status: 'SUCCESS' });
      expect(JSON.stringify(await pets.told('snapshot.failed'))).toContain('UnauthorizedOperation');
    },
    { allows: () => true },
  );
});

describe("the cleanup of a stack's update", () => {
  petStory(
    'keeps pets whose destroy would delete a mapped disk',
    async (pets) => {
      const run = { BlockDeviceMappings: [{ DeviceName: '/dev/sdf', Ebs: { VolumeSize: 500 } }] };
      const send = stackResource(pets.world, 'Prod/Db', petDocument({ run }), { Wait: 'true' });
      await send('Create');
      const { Reason } = await send('Delete', { status: 'UPDATE_COMPLETE_CLEANUP_IN_PROGRESS' });
      expect([Reason, pets.running().length]).toEqual([expect.stringContaining('data outside Volumes'), 1]);
    },
    { allows: () => true },
  );
});

describe('a control plane that only observes', () => {
  petStory('lists snapshots, and takes, deletes and restores none', async (pets) => {
    await pets.start({ properties: every10m(1) });
    await pets.world.api('Group.Freeze', { ID, Reason: 'keep both sets' });
    await pets.minutes(12);
    await pets.world.api('Group.Thaw', { ID });
    pets.world.plane.redeploy({ [ENVIRONMENT_VARIABLES.observeOnly]: 'true' });
    const before = pets.snapshots();
    await pets.minutes(45);
    expect([before.length, pets.snapshots(), pets.alarms()]).toEqual([2, before, []]);
    expect((await pets.holdfast('volume snapshots')).text).toContain(before[0]?.id);
    for (const line of [`snapshot ${ID}`, `restore ${ID} ${before[0]?.id} --yes`])
      expect((await pets.holdfast(`volume ${line}`)).text).toContain('only observes');
  });
});
