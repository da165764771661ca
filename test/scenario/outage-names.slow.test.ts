/** What the first entry of `status` names when a group is down (docs/internals/protocol/clusters.md#the-entry-of-an-outage). */

import { describe, expect } from 'vitest';
import { holdfast } from '../advice/operator.js';
import { fault, ID, refusing } from '../advice/story.js';
import { scenario } from '../support/scenario/scenario.js';
import {
  entries,
  etcd,
  found,
  isUp,
  killsServers,
  postgres,
  remedies,
  take,
  terminate,
  volumeOf,
} from '../support/scenario/scenario-outage.js';
import { AS_ON_AWS } from '../support/scenario/scenario-rollbacks.js';
import { firingAlarms } from '../support/scenario/scenario-site.js';
import { PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const story = (title: string, play: (world: World) => Promise<void>) =>
  scenario(title, play, { ...AS_ON_AWS, models: true });

/** The command line omits the reads of the AWS CLI unless it addresses a stack. */
const statusText = async (world: World) =>
  (await holdfast(world, '--stack prod status')).out.replace(/\s+/g, ' ');
const instancesIn = (text = '') => text.match(/i-[0-9a-f]{17}/g) ?? [];
const bootOutputIn = (text: string) => /get-console-output --instance-id (\S+)/.exec(text)?.[1] ?? '';

describe('a lost quorum', () => {
  story('names the members whose servers have died, and their unit', async (world) => {
    const dead = (await found(world, etcd())).slice(1).sort();
    for (const id of dead) world.software().kill(id);
    await world.advance(300);
    const steps = await remedies(world);
    expect(steps.map(({ Kind, Target }) => Target ?? Kind)).toEqual([
      'servers',
      'wait',
      'dead-members',
      'network',
      'command',
    ]);
    expect(instancesIn(steps[0]?.Does)).toEqual(dead);
    expect(instancesIn(steps[2]?.Command)).toEqual(dead);
    expect(steps[0]?.Does).toContain('journalctl -u holdfast-etcd');
  });

  story('names no silent member, whose server may be running', async (world) => {
    const [dead, silent] = await found(world, etcd());
    world.software().kill(dead);
    world.software().cutOff(silent);
    await world.advance(300);
    expect(instancesIn((await remedies(world))[0]?.Does)).toEqual([dead]);
    world.software().cutOff(dead);
    await world.advance(240);
    expect((await remedies(world))[0]?.Kind).toBe('wait');
  });

  story('says why EC2 ends every successor, above the recovery', async (world) => {
    const members = await found(world, etcd());
    fault(world, { kind: 'launch-dies', code: 'Server.InternalError' });
    terminate(world, members.slice(1));
    await world.advance(480);
    expect(await statusText(world)).toMatch(/Server\.InternalError.*group events.*flavor recover/);
  });

  story(
    'leads to the boot output of successors that have turned off, and to their termination',
    async (world) => {
      const lost = (await found(world, etcd())).slice(1);
      const volumes = lost.map((id) => volumeOf(world, id));
      for (const id of volumes) world.others.writeVolume(id, 'zeros');
      terminate(world, lost);
      await world.advance(300);
      expect(world.cloud.ec2.instance(bootOutputIn(await statusText(world)))?.state).toBe('stopped');
      for (const id of volumes) world.others.writeVolume(id, 'data');
      await take(world, (await remedies(world))[0]);
      await world.until('the quorum', () => isUp(world), 300);
    },
  );

  story('does not blame the image of a successor that only lacks its peers', async (world) => {
    const members = await found(world, etcd({ addresses: [...PET_ADDRESSES, '10.0.1.23', '10.0.1.24'] }));
    const lost = world
      .members(ID)
      .map(({ id }) => id)
      .filter((id) => id !== members[0]);
    const held = lost.slice(1).map((id) => volumeOf(world, id));
    refusing(world, 'AttachVolume', 'IncorrectState', ({ VolumeId }) => held.includes(String(VolumeId)));
    terminate(world, lost);
    await world.advance(780);
    expect(await statusText(world)).toContain('quorum lost');
    expect(await statusText(world)).not.toMatch(/correct the image|Repair\.Grace/);
  });
});

describe('a cluster that is down', () => {
  story('says why EC2 ends every successor', async (world) => {
    await found(world, etcd());
    fault(world, { kind: 'launch-dies', code: 'Server.InternalError' });
    terminate(world);
    await world.advance(480);
    expect(await statusText(world)).toMatch(/^app: cluster down.*Server\.InternalError.*group events/);
  });

  story('offers the boot output of a successor that has turned off, and no start', async (world) => {
    const [first] = await found(world, postgres({ addresses: PET_ADDRESSES.slice(0, 1) }));
    world.others.writeVolume(volumeOf(world, first), 'zeros');
    terminate(world);
    await world.advance(840);
    const text = await statusText(world);
    expect(text).toMatch(/^app: cluster down.*InstanceInitiatedShutdown/);
    expect(text).not.toContain('start-instances');
    expect(world.books.get(bootOutputIn(text))?.launchedAt).toBeGreaterThan(world.now() - 840_000);
  });

  story('still offers to start a successor that a user has stopped', async (world) => {
    const [first] = await found(world, etcd({ addresses: PET_ADDRESSES.slice(0, 1) }));
    killsServers(world, ({ id }) => id !== first);
    terminate(world);
    await world.advance(120);
    world.others.stop(world.members(ID)[0]?.id ?? '');
    await world.advance(120);
    const { problems = [], pending = [] } = (await world.record(ID)).status;
    expect([...problems, ...pending].map(({ cause }) => cause?.kind)).toContain('cluster-stopped');
  });
});

for (const size of [1, 3])
  story(
    `a cluster of ${size} that is stopped while it is unwatched raises no alarm, and keeps its members`,
    async (world) => {
      await found(world, etcd({ addresses: PET_ADDRESSES.slice(0, size) }));
      const members = world.members(ID).map(({ id }) => id);
      expect((await holdfast(world, `group unwatch ${ID}`)).exitCode).toBe(0);
      await world.advance(30);
      members.forEach(world.others.stop);
      await world.advance(1_500);
      expect(firingAlarms(world)).toEqual([]);
      members.forEach(world.others.start);
      await world.advance(60);
      expect((await holdfast(world, `group watch ${ID}`)).exitCode).toBe(0);
      await world.advance(600);
      expect([world.members(ID).map(({ id }) => id), isUp(world), firingAlarms(world)]).toEqual([
        members,
        true,
        [],
      ]);
    },
  );

describe('a stopped pet', () => {
  const flavor = { HealthCheck: { HTTP: { Port: 80 } } };

  story('is named by the first entry, whose first step starts it', async (world) => {
    const [id] = await found(world, pets(ID, ['a'], { flavor }));
    world.others.stop(id);
    for (const seconds of [720, 720]) {
      await world.advance(seconds);
      const [first, ...others] = await entries(world);
      expect([first?.Cause, others]).toEqual([expect.stringContaining('was stopped outside Holdfast'), []]);
      expect(first?.Steps?.[0]?.Command).toBe(`aws ec2 start-instances --instance-ids ${id}`);
    }
  });

  story('does not hide a dead one', async (world) => {
    const [stopped] = await found(world, pets(ID, ['a', 'b'], { flavor }));
    world.others.stop(stopped);
    await world.advance(720);
    killsServers(world, ({ id }) => id !== stopped);
    await world.advance(960);
    expect(await statusText(world)).toMatch(/none healthy|never healthy/);
    expect((await entries(world)).length).toBeGreaterThan(1);
  });
});
