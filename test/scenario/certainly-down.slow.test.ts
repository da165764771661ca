import { describe, expect } from 'vitest';
import { models } from '../../lib/local/models/index.js';
import { holdfast } from '../advice/operator.js';
import { ID, start } from '../advice/story.js';
import { AWS_TIMINGS } from '../support/aws-timings.js';
import { leaderGroup } from '../support/leader-group.js';
import { POSTGRES_KEYS } from '../support/postgres-group.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle, PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const { checksMs, installMs } = AWS_TIMINGS;
const OPTIONS = {
  alone: true,
  cloud: { pages: 'real', timing: { checksMs, shuttingDownMs: 90_000 } },
} as const;
const MINUTE_MS = 60_000;

const VOLUME = { Volumes: { data: { Mount: '/var/lib/etcd', Ebs: { VolumeSize: 20 } } } };

type More = NonNullable<Parameters<typeof pets>[2]>;
const etcd = (addresses: readonly string[], more: More = {}) =>
  pets(ID, addresses, {
    plugin: 'etcd',
    flavor: { Cluster: ID },
    instance: VOLUME,
    ...more,
  });
const one = (run = {}) =>
  etcd(PET_ADDRESSES.slice(0, 1), { run, properties: { Updating: { AllowQuorumLoss: true } } });
const RELEASE = one({ ImageId: 'ami-0def' });

const withNodes = (world: World) => {
  const nodes = models(world.cloud, { faults: world.faults, timing: { installMs } });
  world.cloud.ssm.useNodes(nodes);
  return nodes;
};
type Nodes = ReturnType<typeof withNodes>;
const story = (
  title: string,
  spec: ReturnType<typeof one>,
  play: (world: World, nodes: Nodes) => Promise<void>,
) =>
  scenario(
    title,
    async (world) => {
      const nodes = withNodes(world);
      await start(world, spec);
      await world.advance(120);
      await play(world, nodes);
    },
    OPTIONS,
  );

const idsOf = (world: World) => world.members(ID).map(({ id }) => id);
const isPaging = (world: World) =>
  world.cloud.cloudwatch
    .alarms()
    .some(({ definition, state }) => state === 'ALARM' && /quorumslost/i.test(definition.AlarmName ?? ''));
/** @returns the text of `status` at the alarm. */
const pagesWithin = async (world: World, minutes: number) => {
  await world.until('the alarm', () => isPaging(world), minutes * 60);
  return (await holdfast(world, 'status')).out.replace(/\s+/g, ' ');
};
const staysQuiet = async (world: World, minutes: number) => {
  for (let minute = 1; minute <= minutes; minute += 1) {
    await world.advance(60);
    expect(isPaging(world), `a page in minute ${minute}`).toBe(false);
  }
};
const failHosts = (world: World, nodes: Nodes) => {
  for (const id of idsOf(world)) {
    nodes.cutOff(id);
    world.others.impair(id, 'system');
  }
};
const healHosts = (world: World, nodes: Nodes) => {
  for (const id of idsOf(world)) {
    world.others.heal(id);
    nodes.reconnect(id);
  }
};
const terminateAll = (world: World) => idsOf(world).forEach(world.others.terminate);
const freeze = (world: World) => world.api('Group.Freeze', { ID, Reason: 'maintenance' });

describe('a cluster that is certainly down pages', () => {
  for (const [name, spec, step] of [
    ['etcd', etcd(PET_ADDRESSES), /terminate i-.*which EC2 reports as failed/],
    ['a leader', leaderGroup(ID, { volumes: true }), /terminate i-.*which EC2 reports as failed/],
    ['no volumes', cattle(ID, 3, { plugin: 'swarm/manager', flavor: { Cluster: ID } }), /reboot i-/],
  ] as const)
    story(`when all its hosts have failed: ${name}`, spec, async (world, nodes) => {
      failHosts(world, nodes);
      const text = await pagesWithin(world, 10);
      expect(text).toMatch(/cluster down.*the status checks of i-/);
      expect(text).toMatch(step);
      expect(text).not.toContain("server's log");
      healHosts(world, nodes);
      await world.until('the end of the alarm', () => !isPaging(world));
    });

  story('when no member can be launched, and offers no recovery', one(), async (world) => {
    const fault = world.faults.add({ kind: 'deleted', id: 'ami-0abc' });
    terminateAll(world);
    const text = await pagesWithin(world, 9);
    expect(text).toContain('has no instance');
    expect(text).not.toMatch(/flavor recover|server's log/);
    world.faults.remove(fault);
    await world.settle(ID, 1_800);
  });

  // The delay of a page depends on the outage's start within the sweep's minute.
  for (const seconds of [0, 15, 30, 45])
    story(
      `when a rollout's only successor waits for its volume: ${seconds} s later`,
      one(),
      async (world) => {
        await world.advance(seconds);
        world.faults.add({ kind: 'slow-volume-release', ms: 20 * MINUTE_MS });
        await world.commit(RELEASE, { Confirm: true });
        expect(await pagesWithin(world, 15)).toContain('waits for volume');
      },
    );

  story("when its successors' servers never start", etcd(PET_ADDRESSES), async (world, nodes) => {
    world.cloud.ec2.onBoot(({ id }) => nodes.kill(id));
    terminateAll(world);
    await pagesWithin(world, 15);
  });

  story('when its members are stopped, until a freeze', etcd(PET_ADDRESSES), async (world) => {
    idsOf(world).forEach(world.others.stop);
    expect(await pagesWithin(world, 15)).toMatch(/cluster stopped.*start i-/);
    await freeze(world);
    await world.until('the end of the alarm', () => !isPaging(world), 600);
  });

  story('when it is created again on its volumes, and finds no capacity', one(), async (world) => {
    await holdfast(world, `group destroy ${ID} --yes`);
    await world.advance(240);
    world.faults.add({ kind: 'no-capacity' });
    await world.commit(one());
    expect(await pagesWithin(world, 9)).toContain('capacity');
  });

  story('when its only member is terminated in a freeze', one(), async (world) => {
    await freeze(world);
    terminateAll(world);
    expect(await pagesWithin(world, 9)).toContain('thaw');
  });
});

describe('nobody is paged', () => {
  for (const [kind, minutes] of [
    ['slow-boot', 4],
    // With the shutdown and the installation, the cluster is down for twelve and a half minutes.
    ['slow-volume-release', 10],
  ] as const)
    story(`by the slow rollout of a cluster of one: ${kind}`, one(), async (world) => {
      world.faults.add({ kind, ms: minutes * MINUTE_MS });
      await world.commit(RELEASE, { Confirm: true });
      await staysQuiet(world, 16);
      await world.settle(ID);
    });

  story('by an only successor that starts within a raised HealthTimeout', one(), async (world, nodes) => {
    const booted = new Set<string>();
    world.cloud.ec2.onBoot(({ id }) => {
      if (booted.has(id)) return;
      booted.add(id);
      nodes.kill(id);
      world.clock.at(world.now() + 19 * MINUTE_MS, () => nodes.reboot(id, 1));
    });
    const release = etcd(PET_ADDRESSES.slice(0, 1), {
      run: { ImageId: 'ami-0def' },
      properties: { Updating: { AllowQuorumLoss: true, HealthTimeout: '30m' } },
    });
    await world.commit(release, { Confirm: true });
    await staysQuiet(world, 24);
    expect((await world.view(ID)).Rollout?.Status).toBe('succeeded');
  });

  story(
    'by silent agents, or by hosts that return after four minutes',
    etcd(PET_ADDRESSES),
    async (world, nodes) => {
      failHosts(world, nodes);
      await staysQuiet(world, 4);
      healHosts(world, nodes);
      await staysQuiet(world, 4);
      const fault = world.faults.add({ kind: 'command-lost' });
      await staysQuiet(world, 16);
      world.faults.remove(fault);
    },
  );

  story('by a member that is stopped for eight minutes, or for longer in a freeze', one(), async (world) => {
    const [member = ''] = idsOf(world);
    for (const minutes of [8, 16]) {
      world.others.stop(member);
      await staysQuiet(world, minutes);
      world.others.start(member);
      await staysQuiet(world, 5);
      await freeze(world);
    }
  });

  story('by a destroyed group, or its return on the same volumes', one(), async (world) => {
    expect((await holdfast(world, `group destroy ${ID} --yes`)).exitCode).toBe(0);
    await staysQuiet(world, 14);
    await world.commit(one());
    await staysQuiet(world, 8);
    await world.settle(ID);
  });

  story(
    'by an only successor whose server runs, but fails the check of its target group',
    one(),
    async (world) => {
      const arn = world.cloud.elb.createTargetGroup({ name: ID });
      world.cloud.ec2.onBoot(({ id }) => {
        const end = world.before(({ operation }) => {
          const isTarget =
            operation === 'DescribeTargetHealth' && world.cloud.elb.targets(arn).some((it) => it.id === id);
          if (isTarget) world.cloud.elb.setTarget(arn, id, 'HTTP 500');
          if (isTarget) end();
        });
      });
      const release = etcd(PET_ADDRESSES.slice(0, 1), {
        run: { ImageId: 'ami-0def' },
        instance: { ...VOLUME, TargetGroupARNs: [arn] },
        properties: { Updating: { AllowQuorumLoss: true, HealthTimeout: '30m' } },
      });
      await world.commit(release, { Confirm: true });
      await staysQuiet(world, 17);
      expect((await world.view(ID)).Rollout?.Status).toBe('running');
    },
  );

  story('by an unwatched group that loses its member', one(), async (world) => {
    await world.api('Group.Unwatch', { ID });
    terminateAll(world);
    await staysQuiet(world, 14);
  });

  scenario(
    'by the slow restore of a cluster of one',
    async (world) => {
      withNodes(world);
      const database = (id: string, address: string, flavor = {}) =>
        pets(id, [address], {
          plugin: 'postgres',
          flavor: { ...POSTGRES_KEYS, ...flavor },
          instance: { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 20 } } } },
          properties: { Backup: { Every: '1d', Keep: 2, Bucket: 'shop-backups' }, Repair: { Grace: '30m' } },
        });
      await world.commit(database('source', '10.0.1.60'));
      await world.advance(600);
      const { URL: From, At: Time } = (await world.view('source')).Backup?.Newest ?? {};
      world.faults.add({ kind: 'slow-join', ms: 17 * MINUTE_MS });
      await world.commit(database(ID, '10.0.1.61', { Restore: { From, Time } }));
      await staysQuiet(world, 16);
      expect((await world.record(ID)).status.healthy).toBe(0);
      await staysQuiet(world, 6);
      expect((await world.record(ID)).status.healthy).toBe(1);
    },
    OPTIONS,
  );

  scenario(
    'by a slow founding',
    async (world) => {
      withNodes(world);
      world.faults.add({ kind: 'throttle', operation: 'AttachVolume', forMs: 14 * MINUTE_MS });
      await world.commit(one());
      await staysQuiet(world, 18);
    },
    OPTIONS,
  );
});
