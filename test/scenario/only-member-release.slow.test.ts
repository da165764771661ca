/** A release of a cluster of one (docs/internals/protocol/clusters.md#clusters-of-one). */

import { describe, expect } from 'vitest';
import { holdfast } from '../advice/operator.js';
import { fault, ID as GROUP } from '../advice/story.js';
import { COMMANDS } from '../support/cluster-commands.js';
import { scenario } from '../support/scenario/scenario.js';
import { clusterOf, idsOf } from '../support/scenario/scenario-clusters.js';
import { converge, inShop } from '../support/scenario/scenario-destroys.js';
import {
  etcd,
  found,
  isRelease,
  isUp,
  killsServers,
  NEW_IMAGE,
  OUTAGE,
  postgres,
  volumeOf,
} from '../support/scenario/scenario-outage.js';
import { AS_ON_AWS, NEW, OLD } from '../support/scenario/scenario-rollbacks.js';
import { ID } from '../support/scenario/scenario-rollouts.js';
import { firingAlarms, startSite } from '../support/scenario/scenario-site.js';
import { pets } from '../support/scenario/scenario-specs.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import type { World } from '../support/world.js';

const ADDRESS = ['10.0.1.20'];
const LOSS = { AllowQuorumLoss: true };
const onVolume = (Mount: string) => ({ Volumes: { data: { Mount, Ebs: { VolumeSize: 10 } } } });

const story = (title: string, play: (world: World) => Promise<void>) =>
  scenario(title, play, { ...AS_ON_AWS, models: true });

describe('a release that adds AllowQuorumLoss, and fails the check of its target group', () => {
  for (const [how, Updating] of [
    ['a rollback', LOSS],
    ['a reverted file', LOSS],
    ['a rollback after stop-update', LOSS],
    ['OnFailure', { ...LOSS, HealthTimeout: '5m', OnFailure: 'rollback' }],
  ] as const)
    story(`is replaced by ${how}`, async (world) => {
      const site = await startSite(world, ADDRESS, { plugin: 'etcd', instance: onVolume('/var/lib/etcd') });
      const { id } = clusterOf(world, 'etcd');
      site.fails = (_, image) => image === NEW;
      await site.commit(NEW, { Updating });
      await world.advance(420);
      expect(site.serving()).toEqual([]);
      if (how === 'a rollback after stop-update') {
        await site.holdfast(`group stop-update ${ID}`);
        await world.advance(60);
      }
      if (how === 'a reverted file') await site.commit(OLD);
      else if (how !== 'OnFailure') await site.holdfast(`group rollback ${ID} --yes`);
      await world.until('the old release serves', () => site.serving().join() === OLD, 360);
      expect(clusterOf(world, 'etcd').id).toBe(id);
    });
});

for (const [name, spec] of Object.entries({ etcd, postgres }))
  scenario(
    `a rollback keeps an only successor that serves while its agent is silent, and offers its termination: ${name}`,
    async (world) => {
      const properties = { Updating: { ...LOSS, HealthTimeout: '4m', OnFailure: 'rollback' } };
      await found(world, spec({ addresses: ADDRESS, properties }));
      const silent: string[] = [];
      world.cloud.ec2.onBoot(({ id }) => {
        if (world.books.get(id)?.imageId !== NEW_IMAGE.ImageId) return;
        silent.push(id);
      });
      const nodes = world.software();
      world.cloud.ssm.useNodes({
        runOnNode: nodes.runOnNode,
        managed: (ids) =>
          nodes
            .managed(ids)
            .map((it) => (silent.includes(it.instanceId) ? { ...it, pingStatus: 'ConnectionLost' } : it)),
      });
      await world.commit(spec({ addresses: ADDRESS, run: NEW_IMAGE, properties }));
      await world.advance(1_020);
      expect((await world.record(GROUP)).rollout?.isRollback).toBe(true);
      expect([world.members(GROUP).map(({ id }) => id), isUp(world)]).toEqual([silent, true]);
      const { out } = await holdfast(world, 'status');
      expect(out.replace(/\s+/g, ' ')).toMatch(
        new RegExp(`terminate ${silent[0]};.* only if a short outage is acceptable`),
      );
      expect(out).not.toContain('reboot');
      silent.forEach(world.others.terminate);
      await world.settle(GROUP, 900);
      expect([world.members(GROUP).some(isRelease), isUp(world)]).toEqual([false, true]);
    },
    OUTAGE,
  );

scenario(
  'a rollback without a drain keeps an only successor until its checks can run again',
  async (world) => {
    const Updating = { SkipBeforeInstanceDestroy: 'drain' };
    await found(world, etcd({ addresses: ADDRESS, properties: { Updating } }));
    const properties = { Updating: { ...Updating, ...LOSS } };
    await world.commit(etcd({ addresses: ADDRESS, run: NEW_IMAGE, properties }));
    const hasRelease = () => world.members(GROUP).some(isRelease);
    await world.until('the successor', hasRelease, 600);
    world.faults.add({ kind: 'deny', service: 'SSM', operation: 'SendCommand', forMs: 420_000 });
    await world.advance(180);
    await holdfast(world, `group rollback ${GROUP} --yes`);
    await world.advance(180);
    expect([hasRelease(), isUp(world)]).toEqual([true, true]);
    killsServers(world, isRelease);
    await world.until('the old release serves', () => !hasRelease() && isUp(world), 600);
  },
  OUTAGE,
);

describe('a release that kills the only server', () => {
  const addresses = ADDRESS;
  /** @returns the volumes that the release has had. */
  const release = async (world: World, spec: typeof etcd, more = {}) => {
    await found(world, spec({ addresses }));
    const had = killsServers(world, isRelease);
    await world.commit(spec({ addresses, run: NEW_IMAGE, properties: { Updating: { ...LOSS, ...more } } }));
    await world.advance(180);
    expect(isUp(world)).toBe(false);
    return had;
  };
  const rollBack = (world: World) => holdfast(world, `group rollback ${GROUP} --yes`);

  for (const [name, spec] of Object.entries({ etcd, postgres }))
    for (const OnFailure of ['pause', 'rollback'])
      scenario(
        `is ended by a rollback alone: ${name}, OnFailure: ${OnFailure}`,
        async (world) => {
          const had = await release(world, spec, { OnFailure, HealthTimeout: '4m' });
          await world.advance(180);
          if (OnFailure === 'pause') await rollBack(world);
          await world.until('the old release serves', () => isUp(world), 240);
          expect(idsOf(world, GROUP).map((id) => volumeOf(world, id))).toEqual([...had]);
        },
        OUTAGE,
      );

  scenario(
    'is ended by a rollback that precedes its late volume',
    async (world) => {
      world.faults.add({ kind: 'slow-volume-release', ms: 360_000, times: 1 });
      await release(world, etcd);
      await world.advance(90);
      await rollBack(world);
      await world.until('the old release serves', () => isUp(world), 420);
    },
    OUTAGE,
  );

  scenario(
    'keeps its instance for another release, and while it is silent',
    async (world) => {
      await release(world, postgres);
      const [successor = ''] = idsOf(world, GROUP);
      await world.commit(postgres({ addresses, run: { InstanceType: 'm5.large' } }));
      await world.advance(120);
      world.software().cutOff(successor);
      await rollBack(world);
      await world.advance(180);
      expect(idsOf(world, GROUP)).toEqual([successor]);
      world.software().reconnect(successor);
      await world.until('the old release serves', () => isUp(world), 300);
    },
    OUTAGE,
  );
});

describe('a release whose only member never boots', () => {
  const NEVER_BOOTS = { ImageId: 'ami-0bad' };
  const withLeader = (more: Parameters<typeof etcd>[0]) =>
    postgres({ plugin: 'cluster', flavor: { ...COMMANDS, Quorum: 'leader', Stop: 'stop' }, ...more });
  const addresses = ADDRESS;
  const rollBack = (world: World) => holdfast(world, `group rollback ${GROUP} --yes`);

  /** @returns the successor, and the volume of its predecessor. */
  const release = async (world: World, spec = etcd, more = {}, run = NEVER_BOOTS) => {
    const [first] = await found(world, spec({ addresses }));
    const volume = volumeOf(world, first);
    await world.commit(spec({ addresses, run, properties: { Updating: { ...LOSS, ...more } } }));
    await world.advance(330);
    const [successor] = world.members(GROUP);
    expect(successor?.imageId).toBe(run.ImageId);
    return { successor: successor?.id ?? '', volume };
  };

  for (const [name, spec] of Object.entries({ etcd, postgres, withLeader }))
    story(`is ended by a rollback: ${name}`, async (world) => {
      const { volume } = await release(world, spec);
      await rollBack(world);
      await world.until('the old release serves', () => isUp(world), 240);
      expect(idsOf(world, GROUP).map((id) => volumeOf(world, id))).toEqual([volume]);
    });

  story('is ended by an automatic rollback', async (world) => {
    await release(world, etcd, { OnFailure: 'rollback', HealthTimeout: '6m' });
    await world.until('the old release serves', () => isUp(world), 420);
  });

  story("is ended by a stack's rollback, which succeeds only then", async (world) => {
    const send = stackResource(world, `Shop/${GROUP}`, etcd({ addresses }), { Wait: 'true' });
    await send('Create');
    await world.advance(330);
    const spec = etcd({ addresses, run: NEVER_BOOTS, properties: { Updating: LOSS } });
    const update = await send('Update', { spec });
    const rollback = await send('Update', { spec: etcd({ addresses }), rollsBack: true });
    expect([update.Status, rollback.Status, isUp(world)]).toEqual(['FAILED', 'SUCCESS', true]);
  });

  /** The release's node is silent from its boot on, and EC2 reports no failure yet. */
  const silentRelease = async (world: World) => {
    world.cloud.ec2.onBoot(({ id, imageId }) => {
      if (imageId === NEW_IMAGE.ImageId) world.software().cutOff(id);
    });
    const { successor } = await release(world, etcd, {}, NEW_IMAGE);
    await rollBack(world);
    return successor;
  };

  story('is ended when the instance check fails long after the rollback', async (world) => {
    const successor = await silentRelease(world);
    await world.advance(1_200);
    expect(idsOf(world, GROUP)).toEqual([successor]);
    world.others.impair(successor, 'instance');
    await world.until('the old release serves', () => isUp(world), 480);
  });

  story('keeps a silent member whose host has failed, because it may have served', async (world) => {
    const successor = await silentRelease(world);
    world.others.impair(successor, 'system');
    await world.advance(360);
    expect(idsOf(world, GROUP)).toEqual([successor]);
  });

  story('keeps its member while the status checks cannot be read, and in a freeze', async (world) => {
    const { successor } = await release(world);
    const allow = fault(world, { kind: 'deny', service: 'EC2', operation: 'DescribeInstanceStatus' });
    await rollBack(world);
    await world.advance(180);
    await world.api('Group.Freeze', { ID: GROUP, Reason: 'audit' });
    allow();
    await world.advance(180);
    expect(idsOf(world, GROUP)).toEqual([successor]);
    await holdfast(world, `thaw ${GROUP}`);
    await world.until('the old release serves', () => isUp(world), 300);
  });
});

describe('the only successor is kept', () => {
  const addresses = ADDRESS;
  /** Its server starts at this minute after the boot. */
  const startsLate = (world: World, minutes: number) => {
    const booted = new Set<string>();
    world.cloud.ec2.onBoot(({ id }) => {
      if (booted.has(id)) return;
      booted.add(id);
      world.software().kill(id);
      world.clock.at(world.now() + minutes * 60_000, () => {
        if (idsOf(world, GROUP).includes(id)) world.software().reboot(id, 1);
      });
    });
  };
  const release = async (world: World, spec: typeof etcd, properties = {}) => {
    await world.commit(spec({ addresses, run: NEW_IMAGE, properties: { Updating: LOSS, ...properties } }));
    await world.until('the successor', () => world.members(GROUP).some(isRelease));
    return idsOf(world, GROUP);
  };

  scenario(
    'by a paused rollout if it still replays its log after HealthTimeout',
    async (world) => {
      await found(world, etcd({ addresses }));
      startsLate(world, 6);
      const successor = await release(world, etcd, { Updating: { ...LOSS, HealthTimeout: '4m' } });
      await world.advance(420);
      expect([idsOf(world, GROUP), isUp(world)]).toEqual([successor, true]);
    },
    OUTAGE,
  );

  scenario(
    'by an automatic rollback that has launched it, if it is as slow as the release',
    async (world) => {
      const properties = { Updating: { ...LOSS, HealthTimeout: '4m', OnFailure: 'rollback' } };
      await found(world, etcd({ addresses, properties }));
      startsLate(world, 6);
      await release(world, etcd, properties);
      await world.until('the rollback', () => world.members(GROUP).some((it) => !isRelease(it)), 420);
      const successor = idsOf(world, GROUP);
      await world.advance(420);
      expect([idsOf(world, GROUP), isUp(world)]).toEqual([successor, true]);
    },
    OUTAGE,
  );

  scenario(
    'and not stopped if it has just become the leader, and the next release lacks AllowQuorumLoss',
    async (world) => {
      await found(world, postgres({ addresses }));
      const successor = await release(world, postgres);
      await world.until('the leader', () => isUp(world));
      await world.commit(postgres({ addresses, run: { InstanceType: 'm5.large' } }));
      await world.advance(180);
      expect([idsOf(world, GROUP), isUp(world)]).toEqual([successor, true]);
    },
    OUTAGE,
  );

  scenario(
    "and not stopped if it becomes the leader during a rollback's hook",
    async (world) => {
      const properties = { Hooks: { BeforeEnd: { Timeout: '4m' } } };
      await found(world, postgres({ addresses, properties }));
      startsLate(world, 3);
      const successor = await release(world, postgres, properties);
      await world.advance(120);
      await holdfast(world, `group rollback ${GROUP} --yes`);
      await world.advance(420);
      expect([idsOf(world, GROUP), isUp(world)]).toEqual([successor, true]);
    },
    OUTAGE,
  );
});

describe('a successor that reports no quorum while it starts', () => {
  const release = async (world: World, startMinutes: number) => {
    const spec = (ImageId: string) =>
      pets(ID, ADDRESS, {
        plugin: 'cluster',
        flavor: COMMANDS,
        run: { ImageId },
        instance: onVolume('/data'),
        properties: { Updating: LOSS },
      });
    await converge(world, spec(OLD));
    const nodes = world.software();
    world.cloud.ssm.useNodes({
      managed: nodes.managed,
      runOnNode: async (...call) => {
        const answer = await nodes.runOnNode(...call);
        const { launchedAt = 0, imageId } = world.books.get(call[0]) ?? {};
        if (imageId !== NEW || world.now() - launchedAt >= startMinutes * 60_000) return answer;
        return { ...answer, stdout: answer.stdout.replace(/^output .*$/m, 'output {"Quorum":false}') };
      },
    });
    await world.commit(spec(NEW), { Confirm: true });
  };

  story('pages nobody if it needs four minutes', async (world) => {
    await release(world, 4);
    for (let minute = 0; minute < 9; minute += 1) {
      await world.advance(60);
      expect([firingAlarms(world), (await world.record(ID)).status.quorumLost]).toEqual([[], undefined]);
    }
    expect((await world.view(ID)).Rollout?.Status).toBe('succeeded');
  });

  story('pages if it never starts', async (world) => {
    await release(world, Number.POSITIVE_INFINITY);
    await world.until('the alarm', () => firingAlarms(world).includes('quorumslost'), 18 * 60);
  });
});

story('a successor is kept for the vote that other groups of its cluster have lost', async (world) => {
  const Updating = { ...LOSS, Duration: '10m', HealthTimeout: '5m', OnFailure: 'rollback' };
  const part = (host: number) => inShop(`m${host}`, 'swarm/manager', [host], { Updating });
  const [lost = ''] = await converge(world, part(20));
  const [cut = ''] = await converge(world, part(21));
  const [old] = await converge(world, part(22));
  await world.api('Group.Restart', { ID: 'm22' });
  await world.advance(180);
  const successor = idsOf(world, 'm22');
  expect([successor.includes(old ?? ''), clusterOf(world, 'swarm').members.length]).toEqual([false, 3]);
  world.software().cutOff(cut);
  world.others.terminate(lost);
  await world.advance(960);
  expect([idsOf(world, 'm22'), firingAlarms(world)]).toEqual([
    successor,
    expect.arrayContaining(['quorumslost']),
  ]);
  world.software().reconnect(cut);
  await world.until('the quorum', () => clusterOf(world, 'swarm').decides, 240);
});
