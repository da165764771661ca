import { describe, expect } from 'vitest';
import type { Json } from '../../../lib/core/base/json.js';
import { scenario } from '../../support/scenario/scenario.js';
import { abandoning } from '../../support/scenario/scenario-losses.js';
import { PET_ADDRESSES, pets } from '../../support/scenario/scenario-specs.js';
import type { World } from '../../support/world.js';

const [A, B] = PET_ADDRESSES;
const alone = { alone: true };

const db = (ids: readonly string[], name?: string, run: Readonly<Record<string, Json>> = {}) =>
  pets('db', ids, {
    ...(name && { instance: { Volumes: { [name]: { Mount: '/data', Ebs: { VolumeSize: 20 } } } } }),
    run,
  });

const settled = async (world: World, document: ReturnType<typeof db>) => {
  await world.commit(await abandoning(world, document), { Confirm: true });
  await world.settle('db', 3600);
};

const volumesNamed = (world: World, name: string) =>
  world.cloud.ec2
    .volumes()
    .filter(({ tags, state }) => tags['holdfast.volume'] === name && state !== 'deleted');

/** The fewest healthy pets, read every 15 seconds. */
const fewestHealthy = async (world: World, minutes: number): Promise<number> => {
  const counts = [];
  for (let step = 0; step < minutes * 4; step += 1) {
    await world.advance(15);
    counts.push((await world.view('db')).Instances.filter(({ Bucket }) => Bucket === 'healthy').length);
  }
  return Math.min(...counts);
};

/** The release finds no capacity, so its first pet returns with the earlier revision. */
const failRelease = async (world: World, name: string | undefined, ids: readonly string[] = [A, B]) => {
  world.faults.add({ kind: 'no-capacity', instanceType: 't3.medium' });
  await world.commit(await abandoning(world, db(ids, name, { InstanceType: 't3.medium' })), {
    Confirm: true,
  });
  await world.advance(1800);
};

export const volumeReleases = () =>
  describe('a release that changes the volumes', () => {
    for (const [how, between] of [
      ['removed', undefined],
      ['renamed', 'other'],
    ] as const) {
      scenario(
        `replaces one pet at a time when a ${how} volume is declared again`,
        async (world) => {
          await settled(world, db(PET_ADDRESSES, 'data'));
          await settled(world, db(PET_ADDRESSES, between));
          await world.advance(360);
          await world.commit(await abandoning(world, db(PET_ADDRESSES, 'data')), { Confirm: true });
          expect(await fewestHealthy(world, 3)).toBe(2);
          await world.settle('db', 3600);
          expect(volumesNamed(world, 'data')).toMatchObject(Array(3).fill({ state: 'in-use', formats: 1 }));
        },
        alone,
      );

      scenario(
        `gives a pet that returns with its old revision the ${how} volume`,
        async (world) => {
          await settled(world, db([A, B], 'data'));
          await failRelease(world, between);
          expect(volumesNamed(world, 'data')).toMatchObject(Array(2).fill({ state: 'in-use', formats: 1 }));
          expect(await fewestHealthy(world, 1)).toBe(2);
        },
        alone,
      );

      for (const successor of ['a new one', 'its copy'] as const)
        scenario(
          `gives a pet that returns with its old revision ${successor} once the ${how} volume is forgotten`,
          async (world) => {
            // B leaves the volume that serves as the copy.
            if (successor === 'its copy') await settled(world, db([A, B], 'data'));
            await settled(world, db([A], 'data'));
            await world.advance(600);
            const [lost, copy] = [A, B].map((slot) =>
              volumesNamed(world, 'data').find(({ tags }) => tags['infrakit.logical_id'] === slot),
            );
            const { id, tags } = lost ?? expect.fail('there is no volume');
            world.others.terminate(world.members('db')[0]?.id ?? '');
            world.others.deleteVolume(id);
            await failRelease(world, between, [A]);
            expect((await world.view('db')).Reasons.join('\n')).toContain(`holdfast volume forget db ${id}`);
            if (copy) world.others.tagVolume(copy.id, tags);
            await world.advance(60);
            await world.api('Volume.Forget', { ID: 'db', Volume: id });
            await world.advance(600);
            expect(await fewestHealthy(world, 1)).toBe(1);
            expect(volumesNamed(world, 'data')).toMatchObject([
              { ...(copy && { id: copy.id }), state: 'in-use', formats: 1 },
            ]);
          },
          alone,
        );
    }

    scenario(
      'resumes a release that needs no volume while DescribeVolumes is denied',
      async (world) => {
        await settled(world, db([A], 'data'));
        await world.advance(600);
        const { id } = volumesNamed(world, 'data')[0] ?? expect.fail('there is no volume');
        world.others.terminate(world.members('db')[0]?.id ?? '');
        world.others.deleteVolume(id);
        await failRelease(world, undefined, [A]);
        await world.api('Group.Freeze', { ID: 'db', Reason: 'restoring' });
        await world.api('Volume.Forget', { ID: 'db', Volume: id });
        world.faults.clear();
        world.faults.add({ kind: 'deny', operation: 'DescribeVolumes' });
        await world.api('Group.Thaw', { ID: 'db' });
        await world.api('Group.Resume', { ID: 'db' });
        await world.advance(900);
        expect(await fewestHealthy(world, 1)).toBe(1);
      },
      alone,
    );

    scenario(
      'starts no empty member of a cluster once its removed volumes are all forgotten',
      async (world) => {
        const etcd = (instance = {}, run = {}) =>
          pets('db', PET_ADDRESSES, { plugin: 'etcd', flavor: {}, instance, run });
        await settled(
          world,
          etcd({ Volumes: { data: { Mount: '/var/lib/etcd', Ebs: { VolumeSize: 20 } } } }),
        );
        await world.advance(600);
        world.faults.add({ kind: 'no-capacity', instanceType: 't3.medium' });
        await world.commit(await abandoning(world, etcd({}, { InstanceType: 't3.medium' })), {
          Confirm: true,
        });
        await world.advance(1500);
        await world.api('Group.Freeze', { ID: 'db', Reason: 'restoring' });
        for (const { id } of world.members('db')) world.others.terminate(id);
        const lost = volumesNamed(world, 'data').map(({ id }) => id);
        for (const id of lost) world.others.deleteVolume(id);
        await world.advance(120);
        for (const Volume of lost) await world.api('Volume.Forget', { ID: 'db', Volume });
        await world.api('Group.Thaw', { ID: 'db' });
        await world.advance(1200);
        expect(lost).toHaveLength(3);
        expect(volumesNamed(world, 'data')).toEqual([]);
      },
      { ...alone, models: true },
    );

    scenario(
      'keeps a new volume from a pet that returns with its old revision',
      async (world) => {
        await settled(world, db([A, B]));
        await failRelease(world, 'data');
        expect(volumesNamed(world, 'data')).toMatchObject([{ state: 'available', formats: 0 }]);
        await settled(world, db([A, B], 'data'));
        expect(volumesNamed(world, 'data')).toMatchObject(Array(2).fill({ state: 'in-use', formats: 1 }));
      },
      alone,
    );

    scenario(
      'expects no former volume on a pet whose config has left the history',
      async (world) => {
        await settled(world, db([A], 'data'));
        await settled(world, db([A]));
        const [pet] = world.members('db');
        await world.loseTable();
        await world.commit(db([A], 'data'));
        await world.advance(1200);
        expect((await world.view('db')).Instances).toMatchObject([{ ID: pet?.id, Health: 'healthy' }]);
      },
      alone,
    );

    for (const [name, Health] of [
      ['logs', 'healthy'],
      ['data', 'unhealthy'],
    ] as const)
      scenario(
        `finds an outdated pet ${Health} once its ${name === 'logs' ? 'removed' : 'declared'} volume is forgotten`,
        async (world) => {
          const withVolumes = (...names: string[]) => {
            const volumes = names.map((it) => [it, { Mount: `/${it}`, Ebs: { VolumeSize: 20 } }]);
            const properties = { Updating: { Strategy: 'opportunistic' } };
            return pets('db', [A], { instance: { Volumes: Object.fromEntries(volumes) }, properties });
          };
          await settled(world, withVolumes('data', 'logs'));
          await world.commit(await abandoning(world, withVolumes('data')), { Confirm: true });
          await world.advance(360);
          const [pet] = world.members('db');
          const { id, tags } = volumesNamed(world, name)[0] ?? expect.fail('there is no volume');
          const { 'holdfast.volume': _, ...others } = tags;
          world.others.tagVolume(id, others);
          await world.api('Volume.Forget', { ID: 'db', Volume: id });
          await world.advance(180);
          expect((await world.view('db')).Instances).toMatchObject([{ ID: pet?.id, Health }]);
        },
        alone,
      );

    scenario(
      'leaves the group at rest although a former volume is not attached',
      async (world) => {
        await settled(world, db([A], 'data'));
        await settled(world, db([A], 'other'));
        expect((await world.record('db')).status.volumes).toEqual(
          volumesNamed(world, 'other').map(({ id }) => id),
        );
      },
      alone,
    );
  });
