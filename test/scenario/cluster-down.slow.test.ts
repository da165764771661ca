import { describe, expect } from 'vitest';
import type { Json, JsonObject } from '../../lib/core/base/json.js';
import { holdfast } from '../advice/operator.js';
import { ID, onNodes, start } from '../advice/story.js';
import { scriptedNodes } from '../support/leader-group.js';
import { POSTGRES_KEYS } from '../support/postgres-group.js';
import { scenario } from '../support/scenario/scenario.js';
import { abandoning } from '../support/scenario/scenario-losses.js';
import { cattle, PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const OPTIONS = { alone: true, models: true };
const NEW = { ImageId: 'ami-0def' };
const COMMANDS = {
  Quorum: 'majority',
  Init: 'start',
  Members: 'list',
  Leave: 'leave',
  Stop: 'stop',
  Remove: 'true',
};

type More = NonNullable<Parameters<typeof pets>[2]>;
const volume = (Mount: string, name = 'data') => ({
  Volumes: { [name]: { Mount, Ebs: { VolumeSize: 20 } } },
});
const kept =
  (plugin: string, mount: string, flavor: Record<string, Json>) =>
  (more: More = {}) =>
    pets(ID, PET_ADDRESSES, { plugin, flavor, instance: volume(mount), ...more });
const etcd = kept('etcd', '/var/lib/etcd', { Cluster: ID });
const KEPT = {
  etcd,
  zookeeper: kept('zookeeper', '/data', { DataDir: '/data/zookeeper' }),
  mysql: kept('mysql', '/var/lib/mysql', { Cluster: ID }),
  cluster: kept('cluster', '/data', COMMANDS),
};
const leader = kept('cluster', '/data', { ...COMMANDS, Quorum: 'leader' });

interface Item {
  readonly name: string;
  readonly cause: string;
  readonly steps: readonly {
    does: string;
    command?: string;
    target?: string;
    loses?: string;
    alternative?: true;
  }[];
}

const items = async (world: World): Promise<readonly Item[]> =>
  JSON.parse((await holdfast(world, 'status --json')).out).items;
const itemOf = async (world: World, name: string) => (await items(world)).find((it) => it.name === name);
const status = async (world: World) => (await holdfast(world, 'status')).out.replace(/\s+/g, ' ');
const isPaging = (world: World) =>
  world.cloud.cloudwatch
    .alarms()
    .some(({ definition, state }) => state === 'ALARM' && /quorumslost/i.test(definition.AlarmName ?? ''));
const idsOf = (world: World) =>
  world
    .members(ID)
    .map(({ id }) => id)
    .sort();
const killAll = (world: World) => idsOf(world).map((id) => world.software().kill(id));
const staysQuiet = async (world: World, minutes: number) => {
  for (let minute = 0; minute < minutes; minute += 1) {
    await world.advance(60);
    expect([await itemOf(world, 'cluster down'), isPaging(world)]).toEqual([undefined, false]);
  }
};

describe('a cluster whose servers are all down', () => {
  const managers = (plugin: string, flavor = {}) =>
    cattle(ID, 3, { plugin, flavor: { Cluster: ID, ...flavor } });
  const combo = (Properties: JsonObject) =>
    etcd({ plugin: 'combo', flavor: { Flavors: [{ Plugin: 'etcd' }, { Plugin: 'vanilla', Properties }] } });
  for (const [name, spec, log, offersTermination] of [
    ['etcd', etcd(), '-u holdfast-etcd', true],
    ['etcd without volumes', etcd({ instance: {} }), '-u holdfast-etcd', false],
    ['zookeeper', KEPT.zookeeper(), '-u holdfast-zookeeper', true],
    ['mysql', KEPT.mysql(), '-u mariadb', true],
    ['swarm', managers('swarm/manager'), '-u docker', false],
    [
      'kubernetes',
      managers('kubernetes/manager', { Endpoint: 'kube.example.com:6443' }),
      '-u kubelet',
      false,
    ],
    ['cluster', KEPT.cluster(), '/var/log/holdfast.log', false],
    ['cluster with a leader', leader(), '/var/log/holdfast.log', false],
    [
      'cluster with shards',
      kept('cluster', '/data', { ...COMMANDS, Quorum: 'shards' })(),
      '/var/log/holdfast.log',
      false,
    ],
    ["combo with a user's check", combo({ HealthCheck: { Command: 'true' } }), '-u holdfast-etcd', false],
    ['combo that only adds boot commands', combo({ Init: ['true'] }), '-u holdfast-etcd', true],
  ] as const)
    scenario(
      `pages within 12 minutes, and terminates nothing: ${name}`,
      async (world) => {
        const members = [...(await start(world, spec))].sort();
        await world.advance(125);
        killAll(world);
        await world.until('the alarm', () => isPaging(world), 11 * 60);
        await world.advance(300);
        const text = await status(world);
        expect(text).toContain('cluster down (blocked)');
        expect(text).toContain(log);
        expect(text).toContain((await world.api('Flavor.Healthy', { ID })).Instances[0]?.Reason);
        expect(text).not.toContain('SSM');
        expect(text.includes(`terminate ${members.join(' ')}`)).toBe(offersTermination);
        expect(idsOf(world)).toEqual(members);
        if (!offersTermination) return;
        for (const id of members) world.others.terminate(id);
        await world.advance(60);
        await world.settle(ID, 900);
      },
      OPTIONS,
    );

  scenario(
    'pages in a freeze and with one silent node, and keeps paging until a server is back',
    async (world) => {
      const [silent, ...others] = await start(world, etcd());
      await world.api('Group.Freeze', { ID, Reason: 'work' });
      killAll(world);
      world.software().cutOff(silent);
      await world.until('the alarm', () => isPaging(world), 12 * 60);
      for (const id of others) world.software().cutOff(id);
      await world.advance(900);
      expect(isPaging(world)).toBe(true);
      expect(await status(world)).not.toContain('terminate i-');
      for (const id of [silent, ...others]) {
        world.software().reconnect(id);
        world.software().reboot(id, 1_000);
      }
      await world.until('the end of the alarm', () => !isPaging(world), 900);
    },
    OPTIONS,
  );

  scenario(
    'is not a slow first boot, a reboot of all members, or lost commands',
    async (world) => {
      const slow = world.faults.add({ kind: 'slow-boot', ms: 8 * 60_000 });
      await world.commit(etcd({ properties: { Repair: { Grace: '15m' } } }));
      await staysQuiet(world, 12);
      world.faults.remove(slow);
      await world.settle(ID);
      for (const id of idsOf(world)) world.software().reboot(id, 240_000);
      await staysQuiet(world, 12);
      // The servers are down for two checks, and then no answer arrives.
      killAll(world);
      await staysQuiet(world, 3);
      for (const id of idsOf(world)) world.software().cutOff(id);
      await staysQuiet(world, 14);
      expect(await status(world)).toMatch(/restore the SSM agent.*do not answer \(i-/);
      for (const id of idsOf(world)) {
        world.software().reconnect(id);
        world.software().reboot(id, 1_000);
      }
      await world.settle(ID);
    },
    OPTIONS,
  );

  const [swarm, kubernetes] = [
    managers('swarm/manager'),
    managers('kubernetes/manager', { Endpoint: 'kube.example.com:6443' }),
  ];
  for (const [spec, words] of [
    [swarm, "cannot read the cluster's parameters"],
    [kubernetes, 'its etcd does not answer'],
  ] as const)
    scenario(
      `is not a fault of the check: ${words}`,
      async (world) => {
        await start(world, spec);
        const end = onNodes(world, /look/, `holdfast: ${words}\n`, 66);
        await staysQuiet(world, 10);
        end();
        await world.settle(ID);
      },
      OPTIONS,
    );

  scenario(
    'is not a dead group of one while another is draining, and the two others have the quorum',
    async (world) => {
      const arn = world.cloud.elb.createTargetGroup({ name: ID, deregistrationDelaySeconds: 300 });
      const part = { plugin: 'swarm/manager', flavor: { Cluster: ID }, instance: { TargetGroupARNs: [arn] } };
      const properties = { Updating: { AllowQuorumLoss: true } };
      const [dead] = await start(world, cattle(ID, 1, { ...part, properties }));
      const [draining] = await start(world, cattle('second', 1, { ...part, properties }));
      await start(world, cattle('third', 1, { ...part, properties }));
      await world.api('Group.ReplaceInstances', { ID: 'second', Instances: [draining] });
      await world.advance(20);
      await world.api('Group.Freeze', { ID: 'second', Reason: 'work' });
      world.software().kill(dead);
      await staysQuiet(world, 10);
    },
    OPTIONS,
  );

  scenario(
    'is not a refused drain while the load balancer fails all members',
    async (world) => {
      const arn = world.cloud.elb.createTargetGroup({ name: ID, deregistrationDelaySeconds: 0 });
      const flavor = { ...COMMANDS, Leave: 'exit 65' };
      const members = await start(world, KEPT.cluster({ flavor, instance: { TargetGroupARNs: [arn] } }));
      world.cloud.ssm.useNodes(scriptedNodes(world.software()));
      const end = world.before(({ operation }) => {
        if (operation !== 'DescribeTargetHealth') return;
        for (const { id } of world.cloud.elb.targets(arn)) world.cloud.elb.setTarget(arn, id, 'HTTP 500');
      });
      await world.api('Group.OverrideBreaker', { ID, For: '1h' });
      await staysQuiet(world, 25);
      expect((await world.events(ID)).map(({ event }) => event)).toContain('instance.kept');
      expect(idsOf(world)).toEqual([...members].sort());
      end();
    },
    OPTIONS,
  );

  for (const [name, spec] of [
    ['majority', KEPT.cluster()],
    ['leader', leader()],
  ] as const)
    for (const code of [0, 126, 127])
      scenario(
        `is not a Members that exits with ${code}, and that is no fault of the agent: ${name}`,
        async (world) => {
          await start(world, spec);
          const nodes = world.software();
          world.cloud.ssm.useNodes({
            managed: nodes.managed,
            runOnNode: async (...call) => {
              const answer = await nodes.runOnNode(...call);
              const stdout = answer.stdout
                .replace(/^exit 0$/m, `exit ${code}`)
                .replace(/^output .*$/m, 'output x');
              return { ...answer, stdout };
            },
          });
          await staysQuiet(world, 14);
          expect(await status(world)).toMatch(/health unknown.*fix what the check of i-\w+ reports/);
          expect(await status(world)).not.toContain('SSM');
          world.cloud.ssm.useNodes(nodes);
          await world.settle(ID);
        },
        OPTIONS,
      );
});

describe('a release that takes the quorum', () => {
  /** The servers of the release die when `count` of them are healthy. */
  const release = async (
    world: World,
    spec: ReturnType<typeof etcd>,
    count = 2,
    die = world.software().kill,
  ) => {
    await world.commit(await abandoning(world, spec), { Confirm: true });
    const released = () =>
      world
        .members(ID)
        .filter(({ imageId }) => imageId === NEW.ImageId)
        .map(({ id }) => id);
    await world.until(
      'the release',
      () => released().filter(world.software().serves).length === count,
      3_600,
    );
    if (count === 3) await world.settle(ID);
    const dead = released().sort();
    for (const id of dead) die(id);
    await world.advance(600);
    return dead;
  };
  const stepsOf = async (world: World) =>
    ((await itemOf(world, 'cluster down')) ?? (await itemOf(world, 'quorum lost')))?.steps ?? [];
  const goBack = async (world: World, dead: readonly string[]) => {
    const terminate = {
      target: 'dead-members',
      does: expect.stringContaining(`members ${dead.join(' ')} in EC2`),
    };
    const [first, second, third] = await stepsOf(world);
    expect(first).toMatchObject({
      command: `holdfast group rollback ${ID}`,
      does: expect.stringContaining("data's format"),
    });
    expect(second).toMatchObject(terminate);
    expect([first?.loses, second?.loses, second?.alternative]).toEqual([undefined, undefined, undefined]);
    expect(third).toBeDefined();
    const clusters = world
      .software()
      .clusters()
      .map(({ id }) => id);
    const plan = (await holdfast(world, `group rollback ${ID} --yes`)).out.replace(/\s+/g, ' ');
    expect(plan).toMatch(new RegExp(`terminate the dead members ${dead.join(' ')} .*data's format`));
    // An operator may take long, and the rollback's own deadlines pass meanwhile.
    await world.advance(2_400);
    expect((await stepsOf(world))[0]).toMatchObject(terminate);
    for (const id of dead) world.others.terminate(id);
    await world.advance(60);
    await world.settle(ID, 900);
    expect(world.members(ID).map(({ imageId }) => imageId)).toEqual(Array(3).fill('ami-0abc'));
    expect(
      world
        .software()
        .clusters()
        .map(({ id }) => id),
    ).toEqual(clusters);
  };

  for (const [name, spec] of Object.entries(KEPT))
    scenario(
      `is undone by a rollback and the termination of the dead members: ${name}`,
      async (world) => {
        await start(world, spec());
        await goBack(world, await release(world, spec({ run: NEW })));
      },
      OPTIONS,
    );

  scenario(
    'is undone in the same way after its rollout has finished',
    async (world) => {
      await start(world, etcd());
      await goBack(world, await release(world, etcd({ run: NEW }), 3));
    },
    OPTIONS,
  );

  scenario(
    'names the dead members of postgres beside boot commands',
    async (world) => {
      const Flavors = [{ Plugin: 'postgres', Properties: POSTGRES_KEYS }, { Plugin: 'vanilla' }];
      const spec = kept('combo', '/data', { Flavors });
      await start(world, spec());
      await release(world, spec({ run: NEW }), 3);
      expect(await status(world)).toContain('terminate the dead members');
    },
    OPTIONS,
  );

  scenario(
    'says that the rollback waits if the servers of the flavor cluster may be running',
    async (world) => {
      await start(world, KEPT.cluster());
      await release(world, KEPT.cluster({ run: NEW }), 3);
      const waits = { does: expect.stringContaining('the rollback replaces no member') };
      expect((await stepsOf(world)).slice(0, 2)).toMatchObject([
        { command: `holdfast group rollback ${ID}` },
        waits,
      ]);
      await holdfast(world, `group rollback ${ID} --yes`);
      await world.advance(120);
      expect((await stepsOf(world))[0]).toMatchObject(waits);
      expect(await status(world)).not.toContain('terminate');
    },
    OPTIONS,
  );

  for (const [name, before, after, cutsOff] of [
    ['the cluster has no volumes', etcd({ instance: {} }), etcd({ run: NEW, instance: {} }), false],
    ['the release has added the volume', etcd({ instance: {} }), etcd({ run: NEW }), false],
    [
      'the release has renamed the volume',
      etcd(),
      etcd({ run: NEW, instance: volume('/var/lib/etcd', 'other') }),
      false,
    ],
    ['the members are only cut off', etcd(), etcd({ run: NEW }), true],
  ] as const)
    scenario(
      `has no such way if ${name}`,
      async (world) => {
        await start(world, before);
        await release(world, after, 2, cutsOff ? world.software().cutOff : undefined);
        const steps = await stepsOf(world);
        expect(steps).not.toEqual([]);
        expect(JSON.stringify(steps)).not.toMatch(/rollback|dead members/);
        expect((await holdfast(world, `group rollback ${ID} --pretend`)).out).not.toContain('dead members');
      },
      OPTIONS,
    );
});

scenario(
  'a command without a quorum says when it starts, and the command that it names stops it',
  async (world) => {
    const [one, other, survivor] = await start(world, etcd());
    for (const id of [one, other]) world.software().kill(id);
    await world.advance(180);
    const said = async (line: string) => (await holdfast(world, line)).out.replace(/\s+/g, ' ');
    const starts = 'starts as soon as the quorum returns. To stop it, run holdfast';
    expect(await said(`group destroy-instance ${ID} ${survivor} --pretend`)).toContain(
      `${starts} freeze ${ID}`,
    );
    expect(await said(`group restart ${ID} --yes`)).toContain(`${starts} group stop-update ${ID}`);
    await world.advance(10);
    expect((await holdfast(world, `group stop-update ${ID}`)).exitCode).toBe(0);
    for (const id of [one, other]) world.software().reboot(id, 1_000);
    await world.advance(600);
    expect(idsOf(world)).toEqual([one, other, survivor].sort());
  },
  OPTIONS,
);

scenario(
  'an open breaker names the hosts that EC2 reports as impaired',
  async (world) => {
    const addresses = Array.from({ length: 5 }, (_, n) => `10.0.1.2${n}`);
    const [one, other] = await start(world, pets(ID, addresses, { plugin: 'zookeeper' }));
    for (const id of [one, other]) {
      world.software().cutOff(id);
      world.others.impair(id, 'system');
    }
    await world.advance(600);
    expect((await itemOf(world, 'breaker open'))?.cause).toContain(
      `EC2 reports the hosts of ${[one, other].sort().join(', ')} as impaired`,
    );
  },
  OPTIONS,
);
