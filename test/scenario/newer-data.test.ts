/** No older software starts by itself on newer data (docs/internals/protocol/rollouts.md#newer-data). */

import { describe, expect } from 'vitest';
import { releasedCode } from '../support/released.js';
import { scenario } from '../support/scenario/scenario.js';
import { ALIAS, age, publishImage } from '../support/scenario/scenario-images.js';
import { ID, OPTIONS } from '../support/scenario/scenario-losses.js';
import {
  BROKEN,
  bootedImages,
  firstProblem,
  holdfast,
  INIT,
  instanceOf,
  minutes,
  NEW,
  OLD,
  type Server,
  server,
  startServer,
  untilServing,
} from '../support/scenario/scenario-server.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import type { World } from '../support/world.js';

const story = (title: string, play: (world: World) => Promise<void>) => scenario(title, play, OPTIONS);
const slow = (title: string, play: (world: World) => Promise<void>) => scenario.slow(title, play, OPTIONS);

const FOR_EVER = 600;

const migrateFor = (world: World, count: number, image = NEW) =>
  world.faults.add({ kind: 'slow-start', ms: count * 60_000, image });

/** Starts a server, and commits a release. Returns the images that boot from then on. */
const release = async (world: World, more: Server = {}, image = NEW) => {
  await startServer(world, more);
  const booted = bootedImages(world);
  await world.commit(server({ ...more, image }), { Confirm: true });
  return booted;
};

const rolloutStatus = async (world: World) => (await world.record(ID)).rollout?.status;
const untilPaused = (world: World) =>
  world.until('the pause', async () => (await rolloutStatus(world)) === 'paused');

/** Systems Manager never lists an instance that boots from now on. */
const withoutAgents = (world: World) => {
  const nodes = world.software();
  const known = new Set(world.members(ID).map(({ id }) => id));
  const managed: typeof nodes.managed = (ids) => nodes.managed(ids).filter((it) => known.has(it.instanceId));
  world.cloud.ssm.useNodes({ managed, runOnNode: nodes.runOnNode });
};

describe('a release that migrates for longer than HealthTimeout', () => {
  story('is not cut, and completes its rollout', async (world) => {
    migrateFor(world, 7);
    const booted = await release(world);
    await minutes(world, 5);
    const { name, why, steps } = await firstProblem(world);
    const snapshot = world.cloud.ec2.snapshots().at(-1)?.id;
    expect(name).toBe('rollout failed');
    expect(why).toContain(`the release has written to the volumes of a, so ${instanceOf(world)} is kept`);
    expect(steps).toEqual([
      expect.stringContaining('may be upgrading its data'),
      expect.stringContaining('get-console-output'),
      expect.stringContaining('cloud-init-output.log'),
      `holdfast volume restore ${ID} ${snapshot}`,
      `holdfast group rollback ${ID}`,
    ]);
    await world.settle(ID, 300);
    expect(booted).toEqual([NEW]);
    expect(await rolloutStatus(world)).toBe('succeeded');
    await minutes(world, 1);
    expect((await holdfast(world, 'status')).exitCode).toBe(0);
  });

  slow(
    'offers resume first if another pet remains, and repairs the upgraded pet with the release',
    async (world) => {
      const migration = migrateFor(world, 5);
      const booted = await release(world, { names: ['a', 'b'] });
      await minutes(world, 8);
      const { steps } = await firstProblem(world);
      expect(steps.slice(0, 2)).toEqual([`holdfast group describe ${ID}`, `holdfast group resume ${ID}`]);
      world.faults.remove(migration);
      world.others.terminate(instanceOf(world));
      await minutes(world, 2);
      expect(booted).toEqual([NEW, NEW]);
      expect(await holdfast(world, `group resume ${ID}`)).toMatchObject({ exitCode: 0 });
      await untilServing(world, [NEW, NEW], 5);
    },
  );

  slow('does not complete a rollout whose bake remains', async (world) => {
    migrateFor(world, 5);
    await release(world, { Updating: { Bake: '10m' } });
    await minutes(world, 8);
    expect(await rolloutStatus(world)).toBe('paused');
    expect((await firstProblem(world)).steps[0]).toBe(`holdfast group resume ${ID}`);
  });

  slow('is not cut if MaxFailures lets the rollout continue', async (world) => {
    migrateFor(world, 6);
    const booted = await release(world, { Updating: { MaxFailures: 1 } });
    await untilServing(world, [NEW], 8);
    await world.settle(ID);
    expect(booted).toEqual([NEW]);
  });

  slow('is not advised to be cut after a resume', async (world) => {
    migrateFor(world, FOR_EVER);
    await release(world);
    await minutes(world, 5);
    await holdfast(world, `group resume ${ID}`);
    for (const count of [2, 12]) {
      await minutes(world, count);
      const { why, steps } = await firstProblem(world);
      expect(why).toContain('is kept');
      expect(steps[0]).toContain('may be upgrading its data');
    }
  });

  slow('is not cut by an unwatch, or replaced after a stop', async (world) => {
    migrateFor(world, FOR_EVER);
    await release(world);
    await minutes(world, 5);
    const id = instanceOf(world);
    for (const command of ['unwatch', 'watch']) {
      expect(await holdfast(world, `group ${command} ${ID}`)).toMatchObject({ exitCode: 0 });
      await minutes(world, 1);
    }
    await minutes(world, 4);
    expect(instanceOf(world)).toBe(id);
    world.others.stop(id);
    await minutes(world, 4);
    expect(world.members(ID)).toMatchObject([{ id, imageId: NEW }]);
  });

  slow('is not cut by a Refresh', async (world) => {
    await startServer(world, { image: ALIAS, properties: { Refresh: '30d' } });
    const image = publishImage(world);
    migrateFor(world, 6, image);
    const booted = bootedImages(world);
    await age(world, ID, 31);
    await untilServing(world, [image], 12);
    expect(booted).toEqual([image]);
  });

  slow('is not cut if its script fails in mid-migration', async (world) => {
    migrateFor(world, FOR_EVER);
    const booted = await release(world);
    await minutes(world, 2);
    world.software().endBoot(instanceOf(world));
    await minutes(world, 6);
    expect(booted).toEqual([NEW]);
  });

  slow('still returns to the older software with OnFailure: rollback', async (world) => {
    migrateFor(world, FOR_EVER);
    await release(world, { Updating: { OnFailure: 'rollback' } });
    await minutes(world, 2);
    await untilServing(world, [OLD], 5);
  });
});

describe('a release that has not written', () => {
  story('returns by itself if its script fails', async (world) => {
    world.faults.add({ kind: 'boot-fails', image: NEW });
    await release(world);
    await untilPaused(world);
    await untilServing(world, [OLD], 2);
    expect((await world.record(ID)).volumes?.[0]?.newerData).toBeUndefined();
  });

  slow('returns by itself if its image is broken', async (world) => {
    await release(world, {}, BROKEN);
    await untilPaused(world);
    await untilServing(world, [OLD], 2);
  });

  slow('returns by itself if it never got the volume', async (world) => {
    await startServer(world);
    world.faults.add({ kind: 'launch-dies', code: 'Server.InternalError', times: 1 });
    await world.commit(server({ image: NEW }), { Confirm: true });
    await untilPaused(world);
    await untilServing(world, [OLD], 2);
  });

  slow('is asked again in the pass that would terminate it', async (world) => {
    world.faults.add({ kind: 'boot-fails', image: NEW });
    const booted = await release(world, { properties: { Repair: { Grace: '6m' } } });
    await minutes(world, 2);
    await holdfast(world, `freeze ${ID} --reason test`);
    await minutes(world, 5);
    world.others.crash(instanceOf(world), 'system');
    await minutes(world, 2);
    await holdfast(world, `thaw ${ID}`);
    await minutes(world, 3);
    expect(booted.slice(0, 2)).toEqual([NEW, NEW]);
  });

  slow('keeps the data of an earlier release from the steady revision', async (world) => {
    migrateFor(world, FOR_EVER);
    const booted = await release(world);
    await minutes(world, 2);
    await world.commit(server({ image: BROKEN }), { Confirm: true });
    await minutes(world, 9);
    expect(booted.slice(0, 3)).toEqual([NEW, BROKEN, BROKEN]);
  });

  slow('returns by itself if a broken fix replaces it before its timeout', async (world) => {
    world.faults.add({ kind: 'boot-fails', image: NEW });
    await release(world);
    await minutes(world, 2);
    await world.commit(server({ image: BROKEN }), { Confirm: true });
    await untilPaused(world);
    await untilServing(world, [OLD], 2);
  });

  slow('is not held by the release before it, which has converged', async (world) => {
    await release(world);
    await minutes(world, 1);
    await world.settle(ID);
    await world.commit(server({ image: BROKEN }), { Confirm: true });
    await untilPaused(world);
    await untilServing(world, [NEW], 2);
  });

  slow('includes a restart with the same config and image', async (world) => {
    await startServer(world);
    const booted = bootedImages(world);
    world.faults.add({ kind: 'slow-start', ms: FOR_EVER * 60_000, times: 1 });
    await holdfast(world, `group restart ${ID} --yes`);
    await minutes(world, 6);
    expect(booted).toEqual([OLD, OLD]);
  });
});

describe('a silent node counts as having written', () => {
  const cannotTell = async (world: World) => {
    const { why, steps } = await firstProblem(world);
    expect(why).toContain('cannot tell whether the release has written');
    expect(steps).toContain(`holdfast group rollback ${ID}`);
  };

  for (const check of ['system', 'instance'] as const)
    slow(`if its ${check} check fails in its second minute`, async (world) => {
      world.faults.add({ kind: 'boot-fails', image: NEW });
      const booted = await release(world);
      await world.until('the successor', () => booted.length === 1);
      await world.advance(70);
      world.others.crash(instanceOf(world), check);
      await minutes(world, 5);
      expect(booted.slice(0, 2)).toEqual([NEW, NEW]);
      await cannotTell(world);
    });

  slow('if it has no agent, and its host fails', async (world) => {
    await startServer(world, { flavor: INIT, Updating: { Duration: '10m', HealthTimeout: '12m' } });
    withoutAgents(world);
    const booted = bootedImages(world);
    await world.commit(server({ flavor: INIT, image: NEW }), { Confirm: true });
    await world.until('the successor', () => booted.length === 1);
    await world.advance(20);
    world.others.crash(instanceOf(world), 'system');
    await minutes(world, 7);
    expect(booted).toEqual([NEW, NEW]);
  });

  slow('if it loses its instance profile', async (world) => {
    migrateFor(world, FOR_EVER);
    const booted = await release(world);
    await minutes(world, 2);
    world.software().cutOff(instanceOf(world));
    await minutes(world, 16);
    expect(booted).toEqual([NEW]);
    const { text } = await holdfast(world, 'status');
    expect(text).toMatch(/cannot\s+tell\s+whether/);
    expect(text).toContain(`group rollback ${ID}`);
  });
});

describe('a kept instance is replaced', () => {
  const kept = async (world: World) => {
    migrateFor(world, FOR_EVER);
    const booted = await release(world);
    await minutes(world, 5);
    return booted;
  };

  slow('by the steps of status, without older software on its volume', async (world) => {
    await kept(world);
    const migrated = world.software().storageOf(instanceOf(world))?.disks[0]?.volume;
    const onMigrated: string[] = [];
    world.cloud.ec2.onAttached(({ id }) => void (id === migrated && onMigrated.push(id)));
    for (const step of (await firstProblem(world)).steps.slice(-2))
      expect(await holdfast(world, `${step.replace('holdfast ', '')} --yes`)).toMatchObject({ exitCode: 0 });
    await world.settle(ID);
    await untilServing(world, [OLD], 1);
    expect(onMigrated).toEqual([]);
  });

  slow('by a rollback, after which a broken release returns by itself', async (world) => {
    await kept(world);
    await holdfast(world, `group rollback ${ID} --yes`);
    await untilServing(world, [OLD], 3);
    await world.settle(ID);
    await world.commit(server({ image: BROKEN }), { Confirm: true });
    await untilPaused(world);
    await untilServing(world, [OLD], 2);
  });

  slow('by a fix, although its agent is online and answers nothing', async (world) => {
    const booted = await kept(world);
    world.faults.add({ kind: 'command-lost' });
    const image = publishImage(world);
    await world.commit(server({ image }), { Confirm: true });
    await minutes(world, 3);
    expect(booted).toEqual([NEW, image]);
  });

  slow('by the same release if a user terminates it', async (world) => {
    const booted = await kept(world);
    await holdfast(world, `group destroy-instance ${ID} ${instanceOf(world)} --yes`);
    await minutes(world, 6);
    expect(booted).toEqual([NEW, NEW]);
  });

  slow('by the previous release of Holdfast, which still repairs the group', async (world) => {
    await kept(world);
    world.plane.deploy(await releasedCode('0.13.0'));
    await untilServing(world, [OLD], 5);
  });
});

describe("a stack's rollback", () => {
  const failedUpdate = async (world: World, image: string) => {
    const stack = stackResource(world, 'shop/Db', server(), { Wait: 'true' });
    await stack('Create');
    await minutes(world, 2);
    const booted = bootedImages(world);
    expect(await stack('Update', { spec: server({ image }) })).toMatchObject({ Status: 'FAILED' });
    expect(await stack('Update', { spec: server(), rollsBack: true })).toMatchObject({ Status: 'SUCCESS' });
    return booted;
  };

  slow('keeps the config while an instance is kept, and differs until a user rolls back', async (world) => {
    migrateFor(world, FOR_EVER);
    const booted = await failedUpdate(world, NEW);
    await minutes(world, 3);
    expect(booted).toEqual([NEW]);
    expect((await holdfast(world, 'status')).text).toContain('differs from stack');
    await holdfast(world, `group rollback ${ID} --yes`);
    await untilServing(world, [OLD], 3);
    await world.settle(ID);
    expect((await holdfast(world, 'status')).text).not.toContain('differs from stack');
  });

  slow('restores the config after a broken image', async (world) => {
    await failedUpdate(world, BROKEN);
    await world.settle(ID);
    expect((await holdfast(world, 'status')).text).not.toContain('differs from stack');
  });
});
