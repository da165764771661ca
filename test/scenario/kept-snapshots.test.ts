import { describe, expect } from 'vitest';
import { refusal } from '../../lib/local/ec2/errors.js';
import { ID, type Pets, withBadData } from '../support/scenario/pet-data.js';
import { destroy } from '../support/scenario/scenario-destroys.js';
import { petStory } from '../support/scenario/scenario-snapshots.js';

/** Loses the pet's instance, its present volume and the table, and commits the group again. */
const loseTableAndVolume = async (pets: Pets): Promise<string> => {
  const id = pets.inUse()[0]?.id ?? '';
  pets.world.others.terminate(pets.instance());
  pets.world.others.deleteVolume(id);
  await pets.world.loseTable();
  await pets.minutes(6);
  await pets.commit();
  await pets.minutes(7);
  return id;
};

describe('a pet whose table and volume are lost', () => {
  petStory('gets no empty volume, and returns from its snapshot', async (pets) => {
    const snapshot = await withBadData(pets);
    const lost = await loseTableAndVolume(pets);
    expect([pets.served(), (await pets.holdfast('status')).text]).toEqual([
      [],
      expect.stringContaining(lost),
    ]);
    expect(await pets.holdfast(`volume restore ${ID} ${snapshot} --yes`)).toMatchObject({ exitCode: 0 });
    expect(pets.served()).toEqual(['good']);
  });

  petStory('does not return on the damaged volume that a restore had replaced', async (pets) => {
    await pets.holdfast(`volume restore ${ID} ${await withBadData(pets)} --yes`);
    await pets.minutes(8);
    await loseTableAndVolume(pets);
    expect(pets.served()).toEqual([]);
  });

  petStory(
    'returns in its own zone once a volume that had only lost its tags has them again',
    async (pets) => {
      await withBadData(pets, { subnets: ['subnet-2'] });
      const [{ id, tags } = expect.unreachable()] = pets.inUse();
      pets.world.others.terminate(pets.instance());
      pets.world.others.tagVolume(id, {});
      await pets.world.loseTable();
      await pets.minutes(6);
      await pets.commit({ subnets: ['subnet-1', 'subnet-2'] });
      await pets.minutes(1);
      pets.world.others.tagVolume(id, tags);
      await pets.minutes(4);
      expect(pets.served()).toEqual(['bad']);
    },
  );

  petStory('starts empty once a user has forgotten the volume', async (pets) => {
    await withBadData(pets);
    const lost = await loseTableAndVolume(pets);
    expect(await pets.holdfast(`volume forget ${ID} ${lost} --yes`)).toMatchObject({ exitCode: 0 });
    await pets.minutes(3);
    expect(pets.served()).toEqual(['empty']);
  });
});

describe('an archived snapshot', () => {
  petStory('never expires, and is restored only after it has been retrieved', async (pets) => {
    await pets.start({ properties: { Backup: { Snapshots: { Every: '10m', Keep: 1 } } } });
    const id = pets.snapshots()[0]?.id ?? '';
    pets.world.others.moveSnapshot(id, 'archive');
    await pets.minutes(32);
    expect(pets.snapshots().map((it) => it.id === id)).toEqual([true, false]);
    expect((await pets.holdfast(`volume snapshots ${ID}`)).text).toMatch(new RegExp(`${id} .* archived`));
    expect(await pets.holdfast(`volume restore ${ID} ${id} --yes`)).toMatchObject({
      exitCode: 1,
      text: expect.stringContaining(`aws ec2 restore-snapshot-tier --snapshot-id ${id}`),
    });
    pets.world.others.moveSnapshot(id, 'standard');
    expect(await pets.holdfast(`volume restore ${ID} ${id} --yes`)).toMatchObject({ exitCode: 0 });
  });
});

describe('volume snapshots', () => {
  petStory('lists one pet with --pet, and a destroyed group without its name', async (pets) => {
    await pets.start({ names: ['a', 'b'] });
    const petsListed = async (line: string) =>
      JSON.parse((await pets.holdfast(`${line} --json`)).text).sets.map(
        (it: Record<string, string>) => `${it.group}/${it.logicalId}`,
      );
    expect(await petsListed(`volume snapshots ${ID} --pet b`)).toEqual(['db/b']);
    await destroy(pets.world, ID);
    await pets.minutes(5);
    expect((await petsListed('volume snapshots')).sort()).toEqual(['db/a', 'db/a', 'db/b', 'db/b']);
  });
});

describe('a restore', () => {
  petStory('keeps the present type and performance while EC2 refuses the declared ones', async (pets) => {
    const snapshot = await withBadData(pets);
    const isFast = (input: unknown) => Object(input).Iops === 6_000 && !Object(input).DryRun;
    pets.world.before(({ input }) => {
      if (isFast(input)) throw refusal('MaxIOPSLimitExceeded', 'You have exceeded your maximum IOPS.');
    });
    await pets.commit({
      volumes: { data: { Mount: '/srv', Ebs: { VolumeSize: 20, VolumeType: 'io2', Iops: 6_000 } } },
    });
    await pets.minutes(2);
    const { exitCode, text } = await pets.holdfast(`volume restore ${ID} ${snapshot} --yes`);
    expect([exitCode, pets.served(), pets.inUse()[0]?.type], text).toEqual([0, ['good'], 'gp3']);
  });
});
