import { PutParameterCommand } from '@aws-sdk/client-ssm';
import { expect } from 'vitest';
import type { Json } from '../../lib/core/base/json.js';
import type { ClusterCause } from '../../lib/core/problem/cause.js';
import type { NodeOutput } from '../../lib/ports/flavor.js';
import { changeOutputs, dropNewConnections } from '../support/change-outputs.js';
import { COMMANDS } from '../support/cluster-commands.js';
import { failHosts, foundNothing, interceptCommands, withList } from '../support/cluster-faults.js';
import { deleteParameters } from '../support/cluster-parameters.js';
import { POSTGRES_KEYS, postgresGroup } from '../support/postgres-group.js';
import { destroy } from '../support/scenario/scenario-destroys.js';
import { cattle, PET_ADDRESSES, pets, spreadCattle } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';
import { holdfast } from './operator.js';
import { type Ec2Story, fault, ID, onNodes, type Stories, start } from './story.js';

const etcd = (more: Parameters<typeof pets>[2] = {}, addresses: readonly string[] = PET_ADDRESSES) =>
  pets(ID, addresses, { plugin: 'etcd', ...more });
const kept = (plugin: string, VolumeSize = 20, properties = {}) =>
  pets(ID, PET_ADDRESSES, {
    properties,
    plugin,
    flavor: { Cluster: ID },
    instance: { Volumes: { data: { Mount: `/var/lib/${plugin}`, Ebs: { VolumeSize } } } },
  });
const spread = (Plugin: string, Allocation: Json) =>
  spreadCattle(ID, 3, { properties: { Allocation, Flavor: { Plugin, Properties: { Cluster: ID } } } });
const managers = (size: number) =>
  cattle(ID, size, {
    plugin: 'kubernetes/manager',
    flavor: { Cluster: ID, Endpoint: 'kube.example.com:6443' },
  });
const IN_SWARM = { plugin: 'swarm/manager', flavor: { Cluster: ID } };
const loneVoter = (more = {}) =>
  pets(ID, ['10.0.1.20'], {
    ...IN_SWARM,
    properties: { Updating: { AllowQuorumLoss: true }, Hooks: { BeforeEnd: { Timeout: '3m' } } },
    ...more,
  });
const backedUp = etcd({ properties: { Backup: { Every: '10m', Bucket: 'backups' } } });
const onVolume = pets(ID, PET_ADDRESSES, {
  plugin: 'cluster',
  flavor: COMMANDS,
  instance: { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 20 } } } },
});
const SIZE = 'Instance.Properties.Volumes.data.Ebs.VolumeSize';

/** Data may be lost only when EC2 runs none of the missing members. */
const areGone = (world: World, ids: readonly string[]) => () =>
  ids.every((id) => world.cloud.ec2.instance(id)?.state === 'terminated');

const terminated = async (world: World, ids: readonly string[]) => {
  for (const id of ids) world.others.terminate(id);
  await world.advance(90);
  return { mayLoseData: areGone(world, ids) };
};

const partition = (world: World, ids: readonly string[]) => {
  for (const id of ids) world.software().cutOff(id);
  return () => ids.map((id) => world.software().reconnect(id));
};

const writeCa = async (world: World, days: number) => {
  const ends = new Date(world.now() + days * 86_400_000).toISOString();
  for (const [name, Value] of [
    ['ca.key', 'my own key'],
    ['ca.crt', `made up, ends ${ends}`],
  ]) {
    const Name = `/holdfast/${world.plane.stack}/${ID}/ids/${name}`;
    await world.cloud
      .clients('user')
      .ssm.send(new PutParameterCommand({ Name, Value, Type: 'SecureString', Overwrite: true }));
  }
};

const fillingDisk = (state: 'full' | 'nearly-full'): Ec2Story => ({
  group: kept('etcd'),
  begin: (world, [member]) => {
    world.software().setDisk(member, state);
    return { edit: { [SIZE]: 40 } };
  },
  steps: [`edit ${SIZE}`],
});

/** Changes a script's answer until the volumes have been enlarged. */
const untilEnlarged = (world: World, script: RegExp, change: (output: NodeOutput) => NodeOutput) => {
  const isEnlarged = () => world.seen.some(({ operation }) => operation === 'ModifyVolume');
  changeOutputs(world, script, (output) => (isEnlarged() ? output : change(output)));
  return { edit: { [SIZE]: 40 } };
};

export const PARTITION: Ec2Story = {
  group: etcd(),
  begin: (world, [one, other]) => ({
    passes: partition(world, [one, other]),
    mayLoseData: areGone(world, [one, other]),
  }),
  shows: /1\. wait until .* 3 members still run/,
  steps: ['wait'],
};

export const CLUSTER_STORIES: Stories<ClusterCause> = {
  'quorum-lost': [
    PARTITION,
    {
      group: etcd(),
      begin: async (world, [one, other]) => {
        const passes = partition(world, [one, other]);
        await world.commit(
          etcd(
            {},
            Array.from({ length: 7 }, (_, n) => `10.0.1.2${n}`),
          ),
        );
        return { passes };
      },
      steps: ['wait'],
    },
    {
      group: etcd(),
      begin: (world, [one, other]) => ({ account: { network: partition(world, [one, other]) } }),
      steps: ['wait', 'account network'],
    },
    {
      group: kept('etcd'),
      begin: async (world, [one, other]) => {
        await world.advance(120);
        failHosts(world, [one, other]);
        await world.advance(300);
        return { account: { 'dead-members': () => [one, other].map(world.others.terminate) } };
      },
      shows: /1\. terminate i-\w+ i-\w+, which EC2 reports as failed/,
      steps: ['account dead-members'],
    },
  ],
  'majority-stopped': {
    group: etcd(),
    begin: async (world, [one, other]) => {
      for (const id of [one, other]) world.others.stop(id);
      await world.advance(90);
      return { account: { instance: () => [one, other].map(world.others.start) } };
    },
    steps: ['account instance'],
  },
  'cluster-stopped': {
    group: etcd(),
    begin: async (world, members) => {
      for (const id of members) world.others.stop(id);
      await world.advance(900);
      return { account: { instance: () => members.map((id) => world.others.start(id)) } };
    },
    omits: /override-breaker/,
    steps: ['account instance'],
  },
  'servers-down': [
    {
      group: kept('etcd'),
      begin: (world, members) => {
        for (const id of members) world.software().kill(id);
        return { account: { instance: () => members.map(world.others.terminate) }, mayLoseData: () => true };
      },
      shows: 'journalctl -u holdfast-etcd',
      omits: /SSM|flavor recover/,
      steps: ['account servers', 'account instance'],
    },
    {
      group: etcd(),
      begin: (world, members) => {
        for (const id of members) world.software().kill(id);
        return { account: { servers: () => members.map((id) => world.software().reboot(id, 1_000)) } };
      },
      omits: /terminate/,
      steps: ['account servers'],
    },
  ],
  'only-member-down': {
    group: loneVoter({ properties: {} }),
    begin: async (world, [member]) => {
      await start(world, cattle('peers', 3, IN_SWARM));
      world.software().kill(member);
      return { account: { instance: () => world.others.terminate(member) }, mayLoseData: () => true };
    },
    shows: /engine is down.*systemctl restart docker/,
    steps: ['account servers', 'account instance'],
  },
  'never-founded': {
    begin: async (world) => {
      await foundNothing(world, onVolume);
      interceptCommands(world.cloud, world.software(), async ({ run, parameters }) =>
        withList(await run(), (list) =>
          atob(parameters.Members?.[0] ?? '').startsWith('fixed\n') ? list : { Quorum: false },
        ),
      );
      await world.commit(onVolume);
      await world.advance(120);
      return { edit: { 'Flavor.Properties.Members': 'fixed' } };
    },
    shows: /no member gets HOLDFAST_FOUNDS=1.*rename Instance.Properties.Volumes.data/,
    omits: /Recover|flavor recover/,
    steps: ['edit Flavor.Properties.Members'],
  },
  'never-formatted': [
    { plugin: 'etcd', Mount: '/var/lib/etcd' },
    { plugin: 'postgres', flavor: POSTGRES_KEYS, Mount: '/data' },
  ].map(({ Mount, ...software }) => ({
    begin: async (world) => {
      const data = { Mount, Ebs: { VolumeSize: 10 } };
      const spec = pets(ID, PET_ADDRESSES, { ...software, instance: { Volumes: { data } } });
      const allow = fault(world, { kind: 'deny', operation: 'AttachVolume' });
      await world.commit(spec);
      await world.advance(120);
      await destroy(world, ID);
      allow();
      await world.loseTable();
      await world.commit(spec);
      const edit = { 'Instance.Properties.Volumes': { fresh: data }, Abandon: [`volume data at ${Mount}`] };
      return { edit, mayLoseData: () => true };
    },
    shows: /rename "data", so that the members get new volumes, and add the "Abandon"/,
    omits: /start i-|flavor recover/,
    steps: ['edit Instance.Properties.Volumes'],
  })),
  'members-abandoned': {
    group: etcd(),
    begin: async (world, [one, other, survivor]) => {
      partition(world, [one, other]);
      await world.advance(300);
      await world.api('Flavor.Recover', { ID, Instance: survivor, Confirm: ID });
      return { account: { abandoned: () => [one, other].map(world.others.stop) } };
    },
    omits: /subnet|network|start i-/,
    steps: ['account abandoned'],
  },
  'recovery-failed': {
    group: pets(ID, PET_ADDRESSES, { plugin: 'zookeeper' }),
    begin: async (world, [one, other, survivor]) => {
      const reconnect = partition(world, [one, other]);
      await world.advance(300);
      const allow = fault(world, { kind: 'deny', operation: 'PutParameter' });
      await expect(world.api('Flavor.Recover', { ID, Instance: survivor, Confirm: ID })).rejects.toThrow();
      allow();
      reconnect();
      await world.advance(90);
      return {};
    },
    shows: /recovery failed .* cannot write \S+\/cluster/,
    omits: /flavor recover/,
    steps: ['wait'],
  },
  'parameters-lost': {
    group: etcd(),
    begin: async (world) => ({ account: { parameters: await deleteParameters(world.cloud) } }),
    steps: ['account parameters'],
  },
  'second-cluster': {
    group: managers(3),
    begin: async (world, [lost, ...originals]) => {
      world.others.terminate(lost);
      await world.until('the launch', () => world.members(ID).length === 3);
      const restore = await deleteParameters(world.cloud);
      await world.advance(700);
      const reconnect = partition(world, originals);
      await restore();
      const stop = () => {
        for (const { id } of world.members(ID)) if (!originals.includes(id)) world.others.stop(id);
        reconnect();
      };
      return { account: { 'second-cluster': stop }, mayLoseData: () => true };
    },
    steps: ['account second-cluster'],
  },
  'majority-returning': {
    group: kept('etcd'),
    begin: async (world, [one, other]) => {
      fault(world, { kind: 'slow-boot', ms: 150_000 });
      await terminated(world, [one, other]);
      return {};
    },
    steps: ['wait'],
  },
  'majority-terminated': [
    {
      group: etcd(),
      begin: (world, [one, other]) => terminated(world, [one, other]),
      steps: [`flavor recover ${ID}`],
    },
    {
      group: pets(ID, PET_ADDRESSES, {
        plugin: 'cluster',
        flavor: COMMANDS,
      }),
      begin: async (world, [one, other]) => ({
        ...(await terminated(world, [one, other])),
        edit: { 'Flavor.Properties.Recover': 'recover' },
      }),
      omits: /flavor recover/,
      steps: ['edit Flavor.Properties.Recover', `flavor recover ${ID}`],
    },
    {
      group: managers(3),
      begin: async (world, [one, other, survivor]) => ({
        ...(await terminated(world, [one, other])),
        account: { survivors: () => world.others.terminate(survivor) },
      }),
      omits: /flavor recover/,
      steps: ['account cluster', 'account survivors', `flavor recover ${ID}`],
    },
  ],
  'all-terminated': [
    { group: etcd(), begin: terminated, steps: [`flavor recover ${ID}`] },
    {
      group: backedUp,
      begin: async (world, members) => {
        await world.until(
          'a backup',
          async () => (await world.record(ID)).backup?.newest !== undefined,
          1_800,
        );
        return terminated(world, members);
      },
      steps: [`flavor restore ${ID}`],
    },
  ],
  'last-copy': {
    group: managers(1),
    begin: async (world, [member]) => {
      world.others.recommendRebalance(member);
      return { edit: { 'Updating.MaxSurge': 1 } };
    },
    steps: ['edit Updating.MaxSurge'],
  },
  'peers-unhealthy': {
    group: loneVoter(),
    begin: async (world, [member]) => {
      await start(world, cattle('peers', 3, IN_SWARM));
      await world.commit(loneVoter({ run: { ImageId: 'ami-0def' } }), { Confirm: true });
      await world.advance(60);
      world.software().kill(member);
      await holdfast(world, 'group unwatch peers');
      await world.advance(240);
      return { account: { instance: () => world.commit(cattle('peers', 3, IN_SWARM), { Confirm: true }) } };
    },
    shows: /last\s+copy/,
    steps: ['account instance'],
  },
  'quorum-too-small': {
    group: etcd({}, PET_ADDRESSES.slice(0, 2)),
    begin: async (world, [member]) => {
      world.others.recommendRebalance(member);
      return { edit: { Allocation: { LogicalIDs: PET_ADDRESSES } } };
    },
    steps: ['edit Allocation'],
  },
  'member-not-removed': {
    group: etcd(),
    begin: (world, [member]) => {
      world.others.terminate(member);
      return { account: { 'member-list': onNodes(world, /tidy/, 'permission denied', 1) } };
    },
    steps: ['account member-list'],
  },
  'zones-unbalanced': {
    group: spread('swarm/manager', { Size: 3 }),
    begin: async (world) => {
      await world.api('Group.Evacuate', { Zone: 'eu-west-1a', Reason: 'test', For: '20m' });
      return { mayLoseData: () => true };
    },
    shows: '2 of 3 members are in eu-west-1',
    event: 'cluster.unbalanced',
    isNotice: true,
    staysConverged: true,
    steps: ['wait', `group destroy-instance ${ID}`],
  },
  'zones-too-few': {
    group: spread('etcd', { LogicalIDs: ['10.0.1.20', '10.0.1.21', '10.0.2.20'] }),
    begin: () => ({ edit: { 'Allocation.LogicalIDs': ['10.0.1.20', '10.0.2.20', '10.0.3.20'] } }),
    isNotice: true,
    steps: ['edit Allocation.LogicalIDs'],
  },
  'cluster-alarm': [
    {
      group: etcd(),
      begin: (world) => ({
        account: { database: onNodes(world, /look|health/, 'holdfast: alarm NOSPACE\n') },
      }),
      steps: ['account database'],
    },
    {
      group: etcd(),
      begin: (world) => ({ account: { network: dropNewConnections(world) } }),
      shows: 'security group',
      omits: /database/,
      event: 'cluster.alarm-raised',
      steps: ['account network'],
    },
  ],
  'false-claim': {
    group: spread('swarm/manager', { Size: 3 }),
    begin: (world, [id]) => ({
      account: { 'member-list': onNodes(world, /look/, `holdfast: claim ${'n'.repeat(25)} ${id}\n`) },
    }),
    shows: 'docker node inspect nnn',
    event: 'cluster.false-claim',
    staysConverged: true,
    steps: ['account member-list'],
  },
  'overlay-down': {
    group: spread('swarm/manager', { Size: 3 }),
    begin: (world) => ({ account: { servers: onNodes(world, /look/, 'holdfast: no-overlay\n') } }),
    isNotice: true,
    staysConverged: true,
    steps: ['account servers'],
  },
  'certificate-expiring': [
    {
      begin: async (world) => {
        await writeCa(world, 10);
        await start(world, etcd());
        return { account: { certificate: () => writeCa(world, 1_000) } };
      },
      steps: ['account certificate', `group restart ${ID}`],
    },
    {
      group: managers(1),
      begin: async (world) => {
        await start(world, cattle('workers', 1, { plugin: 'kubernetes/worker', flavor: { Cluster: ID } }));
        const note = 'holdfast: certificate kubernetes/pki/apiserver.crt ends 2026-01-10T00:00:00Z\n';
        return { account: { certificate: onNodes(world, /look/, note) } };
      },
      shows: 'kubeadm certs renew all',
      omits: /workers|group restart/,
      event: 'cluster.certificate-ending',
      steps: ['account certificate'],
    },
    ...['member.pem', 'etcd-client.crt', 'ca.crt'].map(
      (file): Ec2Story => ({
        group: postgresGroup(ID),
        begin: (world) => {
          const note = `holdfast: certificate patroni/${file} ends 2026-01-10T00:00:00Z\n`;
          return { account: { certificate: onNodes(world, /look/, note) } };
        },
        shows: 'patroni-secrets',
        omits: /kubeadm|group restart/,
        event: 'cluster.certificate-ending',
        steps: ['account certificate'],
      }),
    ),
  ],
  'backup-failing': {
    group: backedUp,
    begin: (world) => ({ account: { bucket: onNodes(world, /backup/, 'AccessDenied', 1) } }),
    steps: ['account bucket'],
  },
  'disk-full': { ...fillingDisk('full'), event: 'disk.failed' },
  'disk-nearly-full': {
    ...fillingDisk('nearly-full'),
    event: 'disk.nearly-full',
    staysConverged: true,
  },
  'disk-too-small': [
    {
      group: kept('etcd', 20, { Backup: { Every: '10m', Bucket: 'backups' } }),
      begin: (world) =>
        untilEnlarged(world, /backup/, () => ({
          exitCode: 69,
          stdout: 'no-room /var/lib/etcd\n',
          stderr: 'holdfast: it has no room\n',
        })),
      shows: /backup failed, because \/var\/lib\/etcd.*VolumeSize: raise it above what.*volume ls/s,
      omits: /Backup.Bucket/,
      staysConverged: true,
      steps: [`edit ${SIZE}`],
    },
    {
      group: kept('etcd'),
      begin: (world) =>
        untilEnlarged(world, /look/, (output) => ({
          ...output,
          stderr: `holdfast: disk too-small /var/lib/etcd\n${output.stderr}`,
        })),
      shows: /restore or recovery ran out of space at \/var\/lib\/etcd.*VolumeSize/s,
      staysConverged: true,
      steps: [`edit ${SIZE}`],
    },
  ],
  'disk-read-only': {
    group: kept('etcd'),
    begin: (world, [member]) => {
      world.software().setDisk(member, 'read-only');
      return { account: { disk: () => world.software().setDisk(member, 'ok') } };
    },
    steps: ['account disk'],
  },
  'disk-stalled': {
    group: kept('mysql'),
    begin: (world, [member]) => {
      world.software().setDisk(member, 'stalled');
      return { mayLoseData: () => true };
    },
    steps: ['account disk', `group destroy-instance ${ID}`],
  },
  'disk-not-grown': {
    group: kept('etcd'),
    begin: async (world, [member]) => {
      world.software().setDisk(member, 'nearly-full', { grows: false });
      await world.commit(kept('etcd', 40));
      return { account: { disk: () => world.software().setDisk(member, 'ok') } };
    },
    steps: ['account disk'],
  },
};
