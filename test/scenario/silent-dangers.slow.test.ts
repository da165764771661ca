import { describe, expect } from 'vitest';
import { groupId } from '../../lib/core/base/ids.js';
import type { GroupStatus } from '../../lib/core/group/group-status.js';
import { holdfast } from '../advice/operator.js';
import { completed } from '../support/completed.js';
import { leaderGroup } from '../support/leader-group.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { converge, inShop } from '../support/scenario/scenario-destroys.js';
import { firingAlarms } from '../support/scenario/scenario-site.js';
import { cattle, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const story = (title: string, play: (world: World) => Promise<void>) =>
  scenario(title, play, { models: true, alone: true });

const ID = 'g';
/** The alarm waits 15 minutes, and then for three points of its metric. */
const ALARM_SECONDS = 20 * 60;
const ALARM = ['groupsdivergent'];

const problems = async (world: World) => (await world.view(ID)).State?.Problems.map(({ Name }) => Name);

/** The alarm fires after its delay, and the group stays as it is. */
const expectOnlyAlarm = async (world: World, name: string, moreSeconds = 0) => {
  const members = idsOf(world, ID);
  await world.advance(10 * 60);
  expect(firingAlarms(world)).toEqual([]);
  await world.advance(ALARM_SECONDS + moreSeconds - 10 * 60);
  expect([await problems(world), firingAlarms(world)]).toEqual([[name], ALARM]);
  expect(await world.view(ID)).toMatchObject({ Converged: true, Counts: { Healthy: members.length } });
  expect(idsOf(world, ID)).toEqual(members);
};

const expectQuiet = async (world: World) => {
  await world.advance(6 * 60);
  expect([await problems(world), firingAlarms(world)]).toEqual([[], []]);
};

/** Rewrites the status as 0.10.0 stored it: without the alarm's clock, and with a disk among the notices. */
const asReleased = (world: World) =>
  completed(world.clock, async () => {
    const { store } = world.plane;
    const record = await store.read(groupId(ID));
    if (record === undefined) throw new Error('no group');
    const { alarmingSince: _, problems = [], ...rest } = record.status;
    const isDisk = problems.some(({ name }) => name === 'disk nearly full');
    const status: GroupStatus = { ...rest, [isDisk ? 'notices' : 'problems']: problems };
    await store.update(record.id, { status }, { fence: record.fence });
  });

describe('a target group without a healthy target', () => {
  /** Only the leader passes the check. */
  const behindBalancer = async (world: World) => {
    const { elb } = world.cloud;
    const arn = elb.createTargetGroup({ name: 'primary', deregistrationDelaySeconds: 10 });
    const site = {
      isBroken: false,
      spec: (run = {}) => leaderGroup(ID, { run, instance: { TargetGroupARNs: [arn] } }),
    };
    world.before(({ operation }) => {
      if (operation !== 'DescribeTargetHealth') return;
      const leader = world.software().replication.sets().at(-1)?.leader;
      for (const { id } of elb.targets(arn).filter(({ state }) => /healthy/.test(state)))
        elb.setTarget(arn, id, id === leader && !site.isBroken ? undefined : 'Health checks failed');
    });
    await converge(world, site.spec());
    await world.advance(120);
    return site;
  };

  story('raises the alarm for a group with a leader, until a target passes', async (world) => {
    const site = await behindBalancer(world);
    site.isBroken = true;
    await expectOnlyAlarm(world, 'no healthy target', 4 * 60);
    site.isBroken = false;
    await expectQuiet(world);
  });

  story('raises it in a freeze too, since clients are still cut off', async (world) => {
    const site = await behindBalancer(world);
    await world.api('Group.Freeze', { ID, Reason: 'maintenance' });
    site.isBroken = true;
    await expectOnlyAlarm(world, 'no healthy target', 4 * 60);
  });

  story('raises it if the problem is older than the upgrade', async (world) => {
    const site = await behindBalancer(world);
    site.isBroken = true;
    await world.advance(6 * 60);
    await asReleased(world);
    await expectOnlyAlarm(world, 'no healthy target');
  });

  story('raises it for replicas that the group lacks, and keeps the leader', async (world) => {
    const { elb } = world.cloud;
    const writes = elb.createTargetGroup({ name: 'writes' });
    const reads = elb.createTargetGroup({ name: 'reads' });
    world.before(({ operation }) => {
      if (operation !== 'DescribeTargetHealth') return;
      for (const { id } of elb.targets(reads)) elb.setTarget(reads, id, 'HTTP 503');
    });
    await converge(
      world,
      leaderGroup(ID, { places: [31], volumes: true, instance: { TargetGroupARNs: [writes, reads] } }),
    );
    await expectOnlyAlarm(world, 'no healthy target', 4 * 60);
    expect((await holdfast(world, 'status')).out).toMatch(/target group\s+"?reads/);
  });

  story('is not reported in a rollout or a failover', async (world) => {
    const site = await behindBalancer(world);
    await world.commit(site.spec({ ImageId: 'ami-0def' }));
    for (let minute = 0; minute < 30; minute += 1) {
      if (minute === 15) world.others.terminate(world.software().replication.sets().at(-1)?.leader ?? '');
      await world.advance(60);
      expect(await problems(world)).not.toContain('no healthy target');
    }
    expect(firingAlarms(world)).toEqual([]);
  });
});

describe("a cluster member's disk that is nearly full", () => {
  const filled = async (world: World) => {
    const members = await converge(world, inShop(ID, 'swarm/manager', 3));
    for (const id of members) world.software().setDisk(id, 'nearly-full');
    return members;
  };

  story('raises the alarm, and holds no rollout', async (world) => {
    const members = await filled(world);
    await expectOnlyAlarm(world, 'disk nearly full');
    const after = await converge(world, inShop(ID, 'swarm/manager', 3, { flavor: { Heartbeat: '9s' } }));
    expect(after.filter((id) => members.includes(id))).toEqual([]);
    await expectQuiet(world);
  });

  story('raises it if the notice is older than the upgrade, by one pass', async (world) => {
    await filled(world);
    await world.advance(180);
    await asReleased(world);
    await expectOnlyAlarm(world, 'disk nearly full');
    const since = world.now();
    await world.advance(300);
    expect(world.ec2Calls(['reconcile'], since)).toEqual([]);
  });
});

describe("a pet's disk", () => {
  const CHECKED = { flavor: { HealthCheck: { HTTP: { Port: 80, Path: '/' } } } };
  const pet = (VolumeSize: number, more: Parameters<typeof pets>[2] = CHECKED) =>
    pets(ID, ['jenkins'], {
      instance: { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize } } } },
      properties: { Repair: { UnhealthyTimeout: '2m' } },
      ...more,
    });
  const commandsIn = async (world: World, seconds: number) => {
    const since = world.now();
    await world.advance(seconds);
    return world.seen.filter(({ operation, at }) => operation === 'SendCommand' && at >= since).length;
  };

  story('raises the alarm without a further command, until its volume grows', async (world) => {
    const [id = ''] = await converge(world, pet(10));
    await world.advance(120);
    const usual = await commandsIn(world, 300);
    world.software().setDisk(id, 'nearly-full');
    await expectOnlyAlarm(world, 'disk nearly full');
    expect((await holdfast(world, 'status')).out).toContain('Volumes.data.Ebs.VolumeSize');
    expect(await commandsIn(world, 300)).toBe(usual);
    await world.commit(pet(40));
    await expectQuiet(world);
    expect(idsOf(world, ID)).toEqual([id]);
  });

  for (const [flavor, more] of [
    [
      'containerd',
      { plugin: 'containerd', flavor: { Image: '123456789012.dkr.ecr.eu-central-1.amazonaws.com/app:1' } },
    ],
    [
      'combo',
      {
        properties: {
          Flavor: { Plugin: 'combo', Properties: [{ Plugin: 'vanilla', Properties: CHECKED.flavor }] },
        },
      },
    ],
  ] as const)
    story(`is watched by the check of ${flavor}`, async (world) => {
      const [id = ''] = await converge(world, pet(10, more));
      world.software().setDisk(id, 'nearly-full');
      await world.advance(180);
      expect(await problems(world)).toEqual(['disk nearly full']);
    });

  story('does not stop the first repair when it is full', async (world) => {
    const [id = ''] = await converge(world, pet(10));
    await world.advance(600);
    world.software().setDisk(id, 'full');
    await world.advance(130);
    expect(await problems(world)).toEqual(['disk nearly full']);
    await world.until('the repair', () => !idsOf(world, ID).includes(id), 600);
  });

  story('is not reported while a user keeps the pet stopped', async (world) => {
    const [id = ''] = await converge(
      world,
      pet(10, { ...CHECKED, properties: { Repair: { Enabled: false } } }),
    );
    world.software().setDisk(id, 'nearly-full');
    await world.advance(180);
    world.others.stop(id);
    await world.advance(180);
    expect(await problems(world)).not.toContain('disk nearly full');
  });

  story('is no longer reported once the check is removed', async (world) => {
    const properties = { Updating: { Strategy: 'opportunistic' } };
    const [id = ''] = await converge(world, pet(10, { ...CHECKED, properties }));
    world.software().setDisk(id, 'nearly-full');
    await world.advance(180);
    await world.commit(pet(10, { properties }));
    await expectQuiet(world);
    expect([idsOf(world, ID), await commandsIn(world, 180)]).toEqual([[id], 0]);
  });

  story('is stored for only 50 of many pets, and the others cause no pass', async (world) => {
    const names = Array.from({ length: 52 }, (_, n) => `pet-${n}`);
    for (const id of await converge(world, pets(ID, names, CHECKED)))
      world.software().setDisk(id, 'nearly-full');
    await world.advance(180);
    const since = world.now();
    await world.advance(180);
    expect(Object.keys((await world.record(ID)).status.diskFaults ?? {})).toHaveLength(50);
    expect([await problems(world), world.ec2Calls(['reconcile'], since)]).toEqual([['disk nearly full'], []]);
  });

  story('is not reported for cattle, which cause no pass either', async (world) => {
    const [id = ''] = await converge(world, cattle(ID, 1, CHECKED));
    await world.advance(120);
    const since = world.now();
    world.software().setDisk(id, 'nearly-full');
    await expectQuiet(world);
    expect(world.ec2Calls(['reconcile'], since)).toEqual([]);
  });
});
