import { describe, expect } from 'vitest';
import { releasedCode } from '../support/released.js';
import { ID, onEc2, type Pets, withBadData } from '../support/scenario/pet-data.js';
import { petStory } from '../support/scenario/scenario-snapshots.js';

const status = async (pets: Pets) => {
  const { text, exitCode } = await pets.holdfast('status');
  return { exitCode, text: text.replace(/\s+/g, ' ') };
};

const states = async ({ world }: Pets) =>
  (await world.api('Group.DescribeGroup', { ID })).RestoreHistory?.map(({ State }) => State);

const manualSnapshot = async (pets: Pets): Promise<string> => {
  await pets.minutes(1);
  return JSON.parse((await pets.holdfast(`volume snapshot ${ID} --json -q`)).text).sets.at(-1).snapshots[0]
    .id;
};

/** Requests a restore that cannot terminate its pet, because EC2 would refuse the successor. */
const holdRestore = async (pets: Pets) => {
  const snapshot = await withBadData(pets);
  await pets.minutes(10);
  const fault = pets.world.faults.add({ kind: 'deleted', id: 'ami-0abc' });
  await pets.world.api('Volume.Restore', { ID, From: [snapshot] });
  return () => pets.world.faults.remove(fault);
};

describe('a restore', () => {
  petStory(
    'is shown from its request until its pet is healthy, and tells where each volume is from',
    async (pets) => {
      const snapshot = await withBadData(pets);
      const { Replaces } = await pets.world.api('Volume.Restore', { ID, From: [snapshot] });
      await pets.world.advance(1);
      const shown: string[] = [];
      while (!(await pets.world.api('Group.DescribeGroup', { ID })).Converged) {
        shown.push((await status(pets)).text);
        await pets.world.advance(10);
      }
      expect(shown.filter((text) => !text.includes('db: restoring'))).toEqual([]);
      expect(shown.at(-1)).toContain(`main has the data of ${snapshot}, and is not healthy yet`);
      expect([pets.served(), await states(pets)]).toEqual([['good'], ['done']]);
      expect((await status(pets)).text).toMatch(/^All is well/);

      const { text } = await pets.holdfast(`volume ls ${ID}`);
      expect(text).toMatch(new RegExp(`it began as ${snapshot} of 2026-01-01 00:0`));
      expect(text).toMatch(/it has the writes until 2026-01-01 00:0.*the undo of the last restore needs it/s);
      expect(text).not.toContain('delete-volume');
      const undo = await pets.world.api('Volume.Restore', { ID, From: Replaces, Pretend: true });
      expect(undo.Plan[0]).toMatch(/gets the data of the volume vol-\w+, which has the writes until 2026/);
    },
  );

  for (const action of ['a restore of one pet', 'a cancelled restore'])
    petStory(`lets an open breaker keep the other pets, after ${action}`, async (pets) => {
      const { world } = pets;
      await pets.start({ names: ['a', 'b', 'c', 'd', 'e', 'f'] });
      const { Sets } = await world.api('Volume.Snapshots', { ID });
      const snapshot = Sets.find(({ LogicalID }) => LogicalID === 'a')?.Snapshots[0]?.ID ?? '';
      const before = pets.running();
      for (const { id } of before) await world.software().kill(id);
      await pets.minutes(8);
      expect((await world.record(ID)).breaker.openSince).toBeDefined();
      const isCancelled = action === 'a cancelled restore';
      if (isCancelled) await world.api('Group.Freeze', { ID, Reason: 'test' });
      const { Replaces } = await world.api('Volume.Restore', { ID, From: [snapshot] });
      if (isCancelled) {
        await world.api('Volume.Restore', { ID, From: Replaces });
        await world.api('Group.Thaw', { ID });
      }
      await pets.minutes(10);
      const terminated = before.filter(({ id }) => !pets.running().some((it) => it.id === id));
      expect(terminated.map(({ tags }) => tags['infrakit.logical_id'])).toEqual(isCancelled ? [] : ['a']);
      expect(await states(pets)).toEqual([isCancelled ? 'cancelled' : 'done']);
    });

  petStory('fails its command when another restore replaces it', async (pets) => {
    const first = await withBadData(pets);
    const second = await manualSnapshot(pets);
    const api = pets.world.api.bind(pets.world);
    let isReplaced = false;
    Object.assign(pets.world, {
      api: async (method: never, params: never) => {
        if (method === 'Group.DescribeGroup' && !isReplaced && (await pets.world.record(ID)).restores) {
          isReplaced = true;
          await api('Volume.Restore', { ID, From: [second] });
        }
        return api(method, params);
      },
    });
    const { exitCode, text } = await pets.holdfast(`volume restore ${ID} ${first} --yes`);
    expect([exitCode, text]).toEqual([1, expect.stringContaining(`a restore from ${second} has replaced`)]);
    expect(await states(pets)).toEqual(['open', 'superseded']);
  });

  petStory('is recorded as cancelled by an unwatch', async (pets) => {
    const snapshot = await withBadData(pets);
    await pets.world.api('Group.Freeze', { ID, Reason: 'test' });
    await pets.world.api('Volume.Restore', { ID, From: [snapshot] });
    await pets.world.api('Group.Unwatch', { ID });
    expect(await states(pets)).toEqual(['cancelled']);
  });

  petStory('refuses an empty option, and a zone that is none', async (pets) => {
    const snapshot = await withBadData(pets);
    for (const option of ['--pet', '--zone']) {
      const { exitCode, text } = await pets.holdfast(`volume restore ${ID} ${snapshot} ${option}  --yes`);
      expect([exitCode, text]).toEqual([2, expect.stringContaining(`${option} is empty`)]);
    }
    const { text } = await pets.holdfast(`volume restore ${ID} ${snapshot} --zone b --yes`);
    expect(text).toContain('"b" is not an availability zone');
    expect(await states(pets)).toBeUndefined();
  });
});

describe('a held restore', () => {
  petStory('fails after ten minutes of service, and does not fire when its obstacle ends', async (pets) => {
    const endObstacle = await holdRestore(pets);
    const instance = pets.instance();
    await pets.minutes(9);
    expect((await status(pets)).text).toMatch(/db: restoring.* fails at .* holdfast volume restore db vol-/);
    expect(await pets.world.api('Group.DescribeGroup', { ID })).toMatchObject({
      Converged: false,
      AwaitsOnlyRestore: true,
    });
    await pets.minutes(2);
    expect(await status(pets)).toEqual({ exitCode: 6, text: expect.stringContaining('db: restore failed') });
    endObstacle();
    await pets.minutes(20);
    expect([pets.instance(), pets.served(), await states(pets)]).toEqual([instance, ['bad'], ['failed']]);
  });

  petStory('leaves no termination behind that the end of a protection would start', async (pets) => {
    const snapshot = await withBadData(pets);
    const instance = pets.instance();
    pets.world.others.protect(instance);
    await pets.world.api('Volume.Restore', { ID, From: [snapshot] });
    await pets.minutes(12);
    expect((await status(pets)).text).toMatch(/^db: restore failed.* 1 converged/);
    pets.world.others.protect(instance, false);
    await pets.minutes(10);
    expect([pets.instance(), pets.served()]).toEqual([instance, ['bad']]);
  });

  petStory('does not count frozen time, nor forget the time before', async (pets) => {
    await holdRestore(pets);
    await pets.minutes(6);
    await pets.world.api('Group.Freeze', { ID, Reason: 'test' });
    await pets.minutes(15);
    await pets.world.api('Group.Thaw', { ID });
    await pets.minutes(3);
    expect(await states(pets)).toEqual(['open']);
    await pets.minutes(2);
    expect(await states(pets)).toEqual(['failed']);
  });

  petStory(
    'fails if no pass has run while its pet served',
    async (pets) => {
      const snapshot = await withBadData(pets);
      const fault = pets.world.faults.add(onEc2('deny', 'DescribeInstances'));
      await pets.world.api('Volume.Restore', { ID, From: [snapshot] });
      await pets.minutes(20);
      pets.world.faults.remove(fault);
      await pets.minutes(5);
      expect([pets.served(), await states(pets)]).toEqual([['bad'], ['failed']]);
    },
    { except: { deadLetters: true } },
  );

  petStory('stays open while its pet is down', async (pets) => {
    const snapshot = await withBadData(pets);
    await pets.world.api('Group.Freeze', { ID, Reason: 'test' });
    await pets.world.software().kill(pets.instance());
    await pets.minutes(5);
    const fault = pets.world.faults.add(onEc2('deny', 'TerminateInstances'));
    await pets.world.api('Volume.Restore', { ID, From: [snapshot] });
    await pets.world.api('Group.Thaw', { ID });
    await pets.minutes(20);
    expect(await states(pets)).toEqual(['open']);
    pets.world.faults.remove(fault);
    await pets.minutes(10);
    expect(pets.served()).toEqual(['good']);
  });
});

describe('a restore in a freeze', () => {
  petStory('is named by `status` and by the thaw, and its failure by `group wait`', async (pets) => {
    const snapshot = await withBadData(pets);
    await pets.world.api('Group.Freeze', { ID, Reason: 'test' });
    await pets.holdfast(`volume restore ${ID} ${snapshot} --yes`);
    await pets.minutes(1);
    const frozen = await status(pets);
    expect(frozen.text).toContain('does not let Holdfast restore the data of main');
    expect(frozen.text).toContain(`the restore of main from ${snapshot} begins at the thaw`);
    pets.world.faults.add(onEc2('deny', 'CreateVolume'));
    expect((await pets.holdfast(`thaw ${ID}`)).text).toContain(
      `restore of main from ${snapshot} in db begins now`,
    );
    await pets.world.advance(10);
    const { exitCode, text } = await pets.holdfast(`group wait ${ID}`);
    expect([exitCode, text]).toEqual([
      3,
      expect.stringContaining('the restore of main in group "db" has failed'),
    ]);
    await pets.minutes(2);
    expect((await pets.holdfast(`group wait ${ID}`)).exitCode).toBe(0);
    expect((await status(pets)).exitCode).toBe(6);
  });
});

describe('the confirmation of a restore', () => {
  petStory(
    'does nothing if it would displace another volume or instance than its plan named',
    async (pets) => {
      const first = await withBadData(pets);
      const second = await manualSnapshot(pets);
      const { BasedOn, Effects } = await pets.world.api('Volume.Restore', {
        ID,
        From: [first],
        Pretend: true,
      });
      await pets.holdfast(`volume restore ${ID} ${second} --yes`);
      await expect(pets.world.api('Volume.Restore', { ID, From: [first], BasedOn, Effects })).rejects.toThrow(
        `The present data stays on ${pets.inUse()[0]?.id}`,
      );
      expect(await states(pets)).toEqual(['done']);
    },
  );

  petStory('does not begin at once if its plan was to wait for a thaw', async (pets) => {
    const From = [await withBadData(pets)];
    await pets.world.api('Group.Freeze', { ID, Reason: 'test' });
    const { BasedOn, Effects } = await pets.world.api('Volume.Restore', { ID, From, Pretend: true });
    await pets.world.api('Group.Thaw', { ID });
    await expect(pets.world.api('Volume.Restore', { ID, From, BasedOn, Effects })).rejects.toThrow('at once');
  });

  petStory('does not turn a cancellation into an undo', async (pets) => {
    const snapshot = await withBadData(pets);
    const { Replaces: From } = await pets.world.api('Volume.Restore', { ID, From: [snapshot] });
    const { BasedOn, Effects } = await pets.world.api('Volume.Restore', { ID, From, Pretend: true });
    await pets.minutes(5);
    await expect(pets.world.api('Volume.Restore', { ID, From, BasedOn, Effects })).rejects.toThrow(
      'nothing was done',
    );
  });
});

petStory('release 0.13.0 repeats no ended restore, and finishes an open one', async (pets) => {
  const first = await withBadData(pets);
  const second = await manualSnapshot(pets);
  await pets.holdfast(`volume restore ${ID} ${first} --yes`);
  await pets.world.api('Group.Freeze', { ID, Reason: 'test' });
  await pets.world.api('Volume.Restore', { ID, From: [second] });
  pets.world.plane.deploy(await releasedCode('0.13.0'));
  await pets.world.api('Group.Thaw', { ID });
  await pets.minutes(15);
  expect([pets.served(), pets.world.cloud.ec2.volumes().length]).toEqual([['bad'], 3]);
});
