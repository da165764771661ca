import { describe, expect } from 'vitest';
import type { Json, JsonObject } from '../../../lib/core/base/json.js';
import { scenario } from '../../support/scenario/scenario.js';
import { abandoning } from '../../support/scenario/scenario-losses.js';
import { PET_ADDRESSES, pets } from '../../support/scenario/scenario-specs.js';
import type { World } from '../../support/world.js';

const [A, B] = PET_ADDRESSES;

const data = (ebs: JsonObject = {}): Readonly<Record<string, Json>> => ({
  Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 100, ...ebs } } },
});

const db = (ids: readonly string[] = [A, B], instance = data(), run: JsonObject = {}) =>
  pets('db', ids, { instance, run: run as Readonly<Record<string, Json>> });

const all = (world: World) => world.cloud.ec2.volumes().filter(({ state }) => state !== 'deleted');

/** Which volume each pet has, by what EC2 itself knows. */
const held = (world: World) =>
  Object.fromEntries(
    all(world)
      .filter(({ state }) => state === 'in-use')
      .map(({ id, tags }) => [tags['infrakit.logical_id'], id]),
  );

const petOf = (world: World, slot: string): string =>
  world.members('db').find(({ tags }) => tags['infrakit.logical_id'] === slot)?.id ?? '';

const volumeOf = (world: World, slot: string): string =>
  all(world).find(({ tags }) => tags['infrakit.logical_id'] === slot)?.id ?? '';

const reasons = async (world: World): Promise<string> => (await world.view('db')).Reasons.join('\n');

export const volumes = () =>
  describe('a volume that follows a pet', () => {
    scenario(
      'each commit warns while it is not encrypted as declared, and the claim can be taken back',
      async (world) => {
        const plain = db([A], data({ Encrypted: false }));
        await world.commit(plain);
        await world.settle('db');
        await world.api('Group.Destroy', { ID: 'db' });
        await world.advance(600);
        const claimed = db([A], data({ Encrypted: true, KmsKeyId: 'alias/data' }));
        for (const _ of ['adopted', 'unchanged']) {
          expect((await world.commit(claimed)).Warnings.join()).toMatch(
            /vol-.* is not encrypted as declared/,
          );
          await world.settle('db');
        }
        expect((await world.commit(plain)).Warnings.join()).not.toContain('encrypted');
      },
      { alone: true },
    );

    scenario(
      "the refusal of an alias for its key asks for the key's ARN, and not for an encrypted copy",
      async (world) => {
        const KmsKeyId = 'arn:aws:kms:eu-west-1:123456789012:key/11111111-2222-3333-4444-555555555555';
        await world.commit(db([A], data({ Encrypted: true, KmsKeyId })));
        await world.settle('db');
        const aliased = world.commit(db([A], data({ Encrypted: true, KmsKeyId: 'alias/data' })));
        await expect(aliased).rejects.toMatchObject({
          data: { issues: [{ message: expect.stringMatching(/alias cannot be compared.*key\/1111/) }] },
        });
      },
      { alone: true },
    );

    scenario(
      'no plan offers to delete it when a restore, or its rollback, leaves it behind',
      async (world) => {
        await world.commit(db([A]));
        await world.settle('db');
        const old = volumeOf(world, A);
        const SnapshotId = world.others.snapshotVolume(old);
        await world.advance(600);
        const restored = { Volumes: { restored: { Mount: '/data', Ebs: { VolumeSize: 100, SnapshotId } } } };
        const { Plan } = await world.commit(await abandoning(world, db([A], restored)));
        expect(Plan).toMatch(new RegExp(`1 volume stays with the data, .*${old}`));
        expect(Plan).toContain('later writes stay on the volume "data"');
        await world.settle('db');
        const back = await world.api('Group.Rollback', { ID: 'db', Confirm: true });
        expect(back.Plan).toMatch(/1 volume stays with the data, .*"restored"/);
        expect(`${Plan}${back.Plan}`).not.toContain('delete-volume');
      },
      { alone: true },
    );

    scenario('it is created once, and moves with its slot from instance to instance', async (world) => {
      await world.commit(db());
      await world.settle('db');
      const before = held(world);
      expect(Object.keys(before).sort()).toEqual([A, B]);
      world.others.terminate(petOf(world, A));
      await world.advance(5);
      await world.settle('db');
      await world.commit(db([A, B], data(), { InstanceType: 't3.medium' }));
      await world.settle('db', 3600);
      expect(held(world)).toEqual(before);
      expect(all(world).map(({ formats }) => formats)).toEqual([1, 1]);
      expect((await world.record('db')).volumes?.map(({ blank }) => blank)).toEqual([undefined, undefined]);
    });

    scenario('it is declared by an upload as well', async (world) => {
      await world.upload(
        'groups/db.json',
        JSON.stringify({ groups: { db: { Properties: db().Properties } } }),
      );
      await world.advance(5);
      await world.settle('db');
      expect(Object.keys(held(world)).sort()).toEqual([A, B]);
    });

    scenario(
      'it grows in place, and never gets smaller',
      async (world) => {
        await world.commit(db([A], data({ SnapshotId: 'snap-1' })));
        await world.settle('db');
        const [before] = world.members('db');
        const { Plan } = await world.commit(
          db([A], data({ SnapshotId: 'snap-1', VolumeSize: 200, Iops: 6000 })),
        );
        expect(Plan).toContain('Ebs.VolumeSize (100 to 200)');
        await world.advance(60);
        expect(all(world)).toMatchObject([{ sizeGib: 200, iops: 6000, formats: 0 }]);
        expect(world.members('db').map(({ id }) => id)).toEqual([before?.id]);
        await expect(
          world.commit(db([A], data({ SnapshotId: 'snap-1', VolumeSize: 150 }))),
        ).rejects.toMatchObject({
          data: { issues: [{ message: expect.stringContaining('must be at least 200, not 150') }] },
        });
        await expect(world.commit(db([A], data({ VolumeSize: 200 })))).rejects.toMatchObject({
          data: { issues: [{ message: expect.stringContaining('cannot change while volumes such as') }] },
        });
      },
      { alone: true },
    );

    scenario(
      'it blocks its slot when it is missing, until a user forgets it',
      async (world) => {
        await world.commit(db([A]));
        await world.settle('db');
        await world.advance(600);
        const lost = volumeOf(world, A);
        world.others.terminate(petOf(world, A));
        world.others.deleteVolume(lost);
        await world.advance(900);
        expect(world.members('db')).toEqual([]);
        expect(all(world)).toEqual([]);
        expect(await reasons(world)).toMatch(new RegExp(`${lost}.*holdfast volume restore`));
        const { Volumes } = await world.api('Volume.List', {});
        expect(Volumes).toMatchObject([{ ID: lost, State: 'missing', Used: true }]);
        await world.api('Volume.Forget', { ID: 'db', Volume: lost });
        await world.settle('db');
        expect(all(world)).toMatchObject([{ state: 'in-use', formats: 1 }]);
      },
      { alone: true },
    );

    scenario(
      'an instance that has lost it is unhealthy, even when a user forgets the volume',
      async (world) => {
        await world.commit(db([A]));
        await world.settle('db');
        await world.advance(600);
        const [lost, before] = [volumeOf(world, A), petOf(world, A)];
        world.others.deleteVolume(lost);
        await world.advance(90);
        await world.api('Volume.Forget', { ID: 'db', Volume: lost });
        await world.advance(30);
        expect((await world.view('db')).Instances[0]).toMatchObject({ ID: before, Health: 'unhealthy' });
        await world.settle('db', 1800);
        expect(petOf(world, A)).not.toBe(before);
        expect(all(world)).toMatchObject([{ state: 'in-use', formats: 1 }]);
      },
      { alone: true },
    );

    scenario(
      'it is found by its tags when the table was lost, or its slot is declared again',
      async (world) => {
        await world.commit(db());
        await world.settle('db');
        const before = held(world);
        const smaller = await world.commit(db([A]));
        expect(smaller.Plan).toMatch(
          /1 volume stays without a use, for about \$8\.00 a month: vol-.*delete-volume/,
        );
        await world.settle('db');
        const back = await world.commit(db());
        expect(back.Plan).toContain('Adopting 1 volume: ');
        await world.settle('db');
        expect(held(world)).toEqual(before);
        const ended = await world.api('Group.Destroy', { ID: 'db' });
        expect(ended.Volumes).toHaveLength(2);
        await world.until('it is destroyed', async () => (await world.record('db')).watch === 'destroyed');
        await world.loseTable();
        const again = await world.commit(db());
        expect(again.Plan).toContain('Adopting 2 volumes: ');
        await world.settle('db');
        expect(held(world)).toEqual(before);
        expect(all(world).map(({ formats }) => formats)).toEqual([1, 1]);
      },
      { alone: true },
    );

    scenario(
      'it waits for capacity in its zone instead of being left behind',
      async (world) => {
        const spread = pets('db', ['one'], {
          instance: { ...data(), Subnets: ['subnet-1', 'subnet-2', 'subnet-3'] },
          run: { SubnetId: null },
        });
        await world.commit(spread);
        await world.settle('db');
        const [{ zone } = { zone: '' }] = all(world);
        world.faults.add({ kind: 'no-capacity', zone, forMs: 3_600_000 });
        world.others.terminate(petOf(world, 'one'));
        await world.advance(1800);
        expect(world.members('db')).toEqual([]);
        expect(await reasons(world)).toContain(`its volumes are in ${zone}`);
        await world.advance(1800);
        await world.settle('db');
        expect(all(world)).toHaveLength(1);
      },
      { alone: true },
    );

    scenario(
      'it makes its member unhealthy when it is detached outside Holdfast',
      async (world) => {
        await world.commit(db([A]));
        await world.settle('db');
        await world.advance(600);
        const before = petOf(world, A);
        const volume = volumeOf(world, A);
        world.others.detachVolume(volume);
        await world.advance(120);
        expect(await reasons(world)).toContain(`(${volume}) was taken from it`);
        await world.advance(900);
        await world.settle('db');
        expect(petOf(world, A)).not.toBe(before);
        expect(held(world)).toEqual({ [A]: volume });
      },
      { alone: true },
    );
  });
