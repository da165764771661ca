import { describe, expect } from 'vitest';
import type { Json } from '../../../lib/core/base/json.js';
import { fillQueue } from '../../../lib/local/sqs/fill-queue.js';
import { queueUrl } from '../../../lib/local/sqs/local-sqs.js';
import { scenario } from '../../support/scenario/scenario.js';
import { runTenants, TENANTS } from '../../support/scenario/scenario-flavor.js';
import { ALIAS, age } from '../../support/scenario/scenario-images.js';
import { became, ID, isHealthy, QUICK, versions } from '../../support/scenario/scenario-rollouts.js';
import { cattle } from '../../support/scenario/scenario-specs.js';
import type { World } from '../../support/world.js';
import { becomes } from './refresh.js';

type Fields = Readonly<Record<string, Json>>;

const group = (version: number, size: number, image: string, updating: Fields = {}, more: Fields = {}) =>
  cattle(ID, size, {
    run: { ImageId: image },
    flavor: { Tags: { version: `${version}` } },
    properties: { Updating: { HealthTimeout: '30s', ...updating }, Repair: { Grace: '30s' }, ...more },
  });

const scale = (world: World, Size: number) => world.api('Group.SetSize', { ID, Size, Confirm: true });

const serves = (world: World, count: number) =>
  world.until(`${count} serve`, () => world.members(ID).filter(isHealthy).length === count, 400);

const launchesOf = (world: World, version: number): number =>
  world.books.all().filter(({ tagsAtLaunch }) => tagsAtLaunch.version === `${version}`).length;

/** Revision 1 has converged, and the group has scaled to zero. */
const emptied = async (world: World, image = 'ami-0abc', updating: Fields = {}, more: Fields = {}) => {
  await world.commit(group(1, 1, image, updating, more));
  await world.settle(ID);
  await scale(world, 0);
  await world.settle(ID);
};

export const untried = () =>
  describe('an untried revision', () => {
    scenario(
      'it gets one instance when the group grows from zero, and is rolled back when that fails',
      async (world) => {
        await emptied(world);
        await world.commit(group(2, 0, 'ami-0bad', { OnFailure: 'rollback' }));
        await world.settle(ID);
        expect(await world.view(ID)).toMatchObject({ Converged: true, Untried: true });
        await scale(world, 3);
        await became(world, 'rolled-back');
        await world.settle(ID);
        expect([versions(world), launchesOf(world, 2)]).toEqual(['1 1 1', 1]);
        const { Revisions } = await world.api('Group.History', { ID });
        expect(Revisions.filter(({ Untried }) => Untried).map(({ Revision }) => Revision)).toEqual([4, 3]);
        expect(await world.view(ID)).not.toHaveProperty('Untried');
      },
      QUICK,
    );

    scenario.slow(
      'it has no fallback when it was committed to an unwatched group, until a user rolls back',
      async (world) => {
        await world.commit(group(1, 2, 'ami-0abc'));
        await world.settle(ID);
        await world.api('Group.Unwatch', { ID });
        await world.advance(60);
        await world.commit(group(2, 2, 'ami-0bad', { OnFailure: 'rollback' }));
        await world.advance(60);
        const [lost, kept] = world.members(ID);
        world.cloud.ec2.others.terminate(lost?.id ?? '');
        await world.advance(600);
        expect((await world.record(ID)).status.problems?.map(({ name }) => name)).toEqual([
          'launches failing',
        ]);
        expect(launchesOf(world, 1)).toBe(2);
        await world.api('Group.Rollback', { ID });
        await serves(world, 2);
        await world.settle(ID);
        expect(versions(world)).toBe('1 1');
        expect(world.members(ID).map(({ id }) => id)).toContain(kept?.id);
      },
      QUICK,
    );

    scenario.slow(
      'it stays untried when the group scales to zero during its canary',
      async (world) => {
        await world.commit(group(1, 2, 'ami-0abc'));
        await world.settle(ID);
        await world.commit(group(2, 2, 'ami-0bad', { Canary: { Size: 1, Bake: '1h' } }));
        await world.advance(10);
        expect(versions(world)).toBe('1 2');
        await scale(world, 0);
        await world.settle(ID, 120);
        expect(await world.view(ID)).toMatchObject({
          Untried: true,
          Rollout: { Status: 'succeeded', Replaced: 0, Reason: expect.stringMatching(/^untried/) },
        });
        await scale(world, 2);
        await became(world, 'paused');
        await serves(world, 2);
        expect(versions(world)).toBe('1 1');
      },
      QUICK,
    );

    scenario.slow(
      'its failed launches do not delay those of the steady revision',
      async (world) => {
        await emptied(world);
        await world.commit(group(2, 0, 'ami-0bad', { OnFailure: 'continue' }));
        await scale(world, 1);
        const isBackedOff = async () =>
          (await world.record(ID)).backoff.notBefore > world.clock.now() + 50_000;
        await world.until('the next launch is a minute away', isBackedOff, 400);
        await scale(world, 3);
        await world.advance(5);
        expect(versions(world)).toBe('1 1');
      },
      QUICK,
    );

    scenario(
      'its rollout is paused without a failure when it has no capacity and the group has no instance left',
      async (world) => {
        const typed = (version: number, InstanceType: string) =>
          cattle(ID, 1, {
            run: { InstanceType },
            flavor: { Tags: { version: `${version}` } },
            properties: { Updating: { HealthTimeout: '30s', OnFailure: 'rollback' } },
          });
        await world.commit(typed(1, 't3.small'));
        await world.settle(ID);
        world.faults.add({ kind: 'no-capacity', instanceType: 'm5.large' });
        await world.commit(typed(2, 'm5.large'));
        await became(world, 'paused');
        await serves(world, 1);
        expect(versions(world)).toBe('1');
        expect((await world.view(ID)).Rollout).toMatchObject({
          Failures: 0,
          Reason: expect.stringContaining('(insufficient capacity), and the group returns with revision 1'),
        });
      },
      QUICK,
    );

    scenario.slow(
      'it is rolled back to the earlier image when a Refresh at size zero found a bad one',
      async (world) => {
        await emptied(world, ALIAS, { OnFailure: 'rollback' }, { Refresh: '30d' });
        world.cloud.ec2.changeWorld((known) => {
          const bad = known.images.filter(({ id }) => id === 'ami-0bad');
          return {
            ...known,
            images: [...known.images, ...bad.map((image) => ({ ...image, id: 'ami-0001' }))],
          };
        });
        await age(world, ID, 31);
        await becomes(world, ID, 3);
        await scale(world, 2);
        await world.until('two are launched', () => world.members(ID).length === 2, 20);
        const images = () =>
          world
            .members(ID)
            .map(({ imageId }) => imageId)
            .sort();
        expect(images()).toEqual(['ami-0001', 'ami-0def']);
        await serves(world, 1);
        expect((await world.view(ID)).Untried).toBe(true);
        await became(world, 'rolled-back');
        await world.settle(ID);
        expect(images()).toEqual(['ami-0def', 'ami-0def']);
      },
      QUICK,
    );

    scenario.slow(
      'it is tried by the next launch of an opportunistic group, which replaces nothing to try it',
      async (world) => {
        const updating = { Strategy: 'opportunistic' };
        const finishAll = () => {
          for (const { id } of world.members(ID)) world.others.terminate(id);
        };
        await world.commit(group(1, 1, 'ami-0abc', updating));
        await world.settle(ID);
        await world.commit(group(2, 1, 'ami-0bad', updating));
        await world.settle(ID);
        finishAll();
        await became(world, 'paused');
        await serves(world, 1);
        expect([versions(world), launchesOf(world, 2)]).toEqual(['1', 1]);
        await world.commit(group(3, 3, 'ami-0abc', updating));
        await became(world, 'succeeded', 3);
        await world.settle(ID);
        expect(versions(world)).toBe('1 1 3');
        await scale(world, 5);
        await world.settle(ID);
        expect(versions(world)).toBe('1 1 3 3 3');
      },
      QUICK,
    );

    scenario.slow(
      'it leaves the warm pool at the steady revision, also while its rollout is paused',
      async (world) => {
        const more = { Warm: { Size: 1, Ready: '1m' } };
        const warm = () => world.members(ID).filter(({ tags }) => tags['holdfast.warm'] !== undefined);
        await world.commit(group(1, 2, 'ami-0abc', {}, more));
        await world.until('one is ready', () => warm()[0]?.state === 'stopped', 300);
        const [ready] = warm();
        await world.commit(group(2, 2, 'ami-0bad', {}, more));
        await became(world, 'paused');
        await serves(world, 2);
        expect(world.cloud.ec2.instance(ready?.id ?? '')?.state).toBe('running');
        await world.until('another is ready', () => warm()[0]?.state === 'stopped', 300);
        expect([versions(world), launchesOf(world, 2)]).toEqual(['1 1 1', 1]);
      },
      QUICK,
    );
  });

export const waiting = () =>
  describe('a rollout that has to wait', () => {
    scenario.slow(
      'it counts neither a drain that finished during a freeze nor the freeze itself against its deadlines',
      async (world) => {
        const tenants = (version: number) =>
          cattle(ID, 2, {
            plugin: 'tenant',
            flavor: { Tags: { version: `${version}` } },
            properties: { Updating: { DrainTimeout: '30s', Deadline: '4m' } },
          });
        runTenants(world, { seconds: 20 });
        await world.commit(tenants(1));
        await world.settle(ID);
        await world.commit(tenants(2));
        await world.advance(2);
        await world.api('Group.Freeze', { ID, Reason: 'sale' });
        await world.advance(300);
        expect((await world.record(ID)).orders).toMatchObject([{ kind: 'drain' }]);
        await world.api('Group.Thaw', { ID });
        await became(world, 'succeeded', 2, 240);
        expect((await world.record(ID)).rollout?.failures).toBe(0);
        await world.settle(ID);
      },
      { ...QUICK, flavors: TENANTS },
    );

    scenario(
      'it gives a drain its full timeout when a freeze kept it from starting',
      async (world) => {
        const tenants = (version: number) =>
          cattle(ID, 1, {
            plugin: 'tenant',
            flavor: { Tags: { version: `${version}` } },
            properties: { Updating: { DrainTimeout: '30s' } },
          });
        const drained = runTenants(world, { seconds: 20 });
        await world.commit(tenants(1));
        await world.settle(ID);
        await world.api('Group.Freeze', { ID, Reason: 'sale' });
        await world.commit(tenants(2));
        await became(world, 'running');
        await world.advance(5);
        // A pass wrote this order just before the freeze, and died.
        const { id, fence } = await world.record(ID);
        const instance = world.members(ID)[0]?.id;
        const at = world.now();
        const order = { kind: 'drain', id: 'late', instance, at, deadline: at + 30_000 };
        const orders = [{ ...order, context: 'rolling_update', reason: 'outdated' }] as never;
        await world.plane.store.update(id, { orders }, { fence });
        await world.advance(90);
        await world.api('Group.Thaw', { ID });
        await became(world, 'succeeded', 2, 240);
        expect(drained.map(({ id }) => id)).toEqual([instance]);
        await world.settle(ID);
      },
      { ...QUICK, flavors: TENANTS },
    );

    scenario(
      'it lets its group scale in while the window is closed',
      async (world) => {
        const updating = { MaintenanceWindows: [{ Cron: '0 2 1 6 *', Duration: '3h' }], Deadline: '1m' };
        const Track = [{ Queue: queueUrl('jobs'), PerInstance: 10 }];
        const scaled = (version: number, Enabled: boolean) =>
          group(version, 1, 'ami-0abc', updating, {
            Scaling: { Min: 1, Max: 10, Track, ScaleIn: { After: '1m', Enabled } },
          });
        world.cloud.createQueue('jobs');
        fillQueue(world.cloud.sqs, 'jobs', 30);
        await world.commit(scaled(1, false));
        await world.settle(ID);
        expect((await world.commit(scaled(2, false))).Plan).not.toContain('no instance may be running');
        fillQueue(world.cloud.sqs, 'jobs', 0);
        await world.advance(90);
        expect((await world.view(ID)).Scaling?.Because).toBe(
          'its load needs 1, but ScaleIn.Enabled is false',
        );
        await world.commit(scaled(2, true));
        await world.until('one is left', () => world.members(ID).length === 1, 300);
        expect((await world.view(ID)).Rollout?.Status).toBe('running');
        expect(versions(world)).toBe('1');
      },
      QUICK,
    );

    scenario.slow(
      'it bakes the successor of a lost canary for the whole time',
      async (world) => {
        const isBaking = async () => (await world.record(ID)).rollout?.phase === 'canary-bake';
        await world.commit(group(1, 2, 'ami-0abc'));
        await world.settle(ID);
        await world.commit(group(2, 2, 'ami-0abc', { Canary: { Size: 1, Bake: '5m' } }));
        await world.until('the canary bakes', isBaking, 120);
        await world.advance(200);
        world.others.terminate(world.members(ID).find(({ tags }) => tags.version === '2')?.id ?? '');
        await world.advance(280);
        expect([await isBaking(), versions(world)]).toEqual([true, '1 2']);
        await became(world, 'succeeded');
        await world.settle(ID);
      },
      QUICK,
    );
  });
