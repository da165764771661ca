/** The boot script of a pet that has never been healthy (docs/internals/protocol/health.md#boot-scripts). */

import { describe, expect } from 'vitest';
import { changeOutputs } from '../support/change-outputs.js';
import { scenario } from '../support/scenario/scenario.js';
import { ID, OPTIONS } from '../support/scenario/scenario-losses.js';
import {
  bootedImages,
  firstProblem,
  holdfast,
  INIT,
  instanceOf,
  minutes,
  NEW,
  OLD,
  server,
  servingImages,
  startServer,
  untilServing,
} from '../support/scenario/scenario-server.js';
import type { World } from '../support/world.js';

const story = (title: string, play: (world: World) => Promise<void>) => scenario(title, play, OPTIONS);
const slow = (title: string, play: (world: World) => Promise<void>) => scenario.slow(title, play, OPTIONS);

const UNCHECKED = { flavor: INIT };
const LONG_GRACE = { properties: { Repair: { Grace: '10m' } } };

const answering = (world: World, line: string) =>
  changeOutputs(world, /first-boot/, (output) => ({ ...output, stdout: `${line}\nend 1\n` }));

/** Returns how many whole minutes each instance lived that was launched after the first. */
const lifetimes = async (world: World) =>
  (await world.plane.store.instances((await world.record(ID)).id))
    .filter(({ everHealthy, goneAt }) => !everHealthy && goneAt !== undefined)
    .sort((a, b) => a.launchedAt - b.launchedAt)
    .map(({ launchedAt, endingSince = 0 }) => Math.floor((endingSince - launchedAt) / 60_000));

describe("a checked pet's failed boot script", () => {
  story('is named within two minutes, with its log first, and keeps the grace', async (world) => {
    world.faults.add({ kind: 'boot-fails' });
    await world.commit(server(LONG_GRACE));
    await minutes(world, 2);
    const first = instanceOf(world);
    const { exitCode, text } = await holdfast(world, 'status');
    expect(text).toContain('its boot script failed');
    expect(exitCode).toBe(6);
    expect((await firstProblem(world)).steps.slice(0, 2)).toEqual([
      expect.stringContaining(`get-console-output --instance-id ${first}`),
      expect.stringContaining('cloud-init-output.log'),
    ]);
    await minutes(world, 3);
    expect(instanceOf(world)).toBe(first);
  });

  slow('counts for nothing once the check passes', async (world) => {
    world.faults.add({ kind: 'slow-start', ms: 150_000 });
    answering(world, 'boot failed 0 0');
    await world.commit(server(LONG_GRACE));
    await minutes(world, 2);
    expect((await firstProblem(world)).why).toContain('its boot script failed');
    await world.settle(ID, 120);
    expect((await holdfast(world, 'status')).exitCode).toBe(0);
  });

  slow('is final for a first deployment when a second instance has ended that way', async (world) => {
    world.faults.add({ kind: 'boot-fails' });
    const booted = bootedImages(world);
    await world.commit(server());
    await world.until('a second instance', () => booted.length === 2);
    await minutes(world, 1);
    expect((await firstProblem(world)).kind).toBe('never-healthy');
    await minutes(world, 1.5);
    for (let poll = 0; poll < 18; poll += 1) {
      expect((await firstProblem(world)).kind).toBe('boot-failed');
      await world.advance(10);
    }
  });

  slow('is named within two minutes in a rollout too', async (world) => {
    await startServer(world);
    world.faults.add({ kind: 'boot-fails', image: NEW });
    await world.commit(server({ image: NEW, Updating: { HealthTimeout: '15m' } }), { Confirm: true });
    await minutes(world, 2);
    expect((await firstProblem(world)).why).toContain('its boot script failed');
  });
});

describe("an unchecked pet's boot script", () => {
  story('makes the pet unknown if it fails, and never terminates it', async (world) => {
    await startServer(world, UNCHECKED);
    world.faults.add({ kind: 'boot-fails', times: 1 });
    world.others.terminate(instanceOf(world));
    await minutes(world, 3);
    const successor = instanceOf(world);
    expect(await firstProblem(world)).toMatchObject({ name: 'health unknown', kind: 'boot-failed' });
    expect((await holdfast(world, 'status')).exitCode).toBe(6);
    world.faults.add({ kind: 'command-lost' });
    await minutes(world, 4);
    expect((await firstProblem(world)).why).toContain(`${successor} of a: its boot script failed`);
    expect(instanceOf(world)).toBe(successor);
  });

  const sloppy = async (world: World) => {
    answering(world, 'boot failed 0 0');
    await world.commit(
      server({ ...UNCHECKED, properties: { Repair: { Grace: '2m', UnhealthyTimeout: '10m' } } }),
    );
    await minutes(world, 4);
    expect((await firstProblem(world)).kind).toBe('boot-failed');
    return instanceOf(world);
  };

  slow("leaves a user's stop alone after a failure", async (world) => {
    const id = await sloppy(world);
    world.others.stop(id);
    await minutes(world, 12);
    expect(world.members(ID)).toMatchObject([{ id, state: 'stopped' }]);
  });

  slow('leaves the pet its UnhealthyTimeout after a failure', async (world) => {
    const id = await sloppy(world);
    world.others.crash(id, 'system');
    await minutes(world, 6);
    expect(instanceOf(world)).toBe(id);
  });

  slow('leaves the pet its snapshot before a replacement, after a failure', async (world) => {
    await sloppy(world);
    await world.commit(server({ ...UNCHECKED, image: NEW }), { Confirm: true });
    await untilServing(world, [NEW], 4);
    expect(world.cloud.ec2.snapshots().map(({ description }) => description)).toContainEqual(
      expect.stringContaining('replacement'),
    );
  });

  slow('is awaited for five minutes while it runs', async (world) => {
    answering(world, 'boot running 0 0');
    await world.commit(server(UNCHECKED));
    await minutes(world, 5);
    expect((await world.view(ID)).Instances).toMatchObject([{ Reason: 'its boot script is still running' }]);
    const waiting = instanceOf(world);
    await world.settle(ID, 240);
    expect(instanceOf(world)).toBe(waiting);
  });

  for (const line of ['boot unknown 0 0', 'boot failed 0 1'])
    slow(`is accepted with the answer "${line}"`, async (world) => {
      answering(world, line);
      await world.commit(server(UNCHECKED));
      await world.settle(ID, 180);
    });

  slow('does not hold back the fix of three pets', async (world) => {
    const names = ['a', 'b', 'c'];
    world.faults.add({ kind: 'boot-fails', image: OLD });
    await world.commit(server({ ...UNCHECKED, names }));
    await minutes(world, 4);
    expect((await firstProblem(world)).why).toContain('2 more like it');
    await world.commit(server({ ...UNCHECKED, names, image: NEW }), { Confirm: true });
    await untilServing(world, [NEW, NEW, NEW], 7);
  });

  slow('stays reported while its fix waits for the maintenance window', async (world) => {
    const Updating = { MaintenanceWindows: [{ Cron: '0 6 * * *', Duration: '1h' }] };
    world.faults.add({ kind: 'boot-fails', image: OLD });
    await world.commit(server({ ...UNCHECKED, Updating }));
    await minutes(world, 3);
    await world.commit(server({ ...UNCHECKED, Updating, image: NEW }), { Confirm: true });
    await minutes(world, 3);
    expect((await firstProblem(world)).kind).toBe('boot-failed');
  });
});

describe("a pet's grace", () => {
  story('doubles twice, so that a recovery of almost four graces ends', async (world) => {
    await startServer(world);
    world.faults.add({ kind: 'slow-start', ms: 7 * 60_000 });
    world.others.terminate(instanceOf(world));
    await minutes(world, 4);
    expect((await firstProblem(world)).steps[0]).toBe(`holdfast group edit ${ID}`);
    expect((await holdfast(world, 'status')).text).toMatch(/Repair.Grace: raise it\s+if[^.]+240\s+s/);
    await untilServing(world, [OLD], 14);
    expect(await lifetimes(world)).toEqual([2, 4]);
  });

  slow('doubles no more than twice, whatever other pets do', async (world) => {
    await startServer(world, { names: ['a', 'b'] });
    const hang = world.faults.add({ kind: 'slow-start', ms: 3_600_000 });
    world.others.terminate(instanceOf(world));
    await minutes(world, 4);
    world.faults.remove(hang);
    world.others.terminate(instanceOf(world, 'b'));
    await world.until('the repair of b', () => servingImages(world).length === 1);
    world.faults.add({ kind: 'slow-start', ms: 3_600_000 });
    await world.until('four attempts', async () => (await lifetimes(world)).length === 4, 1_800);
    expect((await lifetimes(world)).slice(2)).toEqual([8, 8]);
  });

  slow('stays as it is while the boot script fails', async (world) => {
    await startServer(world);
    world.software().setMirrorDown(true);
    world.others.terminate(instanceOf(world));
    await world.until('three attempts', async () => (await lifetimes(world)).length === 3);
    expect(await lifetimes(world)).toEqual([2, 2, 2]);
  });

  slow('stays as it is in a first deployment', async (world) => {
    world.faults.add({ kind: 'slow-start', ms: 3_600_000 });
    await world.commit(server());
    await world.until('two attempts', async () => (await lifetimes(world)).length === 2);
    expect(await lifetimes(world)).toEqual([2, 2]);
  });
});
