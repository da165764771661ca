/** Situations in which the ways out of an outage could do harm. */

import { describe, expect } from 'vitest';
import { holdfast } from '../advice/operator.js';
import { fault, ID, refusing } from '../advice/story.js';
import { deleteParameters } from '../support/cluster-parameters.js';
import { scenario } from '../support/scenario/scenario.js';
import {
  CONSENT,
  entries,
  etcd,
  found,
  galera,
  isRelease,
  isSmall,
  isUp,
  killsServers,
  LARGE,
  NEW_IMAGE,
  OUTAGE,
  obey,
  remedies,
  stackOf,
  take,
  terminate,
  volumeOf,
} from '../support/scenario/scenario-outage.js';
import { PET_ADDRESSES } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ROLLBACK = `holdfast group rollback ${ID}`;
const commandsOf = async (world: World) => (await remedies(world)).map(({ Command }) => Command);

/** All servers die once, and a pipeline then commits a bad release. @returns the volumes that the release has had. */
const releaseAfterCrash = async (world: World) => {
  for (const id of await found(world, etcd())) world.software().kill(id);
  await world.advance(480);
  await world.commit(etcd({ run: NEW_IMAGE }));
  await world.advance(120);
  return killsServers(world, isRelease);
};

describe('a bad release that arrives during an outage gets one volume', () => {
  for (const [name, rule] of [
    ['the type is sold out', { kind: 'no-capacity', forMs: 480_000 }],
    ['the image is gone', { kind: 'deleted', id: 'ami-0abc' }],
  ] as const)
    scenario(
      `while ${name}`,
      async (world) => {
        const lost = (await found(world, etcd())).slice(1);
        const had = killsServers(world, isRelease);
        world.faults.add(rule);
        terminate(world, lost);
        await world.advance(240);
        await world.commit(etcd({ run: NEW_IMAGE }));
        await world.advance(720);
        expect([had.size, isUp(world)]).toEqual([1, rule.kind === 'no-capacity']);
      },
      OUTAGE,
    );

  scenario(
    'if a script keeps approving',
    async (world) => {
      const lost = (await found(world, etcd())).slice(1);
      const had = killsServers(world, isRelease);
      world.faults.add({ kind: 'no-capacity', instanceType: 't3.small', forMs: 600_000 });
      terminate(world, lost);
      await world.advance(180);
      const Updating = { Checkpoints: [{ At: '50%', Wait: 'approval' }] };
      await world.commit(etcd({ run: { ...NEW_IMAGE, ...LARGE }, properties: { Updating } }));
      for (let minute = 0; minute < 14; minute += 2) {
        await world.advance(120);
        await holdfast(world, `group approve ${ID}`);
      }
      expect([had.size, isUp(world)]).toEqual([1, true]);
    },
    OUTAGE,
  );

  scenario(
    'if two hosts have failed, and a user terminates the survivor too',
    async (world) => {
      for (const id of (await found(world, etcd())).slice(1)) {
        world.software().cutOff(id);
        world.others.impair(id, 'system');
      }
      const had = killsServers(world, isRelease);
      await world.advance(360);
      await world.commit(etcd({ run: NEW_IMAGE }));
      await world.advance(120);
      terminate(world);
      await world.advance(300);
      expect([had.size, isUp(world)]).toEqual([1, true]);
    },
    OUTAGE,
  );

  scenario(
    'if it is stopped and resumed',
    async (world) => {
      const had = await releaseAfterCrash(world);
      await take(world, { Command: `holdfast group stop-update ${ID}` });
      await world.advance(120);
      await take(world, { Command: `holdfast group resume ${ID}` });
      terminate(world);
      await world.advance(300);
      expect([had.size, isUp(world)]).toEqual([1, true]);
    },
    OUTAGE,
  );

  scenario(
    'after the consent to another revision',
    async (world) => {
      const had = killsServers(world, isRelease);
      for (const id of await found(world, etcd())) world.software().kill(id);
      await world.advance(480);
      await world.commit(etcd({ run: LARGE }));
      await world.advance(60);
      await take(world, { Command: CONSENT });
      await world.commit(etcd({ run: NEW_IMAGE }));
      await world.advance(30);
      terminate(world);
      await world.advance(300);
      expect([had.size, isUp(world)]).toEqual([1, true]);
    },
    OUTAGE,
  );
});

describe('a user who takes each first step', () => {
  scenario(
    'is led back from a bad release that they have confirmed',
    async (world) => {
      await releaseAfterCrash(world);
      expect(await obey(world, 24)).toEqual(['without-canary', 'terminate', 'rollback', 'terminate']);
    },
    OUTAGE,
  );

  scenario(
    'completes a sound release that has begun before the outage',
    async (world) => {
      await found(world, etcd());
      world.faults.add({ kind: 'deleted', id: 'ami-0abc' });
      await world.commit(etcd({ run: NEW_IMAGE }));
      await world.until('the canary', () => world.members(ID).some(isRelease));
      terminate(
        world,
        world.members(ID).flatMap((it) => (isRelease(it) ? [] : it.id)),
      );
      await world.advance(300);
      expect(await obey(world, 6)).toEqual(['without-canary']);
    },
    OUTAGE,
  );

  scenario(
    "completes such a release although the outage has raised the rollout's alarm",
    async (world) => {
      const properties = { Updating: { Alarms: ['errors'] } };
      world.cloud.cloudwatch.setAlarm('errors', 'OK');
      const old = await found(world, etcd({ properties }));
      world.faults.add({ kind: 'deleted', id: 'ami-0abc' });
      await world.commit(etcd({ run: NEW_IMAGE, properties }));
      await world.until('the canary', () => world.members(ID).some(isRelease));
      terminate(
        world,
        old.filter((id) => world.members(ID).some((it) => it.id === id)),
      );
      world.cloud.cloudwatch.setAlarm('errors', 'ALARM');
      await world.advance(300);
      expect(await obey(world, 6)).toEqual(['without-canary']);
      const status = async () => (await world.view(ID)).Rollout?.Status;
      expect(await status()).toBe('running');
      await world.advance(780);
      expect(await status()).toBe('paused');
    },
    OUTAGE,
  );

  scenario(
    'keeps the step after a rollback, although a script repeats the consent',
    async (world) => {
      await releaseAfterCrash(world);
      await take(world, { Command: CONSENT });
      terminate(world);
      await world.advance(180);
      await take(world, { Command: ROLLBACK });
      await world.advance(60);
      const { err } = await holdfast(world, CONSENT.replace('holdfast ', ''));
      expect(err).toContain('is a rollback');
      expect(await obey(world, 15)).toEqual(['terminate']);
    },
    OUTAGE,
  );

  scenario(
    'is offered the rollback first if the canary has failed before the outage',
    async (world) => {
      await found(world, etcd());
      const had = killsServers(world, isRelease);
      await world.commit(etcd({ run: NEW_IMAGE }));
      await world.advance(480);
      world.faults.add({ kind: 'no-capacity', forMs: 720_000 });
      terminate(
        world,
        world
          .members(ID)
          .flatMap((it) => (isRelease(it) ? [] : it.id))
          .slice(0, 1),
      );
      await world.advance(360);
      expect((await obey(world, 24))[0]).toBe('rollback');
      expect(had.size).toBe(1);
    },
    OUTAGE,
  );
});

describe('OnFailure: rollback after a consent', () => {
  for (const [title, isBad, status] of [
    ['pauses a fix that has worked, instead of returning to the outage', isSmall, 'paused'],
    ['withdraws a revision that was never healthy', () => true, 'rolling-back'],
  ] as const)
    scenario(
      title,
      async (world) => {
        const Updating = { OnFailure: 'rollback', Alarms: ['errors'], HealthTimeout: '5m' };
        world.cloud.cloudwatch.setAlarm('errors', 'OK');
        await found(world, etcd());
        killsServers(world, isBad);
        await world.advance(480);
        await world.commit(etcd({ run: LARGE, properties: { Updating } }));
        await world.advance(60);
        await take(world, { Command: CONSENT });
        world.cloud.cloudwatch.setAlarm('errors', 'ALARM');
        terminate(world);
        await world.advance(420);
        expect((await world.view(ID)).Rollout?.Status).toBe(status);
        expect(isUp(world)).toBe(status === 'paused');
        expect(await commandsOf(world)).not.toContain(ROLLBACK);
      },
      OUTAGE,
    );
});

describe('a fix with Strategy: opportunistic', () => {
  scenario(
    'is not followed by a step to the revision that was down',
    async (world) => {
      await found(world, etcd());
      killsServers(world, isSmall);
      await world.advance(480);
      await world.commit(etcd({ run: LARGE, properties: { Updating: { Strategy: 'opportunistic' } } }));
      await world.advance(120);
      terminate(world);
      await world.advance(300);
      expect([isUp(world), (await entries(world)).map(({ Name }) => Name)]).toEqual([true, ['breaker open']]);
      expect(await commandsOf(world)).not.toContain(ROLLBACK);
    },
    OUTAGE,
  );
});

describe('a fix that comes by a deployment with OnFailure: rollback', () => {
  const spec = (run = {}) => etcd({ run, properties: { Updating: { OnFailure: 'rollback' } } });
  const down = async (world: World) => {
    const deploy = await stackOf(world, spec());
    killsServers(world, isSmall);
    await world.advance(480);
    const first = async () => take(world, (await remedies(world))[0]);
    return { deploy, first };
  };

  scenario(
    'fails without the consent and names the command, and the next one succeeds with it',
    async (world) => {
      const { deploy, first } = await down(world);
      const unconfirmed = await deploy(spec(LARGE), { 2: () => terminate(world) });
      expect(unconfirmed).toMatchObject({ Status: 'FAILED', Reason: expect.stringContaining(CONSENT) });
      expect(unconfirmed.minutes).toBeLessThan(20);
      const { Status, minutes } = await deploy(spec(LARGE), { 2: first, 3: first });
      expect([Status, minutes < 7]).toEqual(['SUCCESS', true]);
    },
    OUTAGE,
  );

  scenario(
    'names the command if nobody acts at all',
    async (world) => {
      const { deploy } = await down(world);
      expect(await deploy(spec(LARGE))).toMatchObject({
        Status: 'FAILED',
        Reason: expect.stringContaining(CONSENT),
      });
    },
    OUTAGE,
  );

  scenario(
    'succeeds with the consent, and no step offers the revision that was down',
    async (world) => {
      const { deploy, first } = await down(world);
      const { Status, minutes } = await deploy(spec(LARGE), { 2: first, 3: first });
      expect([Status, minutes < 7]).toEqual(['SUCCESS', true]);
      await world.advance(240);
      expect((await entries(world)).map(({ Name }) => Name)).toEqual(['breaker open']);
      expect(await commandsOf(world)).not.toContain(ROLLBACK);
    },
    OUTAGE,
  );

  scenario(
    "succeeds with a consent that comes just before its canary's deadline",
    async (world) => {
      const { deploy, first } = await down(world);
      const { Status } = await deploy(spec(LARGE), { 2: () => terminate(world), 16: first, 20: first });
      expect(Status).toBe('SUCCESS');
    },
    OUTAGE,
  );
});

describe('members that are lost before their first health check', () => {
  scenario(
    'need a recovery if they have voted, and status offers it',
    async (world) => {
      await found(world, etcd({ addresses: PET_ADDRESSES.slice(0, 1) }));
      const voters = () =>
        world
          .software()
          .clusters()
          .flatMap(({ members }) => members.filter((it) => it.votes && it.reachable));
      await world.commit(etcd());
      await world.until('three voters', () => voters().length === 3);
      expect((await world.record(ID)).status.healthy).toBe(1);
      terminate(world);
      await world.advance(300);
      const [step] = await remedies(world);
      expect([step?.Command, isUp(world)]).toEqual([`holdfast flavor recover ${ID}`, false]);
      await take(world, { Command: `${step?.Command} --confirm ${ID}` });
      await world.until('the whole cluster', () => voters().length === 3 && isUp(world), 600);
    },
    OUTAGE,
  );

  scenario(
    'found no second cluster while the parameters and the member with data are missing',
    async (world) => {
      const [founder] = await found(world, etcd({ addresses: PET_ADDRESSES.slice(0, 1) }));
      const clusters = () =>
        world
          .software()
          .clusters()
          .map(({ id }) => id);
      const before = clusters();
      const hurry = fault(world, { kind: 'slow-join', ms: 60_000 });
      await world.commit(etcd());
      await world.until('a second volume', () =>
        world.members(ID).some(({ id }) => id !== founder && volumeOf(world, id) !== ''),
      );
      terminate(world);
      hurry();
      refusing(world, 'RunInstances', 'InvalidIPAddress.InUse', (input) =>
        JSON.stringify(input).includes(`"PrivateIpAddress":"${PET_ADDRESSES[0]}"`),
      );
      await deleteParameters(world.cloud);
      await world.advance(480);
      expect([clusters().filter((id) => !before.includes(id)), isUp(world)]).toEqual([[], false]);
    },
    OUTAGE,
  );
});

describe('the entry of a lost quorum', () => {
  scenario(
    'keeps its wait above every loss while one unblocked successor restores the quorum',
    async (world) => {
      const [blocked, slow] = await found(world, etcd());
      world.faults.add({ kind: 'slow-boot', ms: 480_000 });
      world.others.tagVolume(volumeOf(world, blocked), {});
      terminate(world, [blocked, slow]);
      await world.advance(420);
      const steps = await remedies(world);
      expect(steps.slice(0, 2).map(({ Kind, Target }) => Target ?? Kind)).toEqual(['tags', 'wait']);
      await world.until('the quorum', () => isUp(world), 600);
    },
    OUTAGE,
  );

  scenario(
    'keeps the recovery if the volumes are deleted',
    async (world) => {
      for (const id of (await found(world, etcd())).slice(1)) {
        const volume = volumeOf(world, id);
        terminate(world, [id]);
        world.others.deleteVolume(volume);
      }
      await world.advance(480);
      expect((await entries(world))[0]?.Steps?.at(-1)?.Command).toBe(`holdfast flavor recover ${ID}`);
    },
    OUTAGE,
  );

  scenario(
    'promises no quorum for terminating successors that still load their data',
    async (world) => {
      const members = await found(world, galera({ properties: { Repair: { Grace: '4m' } } }));
      killsServers(world, ({ id }) => !members.includes(id));
      terminate(world, members.slice(1));
      await world.advance(480);
      const terminations = (await remedies(world)).filter(({ Command }) =>
        Command?.includes('terminate-instances'),
      );
      expect(terminations.map(({ Does }) => Does)).toEqual([
        expect.stringContaining('would only start over'),
      ]);
      expect(terminations[0]?.Does).not.toContain('quorum');
    },
    OUTAGE,
  );

  scenario(
    'still names a failed host beside a late successor that has no data',
    async (world) => {
      const members = await found(world, etcd({ properties: { Repair: { Grace: '3m' } } }));
      const [, failed, emptied] = members;
      const volume = volumeOf(world, emptied);
      killsServers(world, ({ id }) => !members.includes(id));
      terminate(world, [emptied]);
      await world.advance(12);
      world.others.deleteVolume(volume);
      await world.advance(120);
      await take(world, { Command: `holdfast volume forget ${ID} ${volume} --yes` });
      await world.until('the empty successor', () => world.members(ID).length === 3, 360);
      world.software().cutOff(failed);
      world.others.impair(failed, 'system');
      await world.advance(420);
      expect((await remedies(world))[0]?.Command).toBe(
        `aws ec2 terminate-instances --instance-ids ${failed}`,
      );
    },
    OUTAGE,
  );

  scenario(
    'lists a freeze and a missing image before the recovery',
    async (world) => {
      const lost = (await found(world, etcd())).slice(1);
      const restore = fault(world, { kind: 'deleted', id: 'ami-0abc' });
      terminate(world, lost);
      await world.advance(240);
      await world.api('Group.Freeze', { ID, Reason: 'audit' });
      await world.advance(60);
      const steps = (await remedies(world)).map(({ Command, Kind }) => Command ?? Kind);
      expect(steps).toEqual([
        `holdfast thaw ${ID}`,
        `holdfast group edit ${ID}`,
        'wait',
        `holdfast flavor recover ${ID}`,
      ]);
      restore();
    },
    OUTAGE,
  );
});
