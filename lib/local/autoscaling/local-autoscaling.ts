import {
  type AttachInstancesCommandInput,
  AutoScalingServiceException,
  type CreateAutoScalingGroupCommandInput,
  type CreateLaunchConfigurationCommandInput,
  type CreateOrUpdateTagsCommandInput,
  type DeleteTagsCommandInput,
  type DescribeAutoScalingGroupsCommandInput,
  type DescribeLaunchConfigurationsCommandInput,
  type DescribeNotificationConfigurationsCommandInput,
  type DescribePoliciesCommandInput,
  type DescribeScheduledActionsCommandInput,
  type DetachInstancesCommandInput,
  type PutLifecycleHookCommandInput,
  type PutNotificationConfigurationCommandInput,
  type PutScalingPolicyCommandInput,
  type PutScheduledUpdateGroupActionCommandInput,
  type ResumeProcessesCommandInput,
  type SuspendProcessesCommandInput,
  type UpdateAutoScalingGroupCommandInput,
} from '@aws-sdk/client-auto-scaling';
import type { LocalCloudWatch } from '../cloudwatch/local-cloudwatch.js';
import type { PersistableState } from '../disk/persist.js';
import type { LocalEc2 } from '../ec2/index.js';
import type { LocalElb } from '../elb/local-elb.js';
import { dispatchOperations } from '../operations.js';
import { localArnOf } from '../place.js';
import type { SdkOperationHandler } from '../route-client.js';
import type { LocalClock } from '../time/clock.js';
import { describeScalingGroup } from './described-group.js';
import { scaleToDesiredCapacity } from './keep-size.js';
import {
  ASG_NAME_TAG,
  membersCountingForCapacity,
  type ScalingGroup,
  type ScalingGroupMember,
} from './scaling-group.js';

export interface LocalAutoScaling extends PersistableState {
  readonly answer: SdkOperationHandler;
  groups(): readonly ScalingGroup[];
}

export interface AutoScalingDependencies {
  readonly clock: LocalClock;
  readonly ec2: LocalEc2;
  readonly elb: LocalElb;
  readonly cloudwatch: Pick<LocalCloudWatch, 'alarms'>;
  /** Called after every change of state, before the call that caused it returns. */
  readonly changed?: () => void;
  readonly pageSize?: number | undefined;
}

const DEFAULT_PAGE_SIZE = 2;
/** The limit of DetachInstances and AttachInstances: "You can specify up to 20 instances." */
const MAX_INSTANCES_PER_ATTACH = 20;

/** The processes that are suspended or resumed when a request names none. */
const PROCESSES = [
  ...['Launch', 'Terminate', 'AddToLoadBalancer', 'AlarmNotification', 'AZRebalance'],
  ...['HealthCheck', 'InstanceRefresh', 'ReplaceUnhealthy', 'ScheduledActions'],
];

/**
 * Emulates EC2 Auto Scaling: groups keep their size, and instances can be detached and attached. Policies and schedules
 * are stored, but never change a size. Sources: the SDK's documentation, and "Detach EC2 instances" and "Attach EC2
 * instances" in the user guide.
 */
export function localAutoScaling(world: AutoScalingDependencies): LocalAutoScaling {
  const { clock, ec2, elb, pageSize = DEFAULT_PAGE_SIZE } = world;
  const groups = new Map<string, ScalingGroup>();
  /** Only launch configurations that a group uses survive a restart. */
  const configurations = new Map<string | undefined, CreateLaunchConfigurationCommandInput>();

  const find = (name: string | undefined): ScalingGroup => {
    const group = groups.get(name ?? '');
    if (group === undefined) throw refused('AutoScalingGroup name not found - null');
    const members = group.members.filter(
      ({ detachedUntil }) => detachedUntil === undefined || clock.now() < detachedUntil,
    );
    return { ...group, members };
  };
  const put = (group: ScalingGroup): ScalingGroup => {
    const settled = scaleToDesiredCapacity(group, ec2);
    groups.set(group.name, settled);
    world.changed?.();
    return settled;
  };
  const targetGroupsOf = ({ settings }: ScalingGroup) => settings.TargetGroupARNs ?? [];
  const targets = (
    group: ScalingGroup,
    operation: 'RegisterTargets' | 'DeregisterTargets',
    ids: readonly string[],
  ) =>
    Promise.all(
      targetGroupsOf(group).map((TargetGroupArn) =>
        elb.answer(operation, { TargetGroupArn, Targets: ids.map((Id) => ({ Id })) }),
      ),
    );
  const groupOf = (id: string) =>
    [...groups.values()].find((group) =>
      membersCountingForCapacity(group).some((member) => member.id === id),
    );

  ec2.onBoot(async ({ id }) => {
    const group = groupOf(id);
    if (group !== undefined && !group.suspended.includes('AddToLoadBalancer'))
      await targets(group, 'RegisterTargets', [id]);
  });
  ec2.onHalt(({ id }) => {
    const group = groupOf(id);
    if (group === undefined || ['HealthCheck', 'ReplaceUnhealthy'].some((it) => group.suspended.includes(it)))
      return;
    clock.at(clock.now(), () => {
      const now = find(group.name);
      put({ ...now, members: now.members.filter((member) => member.id !== id) });
    });
  });

  const create = (input: CreateAutoScalingGroupCommandInput) => {
    const { AutoScalingGroupName: name = '', MinSize: min = 0, MaxSize: max = 0 } = input;
    if (groups.has(name)) throw refused(`AutoScalingGroup by this name already exists`, 'AlreadyExists');
    const desired = input.DesiredCapacity ?? min;
    const configuration = configurations.get(input.LaunchConfigurationName);
    if (input.LaunchConfigurationName !== undefined && configuration === undefined)
      throw refused(`Launch configuration name not found - ${input.LaunchConfigurationName}`);
    put({
      ...{ name, createdAt: clock.now(), settings: input, min, max, desired },
      ...(configuration && { configuration }),
      ...{ suspended: [], members: [], policies: [], schedules: [], hooks: [] },
    });
    return {};
  };

  /**
   * Updates a group. A desired capacity that is not given follows the new limits: "If you specify a new value for MinSize without …
   * DesiredCapacity, and the new MinSize is larger than the current size …"
   */
  const update = (input: UpdateAutoScalingGroupCommandInput) => {
    const group = find(input.AutoScalingGroupName);
    const { MinSize: min = group.min, MaxSize: max = group.max, DesiredCapacity, ...settings } = input;
    const desired = DesiredCapacity ?? Math.min(max, Math.max(min, group.desired));
    if (min > max) throw refused(`Max bound, ${max}, must be greater than or equal to min bound, ${min}`);
    if (desired < min || desired > max)
      throw refused(
        `Desired capacity:${desired} must be between the specified min size:${min} and max size:${max}`,
      );
    put({
      ...group,
      settings: { ...group.settings, ...settings } as typeof group.settings,
      min,
      max,
      desired,
    });
    return {};
  };

  const describe = ({ AutoScalingGroupNames, NextToken }: DescribeAutoScalingGroupsCommandInput) => {
    const wanted = [...groups.keys()].filter((name) => AutoScalingGroupNames?.includes(name) ?? true);
    const { items, ...next } = page(wanted, NextToken, pageSize);
    return { AutoScalingGroups: items.map((name) => describeScalingGroup(find(name), ec2)), ...next };
  };

  const detach = async (input: DetachInstancesCommandInput) => {
    const group = find(input.AutoScalingGroupName);
    const ids = limited(input.InstanceIds);
    const stranger = ids.find((id) => !membersCountingForCapacity(group).some((member) => member.id === id));
    if (stranger !== undefined)
      throw refused(`The instance ${stranger} is not part of Auto Scaling group ${group.name}.`);
    const unready = ids.find((id) => ec2.instance(id)?.state !== 'running');
    if (unready !== undefined) throw refused(`The instance ${unready} is not in InService or Standby.`);
    const desired = group.desired - (input.ShouldDecrementDesiredCapacity ? ids.length : 0);
    if (desired < group.min)
      throw refused(
        `AutoScalingGroup ${group.name} has min-size=${group.min}, max-size=${group.max}, and desired-size=${group.desired}. To detach ${ids.length} instances, please update the AutoScalingGroup sizes appropriately.`,
      );
    await targets(group, 'DeregisterTargets', ids);
    for (const id of ids) ec2.others.untag(id, [ASG_NAME_TAG]);
    // A detached instance stays listed for the deregistration delay. AWS: "If connection draining (deregistration delay) is enabled
    // …, Amazon EC2 Auto Scaling waits for in-flight requests to complete."
    const delays = elb
      .targetGroups()
      .flatMap(({ arn, attached, deregistrationDelaySeconds }) =>
        attached && targetGroupsOf(group).includes(arn) ? [deregistrationDelaySeconds] : [],
      );
    const detachedUntil = clock.now() + Math.max(0, ...delays) * 1000;
    put({
      ...group,
      desired,
      members: group.members.map((it) => (ids.includes(it.id) ? { ...it, detachedUntil } : it)),
    });
    return { Activities: [] };
  };

  const attach = async (input: AttachInstancesCommandInput) => {
    const group = find(input.AutoScalingGroupName);
    const ids = limited(input.InstanceIds);
    const { images, subnets } = ec2.world();
    const places = subnets.filter(({ id }) => group.settings.VPCZoneIdentifier?.split(',').includes(id));
    // User Guide, "Attach EC2 instances": the criteria that an instance must meet.
    for (const id of ids) {
      const instance = ec2.instance(id);
      if (instance?.state !== 'running')
        throw refused(`Invalid Instance ID(s): [${id}] specified: it is not running`);
      if (!images.some((image) => image.id === instance.imageId))
        throw refused(`The AMI ${instance.imageId} of instance ${id} does not exist.`);
      if (!places.some(({ zone }) => zone === instance.zone))
        throw refused(`Instance ${id} is not in an Availability Zone of the Auto Scaling group.`);
      if (targetGroupsOf(group).length > 0 && !places.some(({ vpc }) => vpc === instance.vpc))
        throw refused(`Instance ${id} is not in the VPC of the load balancer.`);
      if (groupOf(id) !== undefined)
        throw refused(`Instance ${id} is already part of an Auto Scaling group.`);
    }
    if (group.suspended.includes('Launch'))
      throw refused('Instances cannot be attached while the process Launch is suspended.');
    const desired = group.desired + ids.length;
    if (desired > group.max)
      throw refused(
        `AutoScalingGroup ${group.name} has min-size=${group.min}, max-size=${group.max}, and desired-size=${group.desired}. To attach ${ids.length} more instances, please update the AutoScalingGroup sizes appropriately.`,
      );
    for (const id of ids) ec2.others.tag(id, { [ASG_NAME_TAG]: group.name });
    put({ ...group, desired, members: [...group.members, ...ids.map((id): ScalingGroupMember => ({ id }))] });
    await targets(group, 'RegisterTargets', ids);
    return {};
  };

  const suspend = ({ AutoScalingGroupName, ScalingProcesses = PROCESSES }: SuspendProcessesCommandInput) => {
    const group = find(AutoScalingGroupName);
    put({ ...group, suspended: [...new Set([...group.suspended, ...ScalingProcesses])] });
    return {};
  };
  const resume = ({ AutoScalingGroupName, ScalingProcesses = PROCESSES }: ResumeProcessesCommandInput) => {
    const group = find(AutoScalingGroupName);
    put({ ...group, suspended: group.suspended.filter((it) => !ScalingProcesses.includes(it)) });
    return {};
  };

  const tag = ({ Tags = [] }: CreateOrUpdateTagsCommandInput) => {
    for (const { ResourceId, Key, Value = '', PropagateAtLaunch = false } of Tags) {
      const group = find(ResourceId);
      const others = (group.settings.Tags ?? []).filter((known) => known.Key !== Key);
      put({
        ...group,
        settings: { ...group.settings, Tags: [...others, { Key, Value, PropagateAtLaunch }] },
      });
    }
    return {};
  };
  const untag = ({ Tags = [] }: DeleteTagsCommandInput) => {
    for (const { ResourceId, Key } of Tags) {
      const group = find(ResourceId);
      const left = (group.settings.Tags ?? []).filter((known) => known.Key !== Key);
      put({ ...group, settings: { ...group.settings, Tags: left } });
    }
    return {};
  };

  const putPolicy = (input: PutScalingPolicyCommandInput) => {
    const group = find(input.AutoScalingGroupName);
    const others = group.policies.filter(({ PolicyName }) => PolicyName !== input.PolicyName);
    const PolicyARN = localArnOf(
      'autoscaling',
      `scalingPolicy:1:autoScalingGroupName/${group.name}:policyName/${input.PolicyName}`,
    );
    put({
      ...group,
      policies: [...others, { PolicyType: 'SimpleScaling', Enabled: true, ...input, PolicyARN }],
    });
    return { PolicyARN, Alarms: [] };
  };
  /** Returns a scaling policy's alarms: those that have the policy as one of their actions. */
  const alarmsOf = (policy: string) =>
    world.cloudwatch
      .alarms()
      .flatMap(({ definition: { AlarmName, AlarmActions = [] } }) =>
        AlarmActions.includes(policy) ? [{ AlarmName }] : [],
      );
  const describePolicies = ({ AutoScalingGroupName, NextToken }: DescribePoliciesCommandInput) => {
    const { items, ...next } = page(find(AutoScalingGroupName).policies, NextToken, pageSize);
    return {
      ScalingPolicies: items.map((policy) => ({ ...policy, Alarms: alarmsOf(policy.PolicyARN ?? '') })),
      ...next,
    };
  };

  const putSchedule = (input: PutScheduledUpdateGroupActionCommandInput) => {
    const group = find(input.AutoScalingGroupName);
    const others = group.schedules.filter((it) => it.ScheduledActionName !== input.ScheduledActionName);
    put({ ...group, schedules: [...others, input] });
    return {};
  };
  const describeSchedules = ({ AutoScalingGroupName, NextToken }: DescribeScheduledActionsCommandInput) => {
    const { items, ...next } = page(find(AutoScalingGroupName).schedules, NextToken, pageSize);
    return { ScheduledUpdateGroupActions: items, ...next };
  };

  const putHook = (input: PutLifecycleHookCommandInput) => {
    const group = find(input.AutoScalingGroupName);
    const others = group.hooks.filter((it) => it.LifecycleHookName !== input.LifecycleHookName);
    const defaults = { HeartbeatTimeout: 3600, GlobalTimeout: 172_800, DefaultResult: 'ABANDON' };
    put({ ...group, hooks: [...others, { ...defaults, ...input }] });
    return {};
  };

  const putNotification = ({
    AutoScalingGroupName,
    TopicARN,
    NotificationTypes = [],
  }: PutNotificationConfigurationCommandInput) => {
    const group = find(AutoScalingGroupName);
    const others = (group.notifications ?? []).filter((it) => it.TopicARN !== TopicARN);
    const added = NotificationTypes.map((NotificationType) => ({
      AutoScalingGroupName,
      TopicARN,
      NotificationType,
    }));
    put({ ...group, notifications: [...others, ...added] });
    return {};
  };
  const describeNotifications = ({
    AutoScalingGroupNames = [...groups.keys()],
    NextToken,
  }: DescribeNotificationConfigurationsCommandInput) => {
    const all = AutoScalingGroupNames.flatMap((name) => groups.get(name)?.notifications ?? []);
    const { items, ...next } = page(all, NextToken, pageSize);
    return { NotificationConfigurations: items, ...next };
  };

  const createConfiguration = (input: CreateLaunchConfigurationCommandInput) => {
    if (configurations.has(input.LaunchConfigurationName))
      throw refused('Launch Configuration by this name already exists', 'AlreadyExists');
    configurations.set(input.LaunchConfigurationName, input);
    return {};
  };
  const describeConfigurations = ({
    LaunchConfigurationNames = [],
  }: DescribeLaunchConfigurationsCommandInput) => ({
    LaunchConfigurations: LaunchConfigurationNames.flatMap((name) => configurations.get(name) ?? []),
  });

  return {
    answer: dispatchOperations('EC2 Auto Scaling', {
      CreateAutoScalingGroup: create,
      UpdateAutoScalingGroup: update,
      DescribeAutoScalingGroups: describe,
      DetachInstances: detach,
      AttachInstances: attach,
      SuspendProcesses: suspend,
      ResumeProcesses: resume,
      CreateOrUpdateTags: tag,
      DeleteTags: untag,
      PutScalingPolicy: putPolicy,
      DescribePolicies: describePolicies,
      PutScheduledUpdateGroupAction: putSchedule,
      DescribeScheduledActions: describeSchedules,
      PutNotificationConfiguration: putNotification,
      DescribeNotificationConfigurations: describeNotifications,
      CreateLaunchConfiguration: createConfiguration,
      DescribeLaunchConfigurations: describeConfigurations,
      PutLifecycleHook: putHook,
      DescribeLifecycleHooks: (input: PutLifecycleHookCommandInput) => ({
        LifecycleHooks: find(input.AutoScalingGroupName).hooks,
      }),
    }),
    groups: () => [...groups.keys()].map(find),
    snapshot: () => [...groups.values()],
    restore: (state) => {
      for (const group of state as readonly ScalingGroup[]) {
        groups.set(group.name, group);
        if (group.configuration)
          configurations.set(group.configuration.LaunchConfigurationName, group.configuration);
      }
    },
  };
}

const refused = (message: string, name = 'ValidationError') =>
  new AutoScalingServiceException({ name, message, $fault: 'client', $metadata: { httpStatusCode: 400 } });

const limited = (ids: readonly string[] = []): readonly string[] => {
  if (ids.length === 0 || ids.length > MAX_INSTANCES_PER_ATTACH)
    throw refused(
      `The number of instance ids must be between 1 and ${MAX_INSTANCES_PER_ATTACH}, not ${ids.length}.`,
    );
  return ids;
};

const page = <Item>(items: readonly Item[], token: string | undefined, size: number) => {
  const from = Number(token ?? 0);
  const next = from + size;
  return { items: items.slice(from, next), ...(next < items.length && { NextToken: String(next) }) };
};
