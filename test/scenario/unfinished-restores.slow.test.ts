import { describe, expect } from 'vitest';
import {
  denySecondVolume,
  ID,
  loseAll,
  onEc2,
  type Pets,
  TWO_VOLUMES,
  withBadData,
} from '../support/scenario/pet-data.js';
import { petStory } from '../support/scenario/scenario-snapshots.js';

const TWO = { volumes: TWO_VOLUMES };
const restore = ({ holdfast }: Pets, words: string) => holdfast(`volume restore ${ID} ${words} --yes`);
const status = async ({ holdfast }: Pets) => (await holdfast('status')).text.replace(/\s+/g, ' ');
const pendingIds = ({ world }: Pets) =>
  world.cloud.ec2
    .volumes()
    .filter(({ tags, state }) => tags['holdfast.restored'] === 'pending' && state === 'available')
    .map(({ id }) => id);

/** Loses the pet's instance and the table, and commits the group again. @returns the commit's plan. */
const planAfterLoss = async (pets: Pets) => {
  for (const { id } of pets.running()) pets.world.others.terminate(id);
  await pets.world.loseTable();
  await pets.minutes(6);
  const { Plan } = await pets.commit(TWO);
  await pets.minutes(7);
  return Plan;
};

/** Restores both volumes, and then deletes the restored volume "wal". @returns its ID. */
const deleteRestoredWal = async (pets: Pets, { keepsReplaced }: { keepsReplaced: boolean }) => {
  const snapshot = await withBadData(pets, TWO);
  const replaced = pets.inUse();
  await restore(pets, snapshot);
  const wal = pets.inUse()[1]?.id ?? '';
  pets.world.others.terminate(pets.instance());
  for (const id of [wal, ...(keepsReplaced ? [] : replaced.map((it) => it.id))])
    pets.world.others.deleteVolume(id);
  await pets.minutes(8);
  return wal;
};

describe('a pet without records', () => {
  for (const [successor, keepsReplaced] of [
    ['empty', false],
    ['bad', true],
  ] as const)
    petStory(`starts with the ${successor} successor of a forgotten volume of its restore`, async (pets) => {
      await pets.holdfast(`volume forget ${ID} ${await deleteRestoredWal(pets, { keepsReplaced })} --yes`);
      await pets.world.settle(ID, 1_800);
      expect(pets.served().sort()).toEqual([successor, 'good']);
      expect(await planAfterLoss(pets)).toContain('Adopting 2 volumes');
      expect(pets.served().sort()).toEqual([successor, 'good']);
    });

  petStory('starts after a volume is forgotten while EC2 denies tags', async (pets) => {
    const wal = await deleteRestoredWal(pets, { keepsReplaced: true });
    pets.world.faults.add(onEc2('deny', 'CreateTags'));
    await pets.holdfast(`volume forget ${ID} ${wal} --yes`);
    await pets.minutes(5);
    expect(pets.served().sort()).toEqual(['bad', 'good']);
    pets.world.faults.clear();
  });

  petStory('is promised no volume while it lacks a restored one, and status ends its wait', async (pets) => {
    await deleteRestoredWal(pets, { keepsReplaced: false });
    expect(await planAfterLoss(pets)).not.toMatch(/Creating|Adopting/);
    expect(pets.running().length).toBe(0);
    const [command = ''] = /volume restore \w+ vol-\w+ --only/.exec(await status(pets)) ?? [];
    expect(await pets.holdfast(`${command} --yes`)).toMatchObject({ exitCode: 0 });
    expect(pets.served()).toEqual(['good', 'empty']);
    await planAfterLoss(pets);
    expect(pets.served()).toEqual(['good', 'empty']);
  });

  petStory('is told by the plan that its snapshots may keep a volume from being created', async (pets) => {
    await withBadData(pets, TWO);
    const wal = pets.inUse()[1]?.id ?? '';
    pets.world.others.terminate(pets.instance());
    pets.world.others.deleteVolume(wal);
    expect(await planAfterLoss(pets)).toMatch(/main gets no new volume "wal" if its snapshots show/);
    await pets.holdfast(`volume forget ${ID} ${wal} --yes`);
    await pets.world.settle(ID, 1_800);
  });

  petStory('does not start on half of a failed restore, and a restore ends its wait', async (pets) => {
    const snapshot = await withBadData(pets, TWO);
    denySecondVolume(pets);
    expect(await restore(pets, `${snapshot} --pet copy`)).toMatchObject({ exitCode: 1 });
    const [half = ''] = pendingIds(pets);
    const { Plan, Warnings } = await pets.commit({ ...TWO, names: ['main', 'copy'] });
    await pets.minutes(4);
    expect(pets.served()).toEqual(['bad', 'bad']);
    expect([Plan, Warnings]).toEqual([
      expect.not.stringContaining('Adopting'),
      [expect.stringMatching(`copy cannot launch: ${half}`)],
    ]);
    expect(await status(pets)).toMatch(new RegExp(`${half} .* restore that has not.*volume restore ${ID}`));
    expect((await pets.holdfast(`volume ls ${ID}`)).text).toMatch(new RegExp(`${half} .* unused`));
    expect(await restore(pets, `${snapshot} --pet copy`)).toMatchObject({ exitCode: 0 });
    expect(pets.served()).toEqual(['bad', 'bad', 'good', 'good']);
  });

  petStory('is not reported as restored after a failure that has left all its volumes', async (pets) => {
    const snapshot = await withBadData(pets);
    pets.world.faults.add({ kind: 'volume-fails', state: 'error', times: 1 });
    expect(await restore(pets, `${snapshot} --pet copy`)).toMatchObject({ exitCode: 1 });
  });

  petStory('does not mix a pending volume with an old one, unless a user names both', async (pets) => {
    const snapshot = await withBadData(pets, TWO);
    const [data = '', wal] = pets.inUse().map(({ id }) => id);
    denySecondVolume(pets);
    await restore(pets, snapshot);
    await loseAll(pets, [{ id: data }]);
    expect(pets.running().length).toBe(0);
    expect(await restore(pets, `${pendingIds(pets)} ${wal}`)).toMatchObject({ exitCode: 0 });
    expect(pets.served()).toEqual(['bad', 'good']);
  });

  petStory('does not mix a restored volume with the predecessor of a deleted one', async (pets) => {
    const snapshot = await withBadData(pets, TWO);
    const old = pets.inUse().map(({ id }) => id);
    await restore(pets, snapshot);
    await loseAll(pets, pets.inUse().slice(1));
    expect(pets.running().length).toBe(0);
    expect(await status(pets)).toContain('was restored together with a volume "wal"');
    expect(await restore(pets, old.join(' '))).toMatchObject({ exitCode: 0 });
    expect(pets.served()).toEqual(['bad', 'bad']);
  });

  petStory('gets no empty volume in the place of one that its snapshots show', async (pets) => {
    await withBadData(pets, TWO);
    const wal = pets.inUse()[1]?.id ?? '';
    pets.world.faults.add({ ...onEc2('throttle', 'DescribeSnapshots'), times: 1 });
    await loseAll(pets, [{ id: wal }]);
    expect(pets.running().length).toBe(0);
    expect(await status(pets)).toContain(`"wal" (${wal}) has lost its tags or no longer exists`);
    await pets.holdfast(`volume forget ${ID} ${wal} --yes`);
    await pets.world.settle(ID, 1_800);
    expect(pets.served()).toEqual(['bad', 'empty']);
  });

  for (const isDenied of [false, true])
    petStory(`gets a volume that is new in its document; snapshots denied: ${isDenied}`, async (pets) => {
      await withBadData(pets);
      if (isDenied) pets.world.faults.add(onEc2('deny', 'DescribeSnapshots'));
      await loseAll(pets, []);
      expect(pets.served()).toEqual(['bad', 'empty']);
      pets.world.faults.clear();
    });

  petStory('is told which of its volumes a restore leaves without data', async (pets) => {
    const snapshot = await withBadData(pets, TWO);
    const { Plan } = await pets.world.api('Volume.Restore', {
      ID,
      From: [snapshot],
      Only: true,
      Pet: 'copy',
      Pretend: true,
    });
    expect(Plan).toContain('copy has no volume "wal", and gets a new one without restored data');
  });
});

describe('a lost volume', () => {
  petStory("is not forgotten in favour of a failed restore's volume", async (pets) => {
    const snapshot = await withBadData(pets, TWO);
    const data = pets.inUse()[0]?.id ?? '';
    denySecondVolume(pets);
    await restore(pets, snapshot);
    const [half = ''] = pendingIds(pets);
    pets.world.others.deleteVolume(data);
    await pets.minutes(8);
    expect(await pets.holdfast(`volume forget ${ID} ${data} --yes`)).toMatchObject({
      exitCode: 1,
      text: expect.stringContaining(half),
    });
    pets.world.others.deleteVolume(half);
    await pets.minutes(1);
    expect(await pets.holdfast(`volume forget ${ID} ${data} --yes`)).toMatchObject({ exitCode: 0 });
    await pets.world.settle(ID, 1_800);
  });
});
