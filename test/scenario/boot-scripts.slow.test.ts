/** A release whose boot script fails, in a group without a health check (docs/internals/protocol/health.md#boot-scripts). */

import { describe, expect } from 'vitest';
import { unpackedUserData } from '../../lib/local/cloud-init.js';
import { changeOutputs } from '../support/change-outputs.js';
import { scenario } from '../support/scenario/scenario.js';
import { cliIn } from '../support/scenario/scenario-cli.js';
import { deploy, type Fields, ID, members, OPTIONS, volume } from '../support/scenario/scenario-losses.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const MINUTES = 60;
const DOCUMENT = /vanilla-first-boot/;

const story = (title: string, play: (world: World) => Promise<void>) => scenario(title, play, OPTIONS);

const scriptOf = (line: string) => ({ Init: ['#!/bin/sh', line] });
const pets = (line: string, Updating: Fields = {}, names = ['a', 'b', 'c']) =>
  members('vanilla', {
    names,
    volumes: { data: volume('/data') },
    flavor: scriptOf(line),
    properties: { Updating: { HealthTimeout: '4m', ...Updating } },
  });

/** Every script with the word `broken` exits with an error. */
const breakScripts = (world: World) =>
  world.cloud.ec2.onBoot(({ id, userData }) => {
    if (unpackedUserData(Buffer.from(userData ?? '', 'base64')).includes('broken'))
      world.software().endBoot(id);
  });

const answering = (world: World, line: string) =>
  changeOutputs(world, DOCUMENT, (output) => ({ ...output, stdout: `${line}\nend 1\n` }));

const serving = (world: World) => world.members(ID).filter(({ id }) => world.software().serves(id)).length;
const rolloutOf = async (world: World) => (await world.record(ID)).rollout;

/** Advances the time, and returns the fewest members that have served meanwhile. */
const fewestServing = async (world: World, minutes: number) => {
  let fewest = serving(world);
  for (let step = 0; step < minutes * 6; step += 1) {
    await world.advance(10);
    fewest = Math.min(fewest, serving(world));
  }
  return fewest;
};

const start = async (world: World, spec = pets('serve')) => {
  breakScripts(world);
  await deploy(world, spec);
  await world.advance(MINUTES);
};

describe('a release whose boot script newly fails', () => {
  story(
    'stops at one pet, also through a resume and a wrong fix, and a right fix finishes',
    async (world) => {
      await start(world);
      await world.commit(pets('broken'));
      expect(await fewestServing(world, 30)).toBe(2);
      expect((await rolloutOf(world))?.status).toBe('paused');
      const { exitCode, text } = await cliIn(world, '.')(['status']);
      expect(exitCode).not.toBe(0);
      expect(text.replace(/\s+/g, ' ')).toMatch(/boot script failed.*exit 0.*HealthTimeout.*HealthCheck/);
      await world.api('Group.Resume', { ID });
      expect(await fewestServing(world, 15)).toBe(2);
      await world.commit(pets('broken too'));
      expect(await fewestServing(world, 15)).toBe(2);
      await world.commit(pets('fixed'));
      expect(await fewestServing(world, 10)).toBe(2);
      await world.settle(ID);
      expect(serving(world)).toBe(3);
    },
  );

  story('does not let a wrong fix pass because the only pet has the broken script', async (world) => {
    await start(world, pets('serve', {}, ['a']));
    await world.commit(pets('broken', {}, ['a']));
    await world.advance(2 * MINUTES);
    await world.commit(pets('broken too', {}, ['a']));
    await world.advance(15 * MINUTES);
    expect((await rolloutOf(world))?.status).toBe('paused');
  });

  story('is rolled back among cattle, whatever the scripts of the rollback answer', async (world) => {
    const properties = { Updating: { HealthTimeout: '4m', OnFailure: 'rollback' } };
    const web = (line: string) => cattle(ID, 3, { flavor: scriptOf(line), properties });
    await start(world, web('serve'));
    await world.commit(web('broken'));
    await world.advance(MINUTES);
    answering(world, 'boot failed 0 0');
    expect(await fewestServing(world, 15)).toBe(2);
    expect([(await rolloutOf(world))?.status, serving(world)]).toEqual(['rolled-back', 3]);
  });

  story('stops too if it is in UserDataBase64, and the first question is throttled', async (world) => {
    const web = (line: string) =>
      cattle(ID, 3, { instance: { UserDataBase64: Buffer.from(`#!/bin/sh\n${line}\n`).toString('base64') } });
    await start(world, web('serve'));
    world.faults.add({ kind: 'throttle', operation: 'SendCommand', forMs: 60_000 });
    await world.commit(web('broken'));
    expect(await fewestServing(world, 10)).toBe(2);
  });

  story('stops too if the script never ends', async (world) => {
    await start(world);
    await world.commit(pets('serve in the foreground'));
    await world.until('the rollout', async () => (await rolloutOf(world))?.watchesBoot === true);
    answering(world, 'boot running 0 0');
    expect(await fewestServing(world, 15)).toBe(2);
    expect(await rolloutOf(world)).toMatchObject({
      status: 'paused',
      failure: { why: expect.stringContaining('still running') },
    });
  });
});

describe('a rollout succeeds', () => {
  const rollsOut = async (world: World, meanwhile: () => unknown, limitMinutes: number) => {
    await start(world);
    await world.commit(pets('serve more'));
    await world.until('the rollout', async () => (await rolloutOf(world))?.watchesBoot === true);
    meanwhile();
    await world.settle(ID, limitMinutes * MINUTES);
    expect(await rolloutOf(world)).toMatchObject({ status: 'succeeded', failures: 0 });
  };

  story('if the new script works', (world) => rollsOut(world, () => {}, 6));

  story('if the new script reboots its instance', (world) =>
    rollsOut(world, () => answering(world, 'boot failed 0 1'), 6),
  );

  story('after one wait of ten minutes if the new nodes give no answer', (world) =>
    rollsOut(world, () => answering(world, 'boot unknown 0 0'), 18),
  );

  story('after one wait of ten minutes if Systems Manager denies the question', (world) =>
    rollsOut(world, () => world.faults.add({ kind: 'deny', operation: 'SendCommand' }), 18),
  );

  for (const [title, answer] of [
    ['has always failed', 'boot failed 0 0'],
    ['failed before a reboot', 'boot failed 0 1'],
    ['never ends', 'boot running 0 0'],
    ['takes longer than HealthTimeout', 'boot succeeded 241 0'],
    ['has left no log', 'boot unknown 0 0'],
  ] as const)
    story(`without a wait if the old script ${title}`, async (world) => {
      await start(world, pets('serve', {}, ['a']));
      answering(world, answer);
      await world.commit(pets('serve more', {}, ['a']));
      await world.settle(ID, 3 * MINUTES);
      expect(await rolloutOf(world)).toMatchObject({ status: 'succeeded', failures: 0 });
      expect((await rolloutOf(world))?.watchesBoot).toBeUndefined();
    });
});

story(
  'a failed script in a repair during a paused release is reported, and terminates nothing',
  async (world) => {
    await start(world);
    await world.commit(pets('broken'));
    await world.advance(15 * MINUTES);
    answering(world, 'boot failed 0 0');
    const [lost] = world.members(ID).filter(({ id }) => world.software().serves(id));
    const healthy = async () => (await world.record(ID)).status.healthy;
    const before = await healthy();
    world.others.terminate(lost?.id ?? '');
    await world.advance(8 * MINUTES);
    expect([await healthy(), serving(world)]).toEqual([before - 1, before]);
    expect((await world.view(ID)).State.Problems.map(({ Name }) => Name)).toContain('health unknown');
  },
);
