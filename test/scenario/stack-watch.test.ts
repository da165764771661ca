/** Deployments of a group whose app states no `wait`. */
import { describe, expect } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import type { Json } from '../../lib/core/base/json.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle, pets } from '../support/scenario/scenario-specs.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import type { World } from '../support/world.js';

type Keys = Readonly<Record<string, Json>>;

const ALONE = { alone: true, cloud: { pages: 'real' }, allows: () => true } as const;
const [GOOD, BETTER, BAD] = ['ami-0abc', 'ami-0def', 'ami-0bad'];
const CLOSED = { MaintenanceWindows: [{ Cron: '0 6 29 2 *', Duration: '2h' }] };

const release = (version: number) => ({
  Flavor: { Plugin: 'vanilla', Properties: { Init: ['#!/bin/sh', `install ${version}`] } },
});

const web = (ImageId: string, Updating: Keys = {}, more: Keys = {}) =>
  cattle('web', 2, {
    run: { ImageId },
    properties: { Updating: { HealthTimeout: '3m', ...Updating }, ...more },
  });

/** A resource of 0.13.0's template, which gains `Watch` when `template.Watch` is set. */
function resourceIn(world: World, template: { Watch?: string } = { Watch: 'true' }) {
  const send = stackResource(world, 'Prod/Web', web(GOOD), template);
  return async (type: 'Create' | 'Update', spec: SpecDocument, rollsBack = false) => {
    const start = world.now();
    const { Status, Reason } = await send(type, { spec, rollsBack, timeoutSeconds: 3300 });
    return { Status, Reason, minutes: (world.now() - start) / 60_000 };
  };
}

async function converged(world: World, spec = web(GOOD), template?: { Watch?: string }) {
  const deploy = resourceIn(world, template);
  expect(await deploy('Create', spec)).toMatchObject({ Status: 'SUCCESS' });
  await world.settle('web');
  return deploy;
}

const succeedsWithin = (minutes: number) => ({
  Status: 'SUCCESS',
  minutes: expect.toSatisfy((it: number) => it <= minutes),
});
const fails = (reason: RegExp) => ({ Status: 'FAILED', Reason: expect.stringMatching(reason) });

describe('the creation of a group without wait', () => {
  scenario(
    'fails after 20 minutes if no instance boots, also with a closed window',
    async (world) => {
      expect(await resourceIn(world)('Create', web(BAD, CLOSED))).toMatchObject({
        ...fails(/no member of group "web" has become healthy/),
        minutes: expect.closeTo(20, 0),
      });
    },
    ALONE,
  );

  scenario.slow(
    'fails if EC2 still has no capacity',
    async (world) => {
      world.faults.add({ kind: 'no-capacity' });
      expect(await resourceIn(world)('Create', web(GOOD))).toMatchObject(fails(/capacity/i));
    },
    ALONE,
  );

  scenario.slow(
    'succeeds after 20 minutes while its instances are within their grace',
    async (world) => {
      const slow = web(BAD, {}, { Repair: { Grace: '1h' } });
      expect(await resourceIn(world)('Create', slow)).toMatchObject(succeedsWithin(20));
    },
    ALONE,
  );
});

describe('the update of a group without wait', () => {
  scenario(
    'fails if its own rollout fails, but not for that rollout in the next deployment',
    async (world) => {
      const deploy = await converged(world);
      expect(await deploy('Update', web(BAD))).toMatchObject(fails(/failed and is paused/));
      expect(await deploy('Update', web(BAD, {}, { Tags: { a: 'b' } }))).toMatchObject(succeedsWithin(2));
      expect(await deploy('Update', web(BETTER))).toMatchObject(succeedsWithin(10));
    },
    ALONE,
  );

  scenario.slow(
    'fails after an automatic rollback, whose healthy members are not the release',
    async (world) => {
      const deploy = await converged(world, web(GOOD, { OnFailure: 'rollback' }));
      expect(await deploy('Update', web(BAD, { OnFailure: 'rollback' }))).toMatchObject(
        fails(/update of group "web".* failed/),
      );
    },
    ALONE,
  );

  scenario.slow(
    'succeeds if its rollout pauses for capacity, which is no failure of the release',
    async (world) => {
      const pet = (InstanceType: string) =>
        pets('web', ['a'], { run: { InstanceType }, properties: { Updating: { HealthTimeout: '3m' } } });
      const deploy = await converged(world, pet('t3.small'));
      world.faults.add({ kind: 'no-capacity', instanceType: 't3.large' });
      expect(await deploy('Update', pet('t3.large'))).toMatchObject(succeedsWithin(10));
      expect((await world.view('web')).Rollout?.Status).toBe('paused');
    },
    ALONE,
  );

  scenario.slow(
    'waits for one healthy member, and for no bake, approval, window or freeze',
    async (world) => {
      const deploy = await converged(world);
      const baked = web(BETTER, { Canary: { Size: 1, Bake: '1h' } });
      expect(await deploy('Update', baked)).toMatchObject(succeedsWithin(5));
      expect((await world.view('web')).Instances).toContainEqual(
        expect.objectContaining({ UpToDate: true, Bucket: 'healthy' }),
      );
      const approved = web(BETTER, { Checkpoints: [{ At: '50%', Wait: 'approval' }] }, release(2));
      expect(await deploy('Update', approved)).toMatchObject(succeedsWithin(5));
      expect(await deploy('Update', web(BETTER, CLOSED, release(3)))).toMatchObject(succeedsWithin(5));
      await world.api('Group.Freeze', { ID: 'web', Reason: 'sale' });
      expect(await deploy('Update', web(BETTER, {}, release(4)))).toMatchObject(succeedsWithin(2));
    },
    ALONE,
  );

  scenario(
    "commits nothing for the upgrade's Watch or its rollback, and can still be rolled back afterwards",
    async (world) => {
      const template: { Watch?: string } = {};
      const deploy = await converged(world, web(GOOD), template);
      const edited = web(GOOD, {}, { Repair: { Enabled: false } });
      await world.commit(edited);
      const declared = async () => (await world.api('Group.Inspect', { ID: 'web' })).Spec;
      for (const step of ['upgrade', 'rollback', 'upgrade']) {
        if (step === 'upgrade') template.Watch = 'true';
        else delete template.Watch;
        expect(await deploy('Update', web(GOOD), step === 'rollback')).toMatchObject(succeedsWithin(0));
        expect(await declared()).toEqual(edited);
      }
      expect(await deploy('Update', web(BAD))).toMatchObject({ Status: 'FAILED' });
      await deploy('Update', web(GOOD), true);
      expect(await declared()).toEqual(edited);
    },
    ALONE,
  );
});
