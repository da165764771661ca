import type { SpecDocument } from '../../../lib/app/api-types.js';
import { groupId, instanceId } from '../../../lib/core/base/ids.js';
import type { JsonObject } from '../../../lib/core/base/json.js';
import { launchCheckEnvironment } from '../../../lib/core/deployment.js';
import { DIVERGED_AFTER_MS } from '../../../lib/core/group/group-status.js';
import { addNetworkInterfaceToAccount } from '../../../lib/local/ec2/add-to-world.js';
import { fillQueue } from '../../../lib/local/sqs/fill-queue.js';
import { queueUrl } from '../../../lib/local/sqs/local-sqs.js';
import { cattle, PET_ADDRESSES, pets } from '../../support/scenario/scenario-specs.js';
import { HOOK_FUNCTION, OWN_INTERFACES } from '../../support/scenario/scenario-template.js';
import { START, type World } from '../../support/world.js';
import type { Work } from './work.js';

type More = NonNullable<Parameters<typeof cattle>[2]>;

const NEW = 'ami-0def';
const ALIAS = 'resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64';
const LOAD = { namespace: 'App', metric: 'Load', dimensions: {} };
const CHECKED = { HealthCheck: { TCP: { Port: 80 } }, StopCommand: { Command: 'systemctl stop app' } };
const Repair = { Grace: '3m' };

const anyOf = (...parts: readonly string[]) => new RegExp(parts.join('|'));
const REPLACING = 'ec2:(Run|Terminate)Instances|ec2:DescribeInstanceStatus';
const ROLLING = `${REPLACING}|reconcile events:PutEvents|states:StartExecution`;
const RUN_COMMAND = 'ssm:(SendCommand|DescribeInstanceInformation|\\w+CommandInvocation)';

/** The table, the wake queue and EC2's list of instances. */
export const ALWAYS_NEEDED = /dynamodb:|(reconcile|sweep) (sqs:SendMessage|ec2:DescribeInstances)$/;

/** The resources that the groups name. */
export const furnish = (world: World): void => {
  const { cloud } = world;
  for (const name of ['service', 'checked', 'load'])
    cloud.elb.createTargetGroup({ name, deregistrationDelaySeconds: 10 });
  cloud.cloudwatch.setMetric(LOAD, 50);
  for (const alarm of ['errors', 'busy']) cloud.cloudwatch.setAlarm(alarm, 'OK');
  fillQueue(cloud.sqs, 'jobs', 0);
  for (const [n, id] of OWN_INTERFACES.entries())
    cloud.ec2.changeWorld((it) => addNetworkInterfaceToAccount(it, { id, address: `10.0.1.${200 + n}` }));
  const completeHook = async (event: unknown) => {
    const { group: ID, instance: Instance, hook: Hook, token: Token } = Object(event).detail;
    await world.apiWithin('Group.CompleteHook', { ID, Instance, Hook, Token, Result: 'done' });
  };
  cloud.registerFunction('save-logs', completeHook, { timeoutSeconds: 60 });
};

const arnOf = (world: World, name: string): string =>
  world.cloud.elb.targetGroups().find((it) => it.name === name)?.arn ?? '';
const running = (id: string, world: World) =>
  world.members(id).filter(({ state, tags }) => state === 'running' && !tags['holdfast.warm']);
const runs =
  (count: number): Work['isDone'] =>
  (id, world) =>
    running(id, world).length === count;
const hasReplaced =
  (count: number): Work['isDone'] =>
  (id, world, members) =>
    running(id, world).length === members.length &&
    running(id, world).filter((it) => !members.includes(it.id)).length === count;

const withSnapshots = (id: string) =>
  pets(id, ['a'], { properties: { Backup: { Snapshots: { Every: '10m', Keep: 1 } } } });
const snapshotsOf = (id: string, world: World) =>
  world.cloud.ec2.snapshots().filter(({ tags }) => tags['infrakit.group'] === id);

const rollout = (size: number, spec: (id: string, run: More['run'] & object, world: World) => SpecDocument) =>
  ({
    before: (id, world) => spec(id, {}, world),
    begin: (id, world) => world.commit(spec(id, { ImageId: NEW }, world)),
    isDone: hasReplaced(size),
    terminates: size,
    rolls: 'plain',
  }) satisfies Work;

const destroy = (more: More) =>
  ({
    before: (id) => cattle(id, 1, more),
    begin: (ID, world) => world.api('Group.Destroy', { ID }),
    isDone: async (id, world) =>
      world.members(id).length === 0 && (await world.record(id)).watch === 'destroyed',
    terminates: 1,
  }) satisfies Work;

const scaling = (id: string, Scaling: JsonObject, instance?: More['instance']) =>
  cattle(id, 1, { instance, properties: { Scaling: { Min: 1, Max: 2, ...Scaling } } });
const METRIC = { Metric: { Namespace: 'App', Name: 'Load', Stat: 'Sum' }, PerInstance: 100 };
const otherLoads = (world: World): JsonObject[] => [
  { Queue: queueUrl('jobs'), PerInstance: 10 },
  { TargetGroup: arnOf(world, 'load'), RequestsPerMinute: 100 },
];

/** Every cell plays these. */
export const BASIC_WORKS: Readonly<Record<string, Work>> = {
  repair: {
    needs: anyOf(REPLACING),
    before: (id) => cattle(id, 2, { properties: { Repair } }),
    begin: (_, world, [first = '']) => world.others.impair(first),
    isDone: hasReplaced(1),
    terminates: 1,
  },
  'scale-out': {
    needs: /RunInstances|GetMetricData/,
    before: (id) => scaling(id, { Track: [METRIC] }),
    begin: (_, world) => world.cloud.cloudwatch.setMetric(LOAD, 180),
    isDone: runs(2),
  },
  rollout: {
    needs: anyOf(ROLLING),
    ...rollout(2, (id, run) => cattle(id, 2, { run, properties: { Alarm: 'ImageId' in run } })),
  },
  destroy: { needs: /TerminateInstances/, ...destroy({}) },
};

const withDisk = (id: string, VolumeSize: number, ids: readonly string[]) =>
  pets(id, ids, { instance: { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize } } } } });

const withInstance = (
  ID: string,
  Allocation: JsonObject,
  Properties: JsonObject,
  more: JsonObject,
): SpecDocument => ({
  ID,
  Properties: {
    Allocation,
    Instance: { Plugin: 'aws/ec2-instance', Properties },
    Flavor: { Plugin: 'vanilla' },
    ...more,
  },
});

/** Documents whose commits together read everything that a commit can. */
const DOCUMENTS: Readonly<Record<string, (id: string, world: World, eni: string) => SpecDocument>> = {
  types: (id) =>
    withInstance(
      id,
      { Size: 1 },
      {
        RunInstancesInput: {
          ImageId: ALIAS,
          LaunchTemplate: { LaunchTemplateName: 'web' },
          SubnetId: 'subnet-1',
        },
        InstanceRequirements: {
          VCpuCount: { Min: 2, Max: 2 },
          MemoryMiB: { Min: 8192, Max: 8192 },
          AllowedInstanceTypes: ['m6i.*'],
        },
      },
      { Spot: {}, Refresh: '1d' },
    ),
  pet: (id, _, eni) =>
    withInstance(
      id,
      { LogicalIDs: ['a'] },
      {
        RunInstancesInput: { ImageId: ALIAS, InstanceType: 't3.small', KeyName: 'holdfast' },
        NetworkInterfaceIds: { a: eni },
        Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 10 } } },
      },
      { Refresh: '1d' },
    ),
  loads: (id, world) =>
    cattle(id, 1, {
      instance: { TargetGroupARNs: [arnOf(world, 'load')] },
      properties: {
        Scaling: { Min: 1, Max: 1, Track: [METRIC, ...otherLoads(world)] },
        Updating: { Alarms: ['errors'] },
      },
    }),
};

const LAUNCHING = /RunInstances|reconcile ec2:\w+Volume|config-uploaded/;
const DAY_MS = 86_400_000;

const commits = Object.entries(DOCUMENTS).flatMap(([name, spec]): [string, Work][] => [
  [
    `commit-${name}`,
    {
      needs: LAUNCHING,
      begin: (id, world) => world.commit(spec(id, world, OWN_INTERFACES[0])),
      isDone: runs(1),
    },
  ],
  [
    `upload-${name}`,
    {
      needs: LAUNCHING,
      begin: (id, world) =>
        world.upload(`groups/${id}.json`, JSON.stringify(spec(id, world, OWN_INTERFACES[1]))),
      isDone: runs(1),
    },
  ],
]);

const refreshes = Object.entries(DOCUMENTS)
  .slice(0, 2)
  .map(([name, spec]): [string, Work] => [
    `refresh-${name}`,
    {
      needs: anyOf(ROLLING, 'reconcile (ec2:(Describe|Get|Attach)|ssm:GetParameters)'),
      before: (id, world) => spec(id, world, OWN_INTERFACES[2]),
      begin: async (id, world) => {
        world.cloud.ec2.changeWorld((it) => ({
          ...it,
          images: [
            ...it.images,
            ...it.images.filter((one) => one.id === NEW).map((one) => ({ ...one, id: 'ami-0fff' })),
          ],
        }));
        const { id: group, intent, lookedUp } = await world.record(id);
        await world.plane.store.command(
          group,
          { lookedUp: lookedUp && { ...lookedUp, at: lookedUp.at - 2 * DAY_MS } },
          { intent },
        );
      },
      isDone: hasReplaced(1),
      terminates: 1,
    },
  ]);

const workers = rollout(2, (id, run) =>
  cattle(id, 2, { run, plugin: 'swarm/worker', flavor: { Cluster: 'work' } }),
);
const watchingAlarm = (id: string, run: More['run']) =>
  cattle(id, 1, { run, properties: { Updating: { Alarms: ['errors'] } } });
const hook = { Timeout: '30m', Function: HOOK_FUNCTION };

/** A cell also plays the first few of these that make its call. */
export const FEATURE_WORKS: Readonly<Record<string, Work>> = {
  service: {
    ...rollout(2, (id, run, world) =>
      cattle(id, 2, {
        run,
        flavor: CHECKED,
        instance: { TargetGroupARNs: [arnOf(world, id)] },
        properties: { Updating: { Alarms: ['errors'], DrainTimeout: '2m' } },
      }),
    ),
    needs: anyOf(ROLLING, RUN_COMMAND, 'elasticloadbalancing:', 'reconcile cloudwatch:DescribeAlarms'),
    rolls: 'drained',
  },
  checked: {
    needs: anyOf(REPLACING, RUN_COMMAND, 'elasticloadbalancing:'),
    before: (id, world) =>
      cattle(id, 2, {
        flavor: CHECKED,
        instance: { TargetGroupARNs: [arnOf(world, id)] },
        properties: { Repair },
      }),
    begin: (_, world, [first = '']) => world.software().kill(first),
    isDone: hasReplaced(1),
    terminates: 1,
  },
  cluster: {
    ...rollout(3, (id, run) =>
      pets(
        id,
        PET_ADDRESSES.map((it) => it.replace('.2', '.22')),
        { plugin: 'etcd', run },
      ),
    ),
    needs: anyOf(ROLLING, RUN_COMMAND, 'GetParametersByPath'),
    rolls: 'drained',
  },
  'cluster-destroy': {
    needs: /TerminateInstances|reconcile (ssm:|cloudwatch:DeleteAlarms)/,
    ...destroy({ plugin: 'swarm/manager', flavor: { Cluster: 'old' }, properties: { Alarm: true } }),
  },
  diagnosis: {
    before: (id) => cattle(id, 1, { plugin: 'swarm/manager', flavor: { Cluster: 'asked' } }),
    begin: (ID, world) => world.api('Flavor.Healthy', { ID }),
    isDone: runs(1),
  },
  hooks: {
    ...rollout(1, (id, run) =>
      cattle(id, 1, { run, properties: { Hooks: { BeforeService: hook, BeforeEnd: hook } } }),
    ),
    needs: anyOf(ROLLING, 'lambda:InvokeFunction'),
  },
  queue: {
    needs: /RunInstances|GetQueueAttributes/,
    before: (id, world) =>
      scaling(
        id,
        { Track: otherLoads(world), Rules: [{ Alarm: 'busy', Change: '+1' }] },
        { TargetGroupARNs: [arnOf(world, 'load')] },
      ),
    begin: (_, world) => fillQueue(world.cloud.sqs, 'jobs', 20),
    isDone: runs(2),
  },
  volumes: {
    needs: /RunInstances|Volume/,
    before: (id) => withDisk(id, 10, ['a']),
    begin: (id, world) => world.commit(withDisk(id, 20, ['a', 'b'])),
    isDone: (id, world) =>
      world.cloud.ec2.volumes().filter((it) => it.tags['infrakit.group'] === id && it.state === 'in-use')
        .length === 2,
  },
  expiry: {
    needs: /CreateSnapshots/,
    prepare: async (world) => {
      await world.commit(withSnapshots('expiry'));
      await world.advance(13 * 60);
    },
    begin: () => {},
    // The first set expires after the third has completed, which no work waits for.
    isDone: (id, world) =>
      snapshotsOf(id, world).some(({ at, state }) => at > START + 15 * 60_000 && state === 'completed'),
  },
  snapshot: {
    needs: anyOf(ROLLING, 'Snapshots'),
    before: (id) => pets(id, ['a']),
    begin: (id, world) => world.commit(pets(id, ['a'], { run: { ImageId: NEW } })),
    isDone: hasReplaced(1),
    terminates: 1,
  },
  'down-pet': {
    needs: /CreateSnapshot$|DescribeVolumes/,
    before: (id) =>
      pets(id, ['a'], {
        run: { InstanceType: 'c5.large' },
        instance: { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 10 } } } },
      }),
    begin: (_, world, [first = '']) => {
      world.faults.add({ kind: 'no-capacity', instanceType: 'c5.large' });
      world.others.terminate(first);
    },
    // The shortage ends with the fault, and a pet that has returned needs no such set.
    isDone: (id, world, members) =>
      hasReplaced(1)(id, world, members) ||
      snapshotsOf(id, world).some(({ description }) => description?.startsWith('replacement/')),
  },
  restore: {
    needs: anyOf(REPLACING, 'Volume|CreateTags'),
    givesUp: true,
    before: (id) => withDisk(id, 10, ['a']),
    begin: (ID, world) => {
      const { id } = world.cloud.ec2.volumes().find(({ tags }) => tags['infrakit.group'] === ID) ?? {
        id: '',
      };
      return world.api('Volume.Restore', { ID, From: [world.others.snapshotVolume(id)] });
    },
    isDone: (id, world) =>
      world.cloud.ec2
        .volumes()
        .some((it) => it.tags['infrakit.group'] === id && it.snapshot && it.state === 'in-use'),
    terminates: 1,
  },
  warm: {
    startsWarm: true,
    needs: /(Run|Start)Instances|DeleteTags/,
    before: (id) => cattle(id, 1, { properties: { Warm: { Size: 1 } } }),
    begin: (ID, world) => world.api('Group.SetSize', { ID, Size: 2 }),
    isDone: runs(2),
  },
  tags: {
    needs: /CreateTags|DescribeVolumes/,
    before: (id) => cattle(id, 1),
    begin: (id, world) => world.commit(cattle(id, 1, { properties: { Tags: { team: 'a' } } })),
    isDone: (id, world) => world.members(id).every(({ tags }) => tags.team === 'a'),
  },
  interruption: {
    needs: /RunInstances/,
    before: (id) => cattle(id, 1, { properties: { Spot: {} } }),
    begin: (_, world, [first = '']) => world.others.interruptSpot(first),
    isDone: hasReplaced(1),
    terminates: 1,
  },
  workers: {
    ...workers,
    needs: anyOf(ROLLING, RUN_COMMAND, 'GetParametersByPath'),
    prepare: (world) =>
      world.commit(cattle('managers', 1, { plugin: 'swarm/manager', flavor: { Cluster: 'work' } })),
    begin: async (ID, world) => {
      await world.api('Flavor.Healthy', { ID });
      await workers.begin(ID, world);
    },
  },
  'long-output': {
    prepare: ({ cloud, software }) =>
      cloud.ssm.useNodes({
        managed: software().managed,
        runOnNode: async (...command) => {
          const result = await software().runOnNode(...command);
          return typeof result === 'object'
            ? { ...result, stderr: result.stderr.padEnd(3_000, '.') }
            : result;
        },
      }),
    needs: anyOf(REPLACING, RUN_COMMAND),
    before: (id) => cattle(id, 2, { flavor: CHECKED, properties: { Repair } }),
    begin: async (ID, world, [first = '']) => {
      await world.api('Flavor.Healthy', { ID });
      world.software().kill(first);
    },
    isDone: hasReplaced(1),
    terminates: 1,
  },
  'warm-stop': {
    needs: /StopInstances/,
    before: (id) => cattle(id, 1, { properties: { Warm: { Size: 1 } } }),
    begin: (id, world) =>
      world.others.start(world.members(id).find(({ state }) => state === 'stopped')?.id ?? ''),
    isDone: (id, world) => world.members(id).some(({ state }) => state === 'stopped'),
  },
  named: {
    needs: anyOf(REPLACING),
    before: (id) => pets(id, ['a'], { run: { KeyName: 'holdfast' } }),
    begin: async (ID, world, Instances) => {
      await world.api('Flavor.Healthy', { ID });
      await world.api('Group.ReplaceInstances', { ID, Instances: [...Instances] });
    },
    isDone: hasReplaced(1),
    terminates: 1,
  },
  'launch-check': {
    before: (id) => cattle(id, 1, { run: { KeyName: 'holdfast' } }),
    begin: (group, { cloud, plane }) => {
      plane.redeploy(launchCheckEnvironment());
      cloud.lambda.invokeLater(plane.functionName('reconcile'), {
        Records: [{ body: JSON.stringify({ group, checksLaunch: true }) }],
      });
    },
    isDone: runs(1),
  },
  'upload-rollout': {
    ...rollout(1, watchingAlarm),
    needs: anyOf(ROLLING, 'config-uploaded', 'reconcile cloudwatch:DescribeAlarms'),
    begin: (id, world) =>
      world.upload(`groups/${id}.json`, JSON.stringify(watchingAlarm(id, { ImageId: NEW }))),
  },
  'flagged-volume': {
    needs: anyOf(REPLACING, 'ModifyInstanceAttribute', 'reconcile ec2:(Describe|Attach)Volume'),
    before: (id) => withDisk(id, 10, ['a']),
    begin: (ID, world, Instances) => {
      for (const { id, attachment } of world.cloud.ec2.volumes())
        if (attachment?.instance === Instances[0]) world.others.deleteOnTermination(id);
      return world.api('Group.ReplaceInstances', { ID, Instances: [...Instances] });
    },
    isDone: (id, world, members) =>
      hasReplaced(1)(id, world, members) &&
      world.cloud.ec2.volumes().some((it) => it.tags['infrakit.group'] === id && it.state === 'in-use'),
    terminates: 1,
  },
  // The next three works reach calls that are made only after a race or another failure.
  'overtaken-event': {
    needs: /RunInstances/,
    before: (id) => cattle(id, 1),
    begin: (id, world, [first = '']) => {
      const unhook = world.before(async ({ function: name, operation }) => {
        if (name !== 'instance-changed' || operation !== 'UpdateItem') return;
        unhook();
        await world.plane.store.setTold(groupId(id), instanceId(first), {
          state: 'shutting-down',
          at: world.now() + 1,
        });
      });
      world.others.terminate(first);
    },
    isDone: hasReplaced(1),
  },
  'brief-denials': {
    ...rollout(1, watchingAlarm),
    needs: anyOf(ROLLING, 'reconcile cloudwatch:DescribeAlarms'),
    begin: (id, { faults, commit }) => {
      faults.add({ kind: 'deny', operation: 'StartExecution', times: 1 });
      faults.add({ kind: 'deny', operation: 'DescribeInstanceStatus', function: 'sweep', times: 1 });
      return commit(watchingAlarm(id, { ImageId: NEW }));
    },
  },
  diverged: {
    prepare: async (world) => {
      world.faults.add({ kind: 'no-capacity', instanceType: 'm5.large' });
      await world.commit(cattle('short', 1, { run: { InstanceType: 'm5.large' } }));
      await world.advance(DIVERGED_AFTER_MS / 1000 - 5 * 60);
    },
    begin: () => {},
    isDone: () => true,
  },
  ...Object.fromEntries([...commits, ...refreshes]),
};
