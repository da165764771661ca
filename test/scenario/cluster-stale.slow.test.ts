import { describe, expect } from 'vitest';
import { holdfast } from '../advice/operator.js';
import { type LeaderGroup, leadingAlone, scriptedNodes } from '../support/leader-group.js';
import { releasedCode } from '../support/released.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { pets } from '../support/scenario/scenario-specs.js';
import { rolesIn, spreadLeaderGroup, staleFirst, untagVolume, volumeAt } from '../support/stale-members.js';
import type { World } from '../support/world.js';

const ID = 'store';
const OPTIONS = { models: true, alone: true };

const commit = (world: World, group?: LeaderGroup) =>
  world.commit(spreadLeaderGroup(ID, group), { Confirm: true });
const committed = async (world: World, group?: LeaderGroup) => {
  await commit(world, group);
  await world.settle(ID, 3_600);
};
const story = (title: string, play: (world: World) => Promise<void>, group?: LeaderGroup) =>
  scenario(
    title,
    async (world) => {
      replication(world).setAsynchronous(true);
      await committed(world, group);
      // Sweeps check the members by then, and a missing volume is no longer a late read.
      await world.advance(300);
      await play(world);
    },
    OPTIONS,
  );
const replication = (world: World) => world.software().replication;
const hasStarted = (world: World, id: string) => id in replication(world).replicas();
const status = async (world: World) => (await holdfast(world, 'status')).out.replace(/\s+/g, ' ');
const createAgain = async (world: World) => {
  await world.api('Group.Destroy', { ID });
  await world.advance(300);
  await commit(world);
};

describe('a stale member', () => {
  story('waits across a destroy, is not replaced for that, and follows the current data', async (world) => {
    const { stale, leader } = await staleFirst(world, ID, () => createAgain(world));
    await world.advance(900);
    expect(hasStarted(world, stale)).toBe(false);
    expect(await status(world)).toMatch(
      RegExp(`${stale} .* waits before Init .*${volumeAt(world, leader.privateIp).id}`),
    );
    world.faults.clear();
    await world.settle(ID, 3_600);
    expect(idsOf(world, ID)).toContain(stale);
    expect(replication(world).sets()).toMatchObject([{ losses: 0 }]);
  });

  story(
    'is not confirmed if it takes the lead after its five minutes, also after a destroy',
    async (world) => {
      const { stale, replica, letLeaderIn } = await staleFirst(world, ID, () => createAgain(world));
      replication(world).setVotesNeeded(3);
      world.cloud.ssm.useNodes(
        scriptedNodes(world.software(), (id, stdout) =>
          id === stale ? leadingAlone(stdout, replica.privateIp) : stdout,
        ),
      );
      letLeaderIn();
      await world.advance(900);
      expect((await world.view(ID)).QuorumLost).toContain(`${stale} leads, but was not among`);
    },
  );

  story('is accepted by a recovery, which names the loss', async (world) => {
    const { stale, leader } = await staleFirst(world, ID, () => createAgain(world));
    const { out, err } = await holdfast(world, `flavor recover ${ID} --confirm ${ID}`);
    const loss = RegExp(
      `all writes since about 2026.* are lost; newer data .*${volumeAt(world, leader.privateIp).id}`,
    );
    for (const text of [out, err.split('warning:')[1]]) expect(text?.replace(/\s+/g, ' ')).toMatch(loss);
    world.faults.clear();
    await world.settle(ID, 3_600);
    expect(replication(world).sets()).toMatchObject([{ leader: stale, losses: 1 }]);
  });

  story('is no failed launch while its Init runs after a long wait', async (world) => {
    await staleFirst(world, ID);
    world.cloud.ssm.useNodes(scriptedNodes(world.software(), () => 'stage starting\ngrace 1\nend 2\n'));
    await world.advance(180);
    expect((await world.record(ID)).backoff.failures).toBe(0);
  });

  story('starts once the current volumes are forgotten', async (world) => {
    const { stale, leader, other } = await staleFirst(world, ID, () => createAgain(world));
    for (const { privateIp } of [leader, other]) {
      expect(hasStarted(world, stale)).toBe(false);
      await world.api('Volume.Forget', { ID, Volume: untagVolume(world, privateIp) });
      await world.advance(120);
    }
    world.faults.clear();
    await world.settle(ID, 3_600);
    expect(replication(world).sets()).toMatchObject([{ leader: stale }]);
  });

  story('is not held by a record from before an unwatch', async (world) => {
    const { stale } = await staleFirst(world, ID, async () => {
      expect(await holdfast(world, `group unwatch ${ID}`)).toMatchObject({ exitCode: 0 });
      await world.advance(120);
      await commit(world);
    });
    expect(hasStarted(world, stale)).toBe(true);
  });

  scenario(
    'is held after an upgrade, which replaces no instance',
    async (world) => {
      world.plane.deploy(await releasedCode('0.5.0'));
      await committed(world);
      const ids = idsOf(world, ID);
      world.plane.deploy();
      await world.advance(900);
      await committed(world);
      await committed(world, { properties: { Repair: { Grace: '3m' } } });
      expect(idsOf(world, ID)).toEqual(ids);
      expect(hasStarted(world, (await staleFirst(world, ID)).stale)).toBe(false);
    },
    OPTIONS,
  );
});

describe('the last copy, on a removed logical ID,', () => {
  for (const Quorum of ['leader', 'majority']) {
    const group = { flavor: { Quorum }, properties: { Updating: { AllowQuorumLoss: true } } };
    story(
      `is offered and recovered with Quorum: ${Quorum}`,
      async (world) => {
        await committed(world, { ...group, places: [31] });
        const { id: Volume } = volumeAt(world, '10.0.1.31');
        for (const id of idsOf(world, ID)) world.others.terminate(id);
        world.others.deleteVolume(Volume);
        await world.advance(420);
        expect(await status(world)).toMatch(/declare 10\S+ again.* volume forget/);
        await world.api('Volume.Forget', { ID, Volume });
        await world.advance(420);
        const [, place] =
          /declare 10\S+\.(\d+) again.* founds an empty/.exec(await status(world)) ??
          expect.fail(await status(world));
        const [Instance = ''] = idsOf(world, ID);
        await commit(world, { ...group, places: [31, Number(place)] });
        await world.advance(300);
        await expect(world.api('Flavor.Recover', { ID, Instance, Confirm: ID })).rejects.toThrow(
          'a member with old data',
        );
        const [line] =
          /flavor recover store --survivor \S+/.exec(await status(world)) ?? expect.fail(await status(world));
        expect((await holdfast(world, `${line} --confirm ${ID}`)).exitCode).toBe(0);
        await world.settle(ID, 3_600);
      },
      group,
    );
  }
});

describe('a volume on which successors fail', () => {
  story('is named if two of them have been listed as catching up for an hour', async (world) => {
    const { privateIp } = rolesIn(world, ID).replica;
    const entry = RegExp(`("Address":"${privateIp}")[^}]*`);
    world.cloud.ssm.useNodes(
      scriptedNodes(world.software(), (_, stdout) =>
        stdout.replace(entry, '$1,"Votes":true,"Healthy":false,"Leader":false,"Copying":true'),
      ),
    );
    for (const shown of ['copy slow (blocked)', 'volume suspect (blocked)']) {
      const Instances = world.members(ID).flatMap((it) => (it.privateIp === privateIp ? it.id : []));
      await world.api('Group.ReplaceInstances', { ID, Instances });
      await world.advance(3_900);
      expect((await status(world)).match(/\w+ \w+ \(blocked\)/g)).toEqual([shown]);
    }
  });

  story('is not blamed if it is full', async (world) => {
    const { id } = rolesIn(world, ID).replica;
    world.software().setDisk(id, 'full');
    for (let count = 0; count < 3; count += 1) {
      const { privateIp } = world.cloud.ec2.instance(id) ?? {};
      const Instances = world.members(ID).flatMap((it) => (it.privateIp === privateIp ? it.id : []));
      await world.api('Group.ReplaceInstances', { ID, Instances });
      await world.advance(480);
      expect(await status(world)).not.toContain('volume suspect');
    }
  });

  story('is not blamed for a config that no healthy member has', async (world) => {
    const old = idsOf(world, ID);
    world.cloud.ssm.useNodes(
      scriptedNodes(world.software(), (id, stdout) =>
        old.includes(id) ? stdout : 'stage failed Init exited with 1\ngrace 0\nend 2\n',
      ),
    );
    await commit(world, {
      flavor: { Init: 'broken' },
      properties: { Updating: { OnFailure: 'continue', HealthTimeout: '3m' } },
    });
    await world.advance(900);
    expect((await world.record(ID)).backoff.failures).toBeGreaterThan(1);
    expect(await status(world)).not.toContain('volume suspect');
  });

  scenario(
    'is named for a plain pet, which has no peer to copy from',
    async (world) => {
      const instance = { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 10 } } } };
      await world.commit(
        pets(ID, ['10.0.1.31', '10.0.1.32'], { instance, properties: { Repair: { Grace: '2m' } } }),
      );
      await world.settle(ID);
      for (let count = 0; count < 60; count += 1) {
        for (const { id, privateIp, state } of world.members(ID))
          if (privateIp === '10.0.1.31' && state === 'running') world.others.impair(id);
        await world.advance(20);
      }
      expect(await status(world)).toContain(`repair the data on ${volumeAt(world, '10.0.1.31').id}`);
      expect(await status(world)).not.toContain('volume forget');
    },
    OPTIONS,
  );
});

describe('lost redundancy', () => {
  story(
    'is a warning after five minutes, changes no repair, and ends with one current replica',
    async (world) => {
      const { replica, other } = rolesIn(world, ID);
      const ids = idsOf(world, ID);
      for (const { id } of [replica, other]) replication(world).setLagging(id, true);
      await world.advance(299);
      expect(await status(world)).not.toContain('redundancy lost');
      // Two sweeps notice the lag, and one wakes the group for the warning.
      await world.advance(190);
      expect(await status(world)).toContain('redundancy lost (warning)');
      await world.advance(3_600);
      expect(await status(world)).toContain('redundancy lost');
      expect(await status(world)).not.toContain('destroy-instance');
      replication(world).setLagging(other.id, false);
      await world.advance(130);
      expect(await status(world)).not.toContain('redundancy lost');
      expect(idsOf(world, ID)).toEqual(ids);
    },
  );

  story(
    'is not reported during the first copy, or after a shrink to one',
    async (world) => {
      world.faults.add({ kind: 'slow-join', ms: 600_000 });
      for (const places of [[31, 32], [31]]) {
        await commit(world, { places });
        await world.advance(540);
        expect(await status(world)).not.toContain('redundancy lost');
        await world.settle(ID, 3_600);
      }
    },
    { places: [31] },
  );
});
