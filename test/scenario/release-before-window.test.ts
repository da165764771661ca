/** A pet gets a waiting release only in its maintenance window (docs/internals/protocol/rollouts.md#before-the-window). */

import { describe, expect } from 'vitest';
import { scenario } from '../support/scenario/scenario.js';
import { deploy, ID, members, OPTIONS } from '../support/scenario/scenario-losses.js';
import {
  bootedImages,
  holdfast,
  instanceOf,
  minutes,
  NEW,
  OLD,
  type Server,
  server,
  startServer,
  untilServing,
} from '../support/scenario/scenario-server.js';
import type { World } from '../support/world.js';

const story = (title: string, play: (world: World) => Promise<void>) => scenario(title, play, OPTIONS);
const slow = (title: string, play: (world: World) => Promise<void>) => scenario.slow(title, play, OPTIONS);

/** The world begins at midnight. */
const windowAt = (Cron: string, Duration = '1h') => ({ MaintenanceWindows: [{ Cron, Duration }] });
const LATER = { Updating: windowAt('0 6 * * *') };

const commitRelease = async (world: World, more: Server = LATER) => {
  await world.commit(server({ ...more, image: NEW }), { Confirm: true });
  await minutes(world, 1);
};

const waitingRelease = async (world: World, more: Server = LATER) => {
  await startServer(world, more);
  const booted = bootedImages(world);
  await commitRelease(world, more);
  return booted;
};

describe('before the window, a pet returns with the steady revision', () => {
  story('after its termination, and gets the release in the window', async (world) => {
    const booted = await waitingRelease(world, { Updating: windowAt('9 0 * * *') });
    world.others.terminate(instanceOf(world));
    await minutes(world, 2);
    expect(booted).toEqual([OLD]);
    await untilServing(world, [NEW], 8);
  });

  slow('after a repair', async (world) => {
    const booted = await waitingRelease(world);
    world.software().kill(instanceOf(world));
    await minutes(world, 6);
    expect(booted).toEqual([OLD]);
  });

  slow('after a restore', async (world) => {
    const booted = await waitingRelease(world);
    await holdfast(world, `volume snapshot ${ID}`);
    await minutes(world, 2);
    await holdfast(world, `volume restore ${ID} ${world.cloud.ec2.snapshots().at(-1)?.id} --yes`);
    expect(booted).toEqual([OLD]);
  });

  slow('in a cluster', async (world) => {
    const cluster = (ImageId: string) =>
      members('etcd', { run: { ImageId }, flavor: { Cluster: 'shop' }, properties: LATER });
    await deploy(world, cluster(OLD));
    const booted = bootedImages(world);
    await world.commit(cluster(NEW), { Confirm: true });
    await minutes(world, 1);
    world.others.terminate(world.members(ID)[0]?.id ?? '');
    await minutes(world, 4);
    expect(booted).toEqual([OLD]);
  });
});

describe('before the window, a pet gets the release', () => {
  slow('if it has already run it', async (world) => {
    const more = {
      names: ['a', 'b'],
      Updating: { ...windowAt('5 0 * * *', '5m'), Canary: { Size: 1, Bake: '6m' }, OnFailure: 'rollback' },
    };
    await waitingRelease(world, more);
    await untilServing(world, [NEW, OLD], 8);
    await minutes(world, 8);
    for (const name of ['a', 'b']) world.others.terminate(instanceOf(world, name));
    await minutes(world, 1);
    await untilServing(world, [NEW, OLD], 3);
  });

  slow('if a user names it', async (world) => {
    const booted = await waitingRelease(world);
    await holdfast(world, `group destroy-instance ${ID} ${instanceOf(world)} --yes`);
    await minutes(world, 2);
    expect(booted).toEqual([NEW]);
  });

  slow('if its termination began in the window', async (world) => {
    world.faults.add({ kind: 'slow-shutdown', ms: 360_000 });
    const booted = await waitingRelease(world, { Updating: windowAt('5 0 * * *', '5m') });
    await minutes(world, 10);
    expect(booted).toEqual([NEW]);
  });

  slow('if the steady revision cannot be launched', async (world) => {
    await waitingRelease(world);
    world.faults.add({ kind: 'deleted', id: OLD });
    world.others.terminate(instanceOf(world));
    await untilServing(world, [NEW], 3);
  });

  slow('if it was failing at the commit', async (world) => {
    const more = { ...LATER, properties: { Repair: { Grace: '3m' } } };
    await startServer(world, more);
    const booted = bootedImages(world);
    world.software().kill(instanceOf(world));
    await world.until('the failure', async () => (await world.record(ID)).status.healthy === 0);
    await commitRelease(world, more);
    await minutes(world, 4);
    expect(booted).toEqual([NEW]);
  });

  slow('if its steady successor is never healthy', async (world) => {
    const booted = await waitingRelease(world);
    world.faults.add({ kind: 'boot-fails', image: OLD });
    world.others.terminate(instanceOf(world));
    await untilServing(world, [NEW], 8);
    expect(booted).toEqual([OLD, NEW]);
  });

  slow('if it is a rollback', async (world) => {
    await startServer(world);
    await deploy(world, server({ image: NEW }));
    await world.commit(server({ image: NEW, ...LATER }));
    await minutes(world, 1);
    const booted = bootedImages(world);
    await holdfast(world, `group rollback ${ID} --yes`);
    world.others.terminate(instanceOf(world));
    await minutes(world, 2);
    expect(booted).toEqual([OLD]);
  });
});
