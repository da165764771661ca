/** Edits that give data up (docs/internals/protocol/rollouts.md#edits-that-leave-data-behind). */

import { describe, expect } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import type { Json } from '../../lib/core/base/json.js';
import { COMMANDS } from '../support/cluster-commands.js';
import { scenario } from '../support/scenario/scenario.js';
import {
  abandoning,
  answerOf,
  attachedNames,
  deploy,
  destroy,
  ETCD_VOLUME,
  entriesIn,
  type Fields,
  ID,
  members,
  OPTIONS,
  planAnswer,
  uploadAnswer,
  volume,
  withKeys,
} from '../support/scenario/scenario-losses.js';
import { PET_ADDRESSES } from '../support/scenario/scenario-specs.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import type { World } from '../support/world.js';

const HOME = { home: volume('/srv/home') };
const MOVED = { home: volume('/srv/other') };
const RENAMED = { other: volume('/srv/home') };
const BOTH = { ...HOME, cache: volume('/srv/cache') };
const NESTED = { ...HOME, wal: volume('/srv/home/wal') };
const HOME_ENTRY = 'volume home at /srv/home';
const BAD = { ImageId: 'ami-0bad' };

const pet = (volumes: Fields | undefined, names = ['a'], run: Fields = {}) =>
  members('vanilla', { volumes, names, run });

const backups = (Keep: number, Every = '6h', run: Fields = {}) =>
  members('etcd', { run, properties: { Backup: { Every, Keep, Bucket: 'backups' } } });

const story = (title: string, play: (world: World) => Promise<void>) => scenario(title, play, OPTIONS);

const neededFor = async (world: World, spec: SpecDocument) => {
  const answer = await planAnswer(world, spec);
  return answer === 'accepted' ? answer : entriesIn(answer).join(', ') || answer;
};

const planOf = async (world: World, spec: SpecDocument) =>
  (await world.api('Group.CommitGroup', { Spec: await abandoning(world, spec), Pretend: true })).Plan;

const restoredAs = (world: World, name: string) => {
  const inUse = world.cloud.ec2.volumes().find(({ state }) => state === 'in-use');
  return { [name]: volume('/srv/home', { SnapshotId: world.others.snapshotVolume(inUse?.id ?? '') }) };
};

describe('an edit of pets with a volume', () => {
  story('needs an entry for each loss, and none if all data stays in use', async (world) => {
    await deploy(world, pet(HOME, ['a', 'b']));
    const needed = (volumes: Fields | undefined, names = ['a', 'b']) => neededFor(world, pet(volumes, names));
    for (const volumes of [undefined, MOVED, RENAMED, restoredAs(world, 'restored')])
      expect(await needed(volumes)).toBe(HOME_ENTRY);
    expect(await needed(NESTED)).toBe('files under /srv/home/wal');
    expect(await needed(HOME, ['a', 'c'])).toBe('pet b');
    expect(await needed(RENAMED, ['a', 'c'])).toBe(`${HOME_ENTRY}, pet b`);
    expect(await needed(BOTH)).toBe('accepted');
    expect(await needed({ ...HOME, above: volume('/srv') })).toBe('accepted');
    expect(await needed(HOME, ['a'])).toBe('accepted');
    expect(await needed(HOME, ['a', 'b', 'c'])).toBe('accepted');
  });

  story('is refused alike in every interface, whatever Confirm and Allow say', async (world) => {
    const send = stackResource(world, 'Shop/Db', pet(HOME), { Wait: 'true' });
    await send('Create');
    const Spec = withKeys(pet(MOVED), { Allow: ['shrink', 'overwrite'] });
    const answers = [
      await planAnswer(world, Spec),
      await answerOf(world.api('Group.CommitGroup', { Spec, Confirm: true, AskToGrow: true })),
      await answerOf(world.api('Group.CommitGroups', { Specs: [Spec], OnlyChanged: true, Strict: true })),
      await answerOf(world.api('Group.CommitGroups', { Specs: [Spec], Confirm: true, IfRevision: 1 })),
      await uploadAnswer(world, Spec),
      (await send('Update', { spec: Spec })).Reason ?? '',
    ];
    for (const answer of answers)
      expect(answer).toMatch(
        /will not have its data.*group inspect db.*add "Abandon": \["volume home at .* to its /,
      );
    expect((await world.record(ID)).revision).toBe(1);
  });

  story('is accepted with its entry, and the plan says where the data stays', async (world) => {
    await deploy(world, pet(HOME));
    expect(await planOf(world, pet(MOVED))).toContain(
      '/srv/home will not have its data on a: the data stays on the volume "home", which moves to /srv/other',
    );
    expect(await planOf(world, pet(HOME, ['b']))).toContain('on b: the data stays on the volume "home" of a');
    const plan = await planOf(world, pet(RENAMED));
    expect(plan).toContain('1 volume stays with the data');
    expect(plan).not.toContain('delete-volume');
    expect(await uploadAnswer(world, withKeys(pet(RENAMED), { Abandon: [HOME_ENTRY] }))).toBe('committed');
    await world.settle(ID);
    expect(attachedNames(world)).toEqual(['other']);
  });

  story('needs its entry if the volume has lost its tags, or the group is unwatched', async (world) => {
    await deploy(world, pet(HOME));
    await world.api('Group.FreeGroup', { ID });
    await world.advance(360);
    expect(await neededFor(world, pet(MOVED))).toBe(HOME_ENTRY);
    expect(await neededFor(world, withKeys(pet(undefined), { Allocation: { Size: 1 } }))).toBe(HOME_ENTRY);
    await deploy(world, pet(HOME));
    for (const { id } of world.cloud.ec2.volumes()) world.others.tagVolume(id, {});
    expect(await neededFor(world, pet(undefined))).toBe(HOME_ENTRY);
  });

  story('needs no entry after a destroy', async (world) => {
    await deploy(world, pet(HOME));
    await destroy(world);
    expect(await neededFor(world, pet(RENAMED))).toBe('accepted');
  });

  story('needs none for a member that its peers refill, unless all are exchanged', async (world) => {
    const etcd = (names: readonly string[]) => members('etcd', { names, volumes: ETCD_VOLUME });
    await deploy(world, etcd(PET_ADDRESSES));
    expect(await neededFor(world, etcd(['10.0.1.23', ...PET_ADDRESSES.slice(1)]))).toBe('accepted');
    expect(await neededFor(world, etcd(['10.0.1.23', '10.0.1.24', '10.0.1.25']))).toBe(
      'pet 10.0.1.20, pet 10.0.1.21, pet 10.0.1.22',
    );
  });
});

describe('an entry that stays in a file', () => {
  story('hinders no everyday command, and allows no later loss', async (world) => {
    await deploy(world, pet(HOME));
    const renamed = await deploy(world, pet(RENAMED));
    expect((await world.commit(renamed)).Changed).toBe(false);
    await world.api('Group.Restart', { ID, Confirm: true });
    await world.settle(ID);
    const left = { Abandon: [HOME_ENTRY] };
    expect(await neededFor(world, withKeys(pet({ typo: volume('/srv/home') }), left))).toBe(
      'volume other at /srv/home',
    );
    expect(await neededFor(world, pet(HOME))).toBe('volume other at /srv/home');
    const back = withKeys(pet(HOME), { Abandon: [HOME_ENTRY, 'volume other at /srv/home'] });
    expect(await planAnswer(world, back)).toContain(`still declares "${HOME_ENTRY}"`);
  });

  story('is refused if it names no data', async (world) => {
    expect(await planAnswer(world, withKeys(pet(HOME), { Abandon: ['everything'] }))).toContain(
      'names no data',
    );
  });

  story('is refused while the document declares its data', async (world) => {
    const etcd = withKeys(members('etcd', { volumes: ETCD_VOLUME }), {
      Backup: { Every: '6h', Keep: 28, Bucket: 'backups' },
    });
    const leader = members('cluster', { flavor: { ...COMMANDS, Quorum: 'leader' } });
    for (const [spec, entry] of [
      [etcd, 'volume data at /var/lib/etcd'],
      [etcd, 'volume data'],
      [etcd, 'pet 10.0.1.20'],
      [etcd, 'files under /var/lib/etcd/wal'],
      [etcd, '28 backups every 360m'],
      [leader, 'quorum leader'],
    ] as const)
      expect(await planAnswer(world, withKeys(spec, { Abandon: [entry] }))).toContain(
        `the document still declares "${entry}"`,
      );
  });
});

describe('a restore', () => {
  story('is not undone by an older file, or by a rollback without its question', async (world) => {
    await deploy(world, pet(HOME));
    const first = await deploy(world, pet(restoredAs(world, 'second')));
    await deploy(world, pet(restoredAs(world, 'third')));
    expect(await neededFor(world, first)).toBe('volume third at /srv/home');
    expect(await neededFor(world, pet(HOME))).toBe('volume third at /srv/home');
    expect(await answerOf(world.api('Group.Rollback', { ID }))).toMatch(
      /^ConfirmationNeeded: .*data stays on the volume "third"/,
    );
    expect((await world.api('Group.Rollback', { ID, Confirm: true })).Plan).not.toContain('delete-volume');
    await world.settle(ID);
    expect(attachedNames(world)).toEqual(['second']);
  });

  story('for another logical ID needs an entry, and so does the older file that undoes it', async (world) => {
    await deploy(world, pet(HOME));
    await world.advance(600);
    const [From] = /snap-\w+/.exec(JSON.stringify(await world.api('Volume.Snapshots', { ID }))) ?? [];
    await world.api('Volume.Restore', { ID, From: [From ?? ''], Pet: 'b' });
    await world.advance(120);
    expect(await neededFor(world, pet(HOME, ['b']))).toBe('pet a');
    const { Plan } = await world.commit(await abandoning(world, pet(HOME, ['b'])));
    expect(Plan).toContain('1 volume stays with the data');
    await world.settle(ID);
    expect(await neededFor(world, pet(HOME))).toBe('pet b');
  });

  story('is refused under the name of an earlier volume, also after a destroy', async (world) => {
    await deploy(world, pet(HOME));
    const restored = await deploy(world, pet(restoredAs(world, 'second')));
    const again = await abandoning(world, pet(restoredAs(world, 'home')));
    expect(await planAnswer(world, again)).toMatch(
      /would restore nothing, because .* still has vol-\w+ as "home"/,
    );
    const nextDrill = pet(restoredAs(world, 'second'));
    await destroy(world);
    expect(await planAnswer(world, nextDrill)).toContain('would restore nothing');
    expect(await planAnswer(world, restored)).toBe('accepted');
  });

  story("outlasts the table's loss: only a file with its volume adopts the pet", async (world) => {
    await deploy(world, pet(HOME));
    const restored = await deploy(world, pet(restoredAs(world, 'second')));
    await world.loseTable();
    for (const older of [pet(HOME), pet(undefined)])
      expect(await neededFor(world, older)).toBe('volume second');
    await world.commit(restored);
    await world.settle(ID);
    expect(attachedNames(world)).toEqual(['second']);
  });
});

describe('a release that has not converged', () => {
  const release = async (world: World, spec: SpecDocument) => {
    await world.commit(await abandoning(world, spec));
    await world.advance(240);
  };
  const failing = (volumes: Fields, names = ['a']) =>
    members('vanilla', { volumes, names, run: BAD, flavor: { HealthCheck: { TCP: { Port: 80 } } } });

  story('is reverted without an entry, unless the revert has a loss of its own', async (world) => {
    await deploy(world, pet(HOME, ['a', 'b']));
    await release(world, failing(BOTH, ['a', 'b']));
    expect(await neededFor(world, pet(HOME, ['a', 'c']))).toContain('pet b');
    expect(await answerOf(world.api('Group.Rollback', { ID, Pretend: true }))).toBe('accepted');
    await world.commit(pet(HOME, ['a', 'b']));
    await world.settle(ID);
    expect(attachedNames(world)).toEqual(['home', 'home']);
  });

  story('is rolled back without a question after a failed restore', async (world) => {
    await deploy(world, pet(HOME));
    await release(world, failing(restoredAs(world, 'restored')));
    await world.api('Group.Rollback', { ID });
    await world.settle(ID);
    expect(attachedNames(world)).toEqual(['home']);
  });

  story('is reverted in its file after OnFailure has rolled its rename back', async (world) => {
    await deploy(world, pet(HOME));
    await release(
      world,
      withKeys(failing(RENAMED), { Updating: { HealthTimeout: '2m', OnFailure: 'rollback' } }),
    );
    await world.advance(480);
    expect((await world.record(ID)).history[0]?.origin).toBe('rollback');
    await world.commit(pet(HOME));
    await world.settle(ID);
    expect(attachedNames(world)).toEqual(['home']);
  });

  story('is reverted to its former Backup.Keep, but not below it', async (world) => {
    await deploy(world, backups(14));
    await release(world, backups(28, '6h', BAD));
    expect(await neededFor(world, backups(2))).toBe('28 backups every 360m');
    expect(await neededFor(world, backups(14))).toBe('accepted');
  });
});

story(
  "a stack's rollback returns to the former volumes, although the release has converged",
  async (world) => {
    const first = withKeys(pet(HOME), { Protect: true });
    const send = stackResource(world, 'Shop/Db', first, { Wait: 'true' });
    await send('Create');
    for (const next of [pet(BOTH), withKeys(pet(RENAMED), { Abandon: [HOME_ENTRY] })]) {
      expect((await send('Update', { spec: withKeys(next, { Protect: true }) })).Status).toBe('SUCCESS');
      expect((await send('Update', { spec: first, rollsBack: true })).Status).toBe('SUCCESS');
      await world.settle(ID);
      expect(attachedNames(world)).toEqual(['home']);
    }
  },
);

story('backups need an entry if fewer are kept, or they cover a shorter time', async (world) => {
  await deploy(world, backups(14, '1d'));
  for (const fewer of [backups(2, '1d'), backups(14, '1h')])
    expect(await neededFor(world, fewer)).toBe('14 backups every 1440m');
  expect(await neededFor(world, backups(336, '1h'))).toBe('accepted');
  await world.commit(members('etcd'));
  expect(await neededFor(world, backups(2, '1d'))).toBe('14 backups every 1440m');
  await world.commit(backups(14, '1d'));
  await destroy(world);
  expect(await neededFor(world, backups(2, '1d'))).toBe('14 backups every 1440m');
  const other = members('zookeeper', { properties: { Backup: { Every: '1d', Keep: 2, Bucket: 'backups' } } });
  expect(await neededFor(world, other)).toBe('accepted');
});

story('snapshots need an entry for a lower Keep, also after a time without snapshots', async (world) => {
  const keeping = (Snapshots: Json) => withKeys(pet(HOME), { Backup: { Snapshots } });
  await deploy(world, keeping({ Every: '6h', Keep: 28 }));
  await world.commit(keeping(false));
  const fewer = keeping({ Every: '6h', Keep: 2 });
  expect(await neededFor(world, fewer)).toBe('28 snapshots every 360m');
  await deploy(world, fewer);
});

story('a cluster needs an entry to drop its kind of quorum, and none to get one', async (world) => {
  const own = (Quorum: string) => members('cluster', { flavor: { ...COMMANDS, Quorum } });
  await deploy(world, own('majority'));
  await world.commit(own('shards'));
  expect(await neededFor(world, own('majority'))).toBe('quorum shards');
  await world.commit(withKeys(own('leader'), { Abandon: ['quorum shards'] }));
  expect(await neededFor(world, own('majority'))).toBe('quorum leader');
  await deploy(world, own('majority'));
});
