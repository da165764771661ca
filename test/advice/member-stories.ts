import { TerminateInstancesCommand } from '@aws-sdk/client-ec2';
import type { MemberCauseKind } from '../../lib/core/problem/cause.js';
import { ageRefusedMoves } from '../support/scenario/scenario-moves.js';
import { cattle, PET_ADDRESSES, pets, spreadCattle } from '../support/scenario/scenario-specs.js';
import { failZone, reclaimSpot } from '../support/shared-failures.js';
import { CHURN_STORIES } from './churn-stories.js';
import { FLAPPING_STORIES } from './flapping-stories.js';
import { type Ec2Story, fault, ID, onNodes, type Stories, start } from './story.js';

const web = spreadCattle(ID, 3);
const etcd = pets(ID, PET_ADDRESSES, { plugin: 'etcd' });
const managers = cattle(ID, 3, { plugin: 'swarm/manager', flavor: { Cluster: ID } });
const workers = cattle('agents', 2, { plugin: 'swarm/worker', flavor: { Cluster: ID } });
const DESTROY = `group destroy-instance ${ID}`;
const mayLoseData = () => true;

export const MEMBER_STORIES: Stories<MemberCauseKind> = {
  'members-failing': {
    begin: async (world) => {
      const arn = world.cloud.elb.createTargetGroup({ name: 'public' });
      const properties = { Repair: { Grace: '30m', MaxUnhealthy: '100%' } };
      const members = await start(
        world,
        pets(ID, PET_ADDRESSES, { plugin: 'etcd', instance: { TargetGroupARNs: [arn] }, properties }),
      );
      for (const id of members) world.others.impair(id);
      return { account: { dependency: () => members.map(world.others.heal) } };
    },
    steps: ['account dependency'],
  },
  'many-failures': [
    {
      group: web,
      begin: async (world, members) => {
        for (const id of members) world.others.impair(id);
        await world.advance(5 * 60);
        return {};
      },
      shows: /stand-ins work.*repair continues by itself/,
      steps: ['wait'],
    },
    {
      group: spreadCattle(ID, 3, { properties: { Repair: { LaunchFirst: false } } }),
      begin: (world, members) => {
        for (const id of members) world.others.impair(id);
        return { account: { dependency: () => members.map(world.others.heal) } };
      },
      steps: ['account dependency'],
    },
    {
      group: spreadCattle(ID, 3, { properties: { Repair: { LaunchFirst: false } } }),
      begin: (world, members) => {
        for (const id of members) world.others.impair(id);
        return { mayLoseData };
      },
      steps: ['account dependency', `group repair ${ID} --override-breaker 30m`],
    },
  ],
  'zone-failing': {
    group: spreadCattle(ID, 9),
    begin: (world) => {
      failZone(world, ID);
      return {};
    },
    shows: /3 members fail or are silent, all in eu-west-1c/,
    steps: ['evacuate --zone eu-west-1c --reason failing'],
  },
  'one-zone': {
    group: spreadCattle(ID, 3),
    begin: async (world) => {
      for (const { id, subnet } of world.members(ID).slice(1)) {
        fault(world, { kind: 'no-capacity', subnet, forMs: 300_000 });
        world.others.terminate(id);
      }
      await world.advance(3_600);
      return { edit: { 'Repair.Rebalance': true } };
    },
    isNotice: true,
    staysConverged: true,
    standInSeconds: 1_800,
    steps: ['edit Repair.Rebalance'],
  },
  'move-refused': {
    group: cattle('managers', 1, { plugin: 'kubernetes/manager', flavor: { Cluster: ID } }),
    begin: async (world) => {
      const drain = onNodes(
        world,
        /drain/,
        'holdfast: pods could not be moved; 1 remaining: db/postgres-0',
        1,
      );
      fault(world, { kind: 'no-capacity', subnet: 'subnet-2', forMs: 120_000 });
      await start(
        world,
        spreadCattle(ID, 2, {
          plugin: 'kubernetes/worker',
          flavor: { Cluster: ID },
          instance: { Subnets: ['subnet-1', 'subnet-2'] },
          properties: { Repair: { Rebalance: true } },
        }),
      );
      await world.advance(4_800);
      await ageRefusedMoves(world, ID, 22 * 60 + 50);
      return { account: { drain } };
    },
    shows: /stays in eu-west-1a: .*db\/postgres-0/,
    isNotice: true,
    standInSeconds: 1_800,
    steps: ['account drain', 'wait'],
  },
  'zone-avoided': {
    group: spreadCattle(ID, 6, { properties: { Repair: { Grace: '2m' } } }),
    begin: (world) => {
      failZone(world, ID);
      return {};
    },
    isNotice: true,
    steps: ['wait'],
  },
  'spot-reclaimed': {
    group: spreadCattle(ID, 3, { properties: { Spot: { Fallback: 0 } } }),
    begin: async (world) => {
      await reclaimSpot(world, ID, 3);
      return { edit: { 'Spot.Fallback': '100%' } };
    },
    steps: ['edit Spot.Fallback'],
  },
  'managers-unavailable': [
    {
      group: managers,
      begin: async (world, [one, other]) => {
        await start(world, workers);
        // Their agents go offline first, because IAM denies a command to a terminated instance.
        for (const id of [one, other]) world.others.stop(id);
        await world.advance(420);
        for (const id of [one, other]) world.others.terminate(id);
        return { mayLoseData };
      },
      shows: /^app: quorum lost .* as a result: .*health unknown in agents/,
      omits: /SSM agent|destroy-instance/,
      steps: [`flavor recover ${ID}`],
    },
    {
      group: managers,
      begin: async (world, members) => {
        await start(world, workers);
        for (const id of members) world.others.stop(id);
        return { account: { instance: () => members.map((id) => world.others.start(id)) } };
      },
      shows: /^app: cluster stopped .*health unknown in agents/,
      steps: ['account instance'],
    },
  ],
  ...CHURN_STORIES,
  ...FLAPPING_STORIES,
  'retirement-scheduled': {
    group: spreadCattle(ID, 2),
    begin: (world, [id]) => {
      world.others.schedule(id, [
        { code: 'instance-stop', notBefore: world.now() + 86_400_000, description: '' },
      ]);
      return { mayLoseData: () => true };
    },
    event: 'instance.retiring',
    staysConverged: true,
    steps: [`group destroy-instance ${ID}`],
  },
  'reboot-scheduled': {
    group: spreadCattle(ID, 2),
    begin: (world, [id]) => {
      world.others.schedule(id, [
        { code: 'system-reboot', notBefore: world.now() + 7_200_000, description: '' },
      ]);
      return { passes: () => world.others.schedule(id, []) };
    },
    isNotice: true,
    steps: ['wait'],
  },
  'repair-disabled': {
    group: cattle(ID, 2, { properties: { Repair: { Enabled: false } } }),
    begin: (world, [member]) => {
      world.others.impair(member);
      return { mayLoseData };
    },
    steps: [DESTROY],
  },
  'health-unknown': [
    {
      group: etcd,
      begin: (world) => ({ account: { agent: fault(world, { kind: 'command-lost' }) } }),
      steps: ['account agent'],
    },
    {
      group: pets(ID, PET_ADDRESSES, { flavor: { HealthCheck: { HTTP: { Port: 80, Path: '/' } } } }),
      begin: (world, [first, second]) => {
        for (const id of [first, second]) world.software().cutOff(id);
        return { mayLoseData, leaves: 'pet-emptied' };
      },
      steps: ['account agent', `group report-unhealthy ${ID} --now --reason silent`, DESTROY],
    },
  ],
  'target-group-missing': {
    begin: async (world) => {
      const [kept = '', deleted = ''] = ['public', 'preview'].map((name) =>
        world.cloud.elb.createTargetGroup({ name }),
      );
      await start(world, cattle(ID, 2, { instance: { TargetGroupARNs: [kept, deleted] } }));
      world.cloud.elb.deleteTargetGroup(deleted);
      return { edit: { 'Instance.Properties.TargetGroupARNs': [kept] } };
    },
    steps: ['edit Instance.Properties.TargetGroupARNs'],
  },
  'target-group-unused': [
    {
      begin: async (world) => {
        const arn = world.cloud.elb.createTargetGroup({
          name: 'public',
          zones: ['eu-west-1a', 'eu-west-1b'],
        });
        await world.commit(spreadCattle(ID, 3, { instance: { TargetGroupARNs: [arn] } }));
        return { account: { 'load-balancer': () => world.cloud.elb.createTargetGroup({ name: 'public' }) } };
      },
      shows: /enable the zone eu-west-1c on the load balancer .* remove the subnets in eu-west-1c/,
      omits: /SSM|destroy-instance|listener/,
      steps: ['account load-balancer'],
    },
    {
      begin: async (world) => {
        const [blue = '', green = ''] = [true, false].map((attached) =>
          world.cloud.elb.createTargetGroup({ name: attached ? 'blue' : 'green', attached }),
        );
        await start(world, cattle(ID, 2, { instance: { TargetGroupARNs: [blue] } }));
        await world.commit(
          cattle(ID, 2, { run: { ImageId: 'ami-0def' }, instance: { TargetGroupARNs: [green] } }),
        );
        return {};
      },
      shows: 'add a listener rule that forwards to target group green',
      omits: /SSM|destroy-instance/,
      steps: ['account load-balancer', `group rollback ${ID}`],
    },
  ],
  'target-group-failing': ['RegisterTargets', 'DescribeTargetHealth'].map(
    (operation): Ec2Story => ({
      begin: async (world) => {
        const TargetGroupARNs = [world.cloud.elb.createTargetGroup({ name: 'public' })];
        const end = fault(world, { kind: 'throttle', operation });
        await world.commit(cattle(ID, 1, { instance: { TargetGroupARNs } }));
        return { account: { 'target-group': end } };
      },
      omits: /SSM|destroy-instance/,
      steps: ['account target-group'],
    }),
  ),
  'drain-refused': {
    begin: async (world) => {
      const flavor = { StopCommand: { Command: 'systemctl stop app' } };
      await start(world, cattle(ID, 2, { flavor }));
      const end = fault(world, { kind: 'deny', operation: 'SendCommand' });
      await world.commit(cattle(ID, 1, { flavor }));
      return { account: { iam: end } };
    },
    shows: 'ssm:SendCommand is denied',
    steps: ['account iam'],
  },
  'deregistration-refused': {
    begin: async (world) => {
      const TargetGroupARNs = [world.cloud.elb.createTargetGroup({ name: 'public' })];
      await start(world, cattle(ID, 2, { instance: { TargetGroupARNs } }));
      const end = fault(world, { kind: 'throttle', operation: 'DeregisterTargets' });
      await world.commit(cattle(ID, 1, { instance: { TargetGroupARNs } }));
      return { account: { 'target-group': end } };
    },
    shows: 'target group public refuses the deregistration',
    steps: ['account target-group'],
  },
  'instance-hanging': [
    {
      group: pets(ID, ['10.0.1.20']),
      begin: (world, [member]) => {
        fault(world, { kind: 'stuck-shutdown', ms: 240 * 60_000, times: 1 });
        world.others.terminate(member);
        const command = new TerminateInstancesCommand({
          InstanceIds: [member],
          Force: true,
          SkipOsShutdown: true,
        });
        const instance = () => world.cloud.clients('user').ec2.send(command);
        return { account: { instance }, mayLoseData: () => true, leaves: 'pet-replaced' };
      },
      shows: /10.0.1.20 gets no new instance until.* force the termination .* skip its shutdown/,
      event: 'instance.hanging',
      steps: ['account instance'],
    },
    {
      group: web,
      begin: (world, [member]) => {
        fault(world, { kind: 'slow-shutdown', ms: 17 * 60_000, times: 1 });
        world.others.terminate(member);
        return {};
      },
      shows: /instance hanging \(\w+\) since .* EC2 is still shutting down i-/,
      event: 'instance.hanging',
      steps: ['wait'],
    },
  ],
  'check-never-passed': {
    begin: async (world) => {
      const id = world.others.launchForeign({
        tags: { 'infrakit.group': ID, 'infrakit.config.hash': 'old' },
      });
      await world.advance(120);
      world.software().cutOff(id);
      await world.commit(cattle(ID, 1, { flavor: { HealthCheck: { TCP: { Port: 80 } } } }));
      return { mayLoseData };
    },
    shows: 'has never passed the HealthCheck',
    steps: ['account agent', `group restart ${ID}`],
  },
  'instance-stopped': {
    group: web,
    begin: (world, [member]) => {
      world.others.stop(member);
      return { account: { instance: () => world.others.start(member) } };
    },
    steps: ['account instance'],
    except: { ceilings: true },
  },
  'instance-retained': {
    group: cattle(ID, 2, { properties: { Hooks: { BeforeEnd: { Timeout: '1m', OnFailure: 'retain' } } } }),
    begin: async (world, [member]) => {
      await world.api('Group.ReplaceInstances', { ID, Instances: [member] });
      return { mayLoseData };
    },
    shows: 'is retained (BeforeEnd was not answered in time)',
    event: 'instance.retained',
    steps: [DESTROY],
    except: { ceilings: true },
  },
  'termination-refused': [
    {
      group: web,
      begin: async (world, [member]) => {
        world.others.protect(member);
        await world.api('Group.ReplaceInstances', { ID, Instances: [member] });
        return { account: { protection: () => world.others.protect(member, false) }, mayLoseData };
      },
      steps: ['account protection'],
      except: { ceilings: true },
    },
    {
      group: spreadCattle(ID, 3, { run: { DisableApiStop: true } }),
      begin: async (world, [member]) => {
        await world.api('Group.ReplaceInstances', { ID, Instances: [member] });
        return { account: { protection: () => world.others.protect(member, false) }, mayLoseData };
      },
      shows: 'remove the stop protection of',
      steps: ['account protection'],
      except: { ceilings: true },
    },
  ],
  'tags-lost': {
    group: web,
    begin: (world, members) => {
      for (const { id, tags } of world.members(ID)) world.others.untag(id, Object.keys(tags));
      const tags = () =>
        members.map((id) => world.others.tag(id, { 'holdfast.stack': 'holdfast-a', 'infrakit.group': ID }));
      return { account: { tags } };
    },
    shows: /holdfast.stack=holdfast-a and infrakit.group=app on i-\w+ i-\w+ i-\w+/,
    steps: ['account tags'],
  },
  'no-logical-id': {
    begin: async (world) => {
      const id = world.others.launchForeign({ tags: { 'infrakit.group': ID, 'infrakit.logical_id': 'one' } });
      await world.advance(120);
      await world.commit(pets(ID, ['one']));
      // The tag is lost between the commit and the adoption.
      world.others.untag(id, ['infrakit.logical_id']);
      return { mayLoseData };
    },
    steps: [DESTROY],
  },
  'instance-missing': [
    {
      begin: async (world) => {
        const passes = fault(world, { kind: 'read-lag', operation: 'DescribeInstances', ms: 86_400_000 });
        await world.commit(cattle(ID, 1));
        return { passes };
      },
      steps: ['wait'],
    },
    {
      onPlugin: ({ plugin }) => {
        plugin.wrong.lists = 'nothing';
        return { passes: () => Object.assign(plugin.wrong, { lists: undefined }) };
      },
      steps: ['wait'],
    },
  ],
  'duplicate-instance': {
    onPlugin: ({ plugin, lose }) => {
      const twin = plugin.create(plugin.machines[0]?.tags ?? {}, 'vm-000');
      return { account: { instance: () => lose(twin.id) }, mayLoseData };
    },
    steps: ['account instance'],
  },
};
