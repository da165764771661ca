import type { LeaderCauseKind } from '../../lib/core/problem/cause.js';
import { leaderGroup, leadingAlone, scriptedNodes } from '../support/leader-group.js';
import { postgresGroup } from '../support/postgres-group.js';
import { clusterOf, leaderIn } from '../support/scenario/scenario-clusters.js';
import type { World } from '../support/world.js';
import { fault, ID, type Stories, start } from './story.js';

const group = leaderGroup(ID);

const rolesOf = (world: World, members: readonly string[]) => {
  const leader = leaderIn(clusterOf(world, 'cluster'));
  return { leader, replicas: members.filter((id) => id !== leader) };
};

/** Lets the replicas fall behind, so that the software promotes neither. @returns the leader. */
const onlyCurrent = (world: World, members: readonly string[]): string => {
  const { leader, replicas } = rolesOf(world, members);
  for (const id of replicas) world.software().replication.setLagging(id, true);
  return leader;
};

const slowCopy = (world: World, members: readonly string[], minutes: number) => {
  world.others.terminate(rolesOf(world, members).replicas[0] ?? '');
  return fault(world, { kind: 'slow-join', ms: minutes * 60_000 });
};

/** Changes the answers of all members. @returns the function that ends this. */
const answering = (world: World, rewrite: (stdout: string) => string) => {
  const models = world.software();
  world.cloud.ssm.useNodes(scriptedNodes(models, (_, stdout) => rewrite(stdout)));
  return () => world.cloud.ssm.useNodes(models);
};

const paused = (stdout: string) => stdout.replace(/^output \{/m, '$&"Obstacle":"pause",');

const withoutEtcd = (stdout: string) =>
  stdout.replace(
    /^exit .*\n.*\n.*/m,
    'exit 28\nerror holdfast: Patroni cannot reach etcd\noutput {"Obstacle":"etcd"}',
  );

export const LEADER_STORIES: Stories<LeaderCauseKind> = {
  'no-leader': [
    {
      group,
      begin: async (world, members) => {
        const leader = onlyCurrent(world, members);
        world.others.stop(leader);
        await world.advance(60);
        for (const id of members) world.software().replication.setLagging(id, false);
        return { account: { instance: () => world.others.start(leader) } };
      },
      steps: ['account instance'],
    },
    {
      group: leaderGroup(ID, { volumes: true }),
      begin: async (world, members) => {
        await world.advance(150);
        world.software().kill(onlyCurrent(world, members));
        for (const id of members) world.software().replication.setLagging(id, false);
        return { mayLoseData: () => true };
      },
      steps: ['wait', 'account network', `group destroy-instance ${ID}`],
    },
  ],
  'two-leaders': {
    group,
    begin: (world, members) => {
      const rival = world.members(ID).find(({ id }) => id === rolesOf(world, members).replicas[0]);
      const models = world.software();
      world.cloud.ssm.useNodes(
        scriptedNodes(models, (id, stdout) =>
          id === rival?.id ? leadingAlone(stdout, rival.privateIp) : stdout,
        ),
      );
      return { account: { network: () => world.cloud.ssm.useNodes(models) } };
    },
    shows: /i-\S+ \(10\.0\.1\.3\d\) and i-\S+ \(10\.0\.1\.3\d\) are each listed as the leader/,
    steps: ['account network'],
  },
  'leader-unconfirmed': [true, false].map((volumes) => ({
    group: leaderGroup(ID, { places: [31, 32], volumes }),
    begin: async (world, members) => {
      await world.advance(150);
      const { leader } = rolesOf(world, members);
      world.software().cutOff(leader);
      world.others.impair(leader);
      return { mayLoseData: () => true, account: { instance: () => world.others.terminate(leader) } };
    },
    shows: /You lose the writes that it accepted as the leader/,
    steps: ['account host', volumes ? `group destroy-instance ${ID}` : 'account instance'],
  })),
  'failover-paused': [
    {
      group: postgresGroup(ID),
      begin: (world) => ({ account: { patroni: answering(world, paused) } }),
      shows: /failover paused.*patronictl -c \S+ resume/,
      staysConverged: true,
      steps: ['account patroni'],
    },
    {
      group: postgresGroup(ID),
      begin: async (world, members) => {
        const { replication } = world.software();
        const resume = answering(world, paused);
        replication.setVotesNeeded(4);
        world.others.terminate(rolesOf(world, members).leader ?? '');
        await world.advance(900);
        return { account: { patroni: () => [resume(), replication.setVotesNeeded(1)] } };
      },
      shows: /Patroni is paused.*quorum lost/,
      omits: /flavor recover|destroy-instance/,
      steps: ['account patroni'],
    },
  ],
  'etcd-unreachable': [0, 900].map((seconds) => ({
    group: postgresGroup(ID),
    begin: async (world) => {
      const etcd = answering(world, withoutEtcd);
      await world.advance(seconds);
      return { account: { etcd } };
    },
    shows: /Patroni cannot reach the etcd cluster "etcd"/,
    omits: /Members/,
    steps: ['account etcd'],
  })),
  'parameters-not-applied': [
    {
      group: postgresGroup(ID, { flavor: { Parameters: { shared_buffers: '8gb' } } }),
      begin: (world, members) => {
        const ignoring = (stdout: string) =>
          stdout.replace('"Unapplied":[]', '"Unapplied":[{"Name":"shared_buffers","Value":null}]');
        world.cloud.ssm.useNodes(
          scriptedNodes(world.software(), (id, stdout) => (members.includes(id) ? ignoring(stdout) : stdout)),
        );
        return { edit: { 'Flavor.Properties.Parameters': { shared_buffers: '8GB' } } };
      },
      shows: /not in effect: shared_buffers: 8gb/,
      omits: /restart/,
      isNotice: true,
      steps: ['edit Flavor.Properties.Parameters'],
    },
    {
      group: postgresGroup(ID),
      begin: (world) => {
        const pending = (stdout: string) =>
          stdout.replaceAll('"Synchronous"', '"PendingRestart":["max_connections"],$&');
        return { account: { patroni: answering(world, pending) } };
      },
      shows: /needs a restart to apply max_connections.*--role primary.*--role replica/,
      isNotice: true,
      staysConverged: true,
      steps: ['account patroni'],
    },
  ],
  copying: {
    group,
    begin: (world, members) => ({ passes: slowCopy(world, members, 8) }),
    shows: /has been copying data for \d+ minute/,
    isNotice: true,
    steps: ['wait'],
  },
  'copy-slow': {
    group,
    begin: async (world, members) => {
      const end = slowCopy(world, members, 600);
      await world.advance(30 * 60);
      end();
      return { mayLoseData: () => true };
    },
    steps: [`group destroy-instance ${ID}`],
  },
  'no-healthy-target': {
    begin: async (world) => {
      const { elb } = world.cloud;
      const arn = elb.createTargetGroup({ name: 'primary' });
      const members = await start(world, leaderGroup(ID, { instance: { TargetGroupARNs: [arn] } }));
      for (const id of members) elb.setTarget(arn, id, 'Target.Timeout');
      const { leader } = rolesOf(world, members);
      return { account: { 'target-group': () => elb.setTarget(arn, leader, undefined) } };
    },
    staysConverged: true,
    steps: ['account target-group'],
  },
};
