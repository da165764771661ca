import type {
  AutoScalingGroup,
  LaunchConfiguration,
  LaunchTemplateSpecification,
  NotificationConfiguration,
  ScalingPolicy,
  ScheduledUpdateGroupAction,
} from '@aws-sdk/client-auto-scaling';
import type { ResponseLaunchTemplateData } from '@aws-sdk/client-ec2';
import { nearestSpelling } from '../../core/text/nearest.js';
import { CommandFailure } from '../failure.js';
import { type AsgAccount, type AsgFacts, asgLaunchTemplateOf, asgSubnetsOf } from './asg-facts.js';
import { asgAsBeforeMove } from './quiet-asg.js';
import { readMetadataDefaults } from './read-metadata-defaults.js';
import { readOverrides } from './read-overrides.js';
import { readSecurityGroups } from './security-groups.js';
import { smallestWeight } from './smallest-weight.js';
import { readOrUndefinedOnAwsError } from './unless-refused.js';

/**
 * Reads an Auto Scaling group by name.
 * @throws {CommandFailure} when the group does not exist, with a suggestion of a similar name.
 */
export async function findAsg({ autoScaling }: AsgAccount, name: string): Promise<AutoScalingGroup> {
  const { DescribeAutoScalingGroupsCommand, paginateDescribeAutoScalingGroups } = await import(
    '@aws-sdk/client-auto-scaling'
  );
  const { AutoScalingGroups = [] } = await autoScaling.send(
    new DescribeAutoScalingGroupsCommand({ AutoScalingGroupNames: [name] }),
  );
  const [group] = AutoScalingGroups;
  if (group !== undefined) return group;
  const names: string[] = [];
  for await (const page of paginateDescribeAutoScalingGroups({ client: autoScaling }, {}))
    names.push(
      ...(page.AutoScalingGroups ?? []).flatMap(({ AutoScalingGroupName }) => AutoScalingGroupName ?? []),
    );
  const meant = nearestSpelling(name, names);
  const hint = meant === undefined ? `there are ${names.length}` : `did you mean "${meant}"?`;
  throw new CommandFailure('NotFound', `no Auto Scaling group "${name}" in this account and region; ${hint}`);
}

/** The group with its policies and scheduled actions, which decide its size. */
export async function readAsgWithScaling(
  account: AsgAccount,
  name: string,
): Promise<Pick<AsgFacts, 'group' | 'policies' | 'schedules'>> {
  const { autoScaling: client } = account;
  const { paginateDescribePolicies, paginateDescribeScheduledActions } = await import(
    '@aws-sdk/client-auto-scaling'
  );
  const group = await findAsg(account, name);
  // Each paginator below gets its own input object, because a paginator writes its page token into the input.
  const policies: ScalingPolicy[] = [];
  for await (const page of paginateDescribePolicies({ client }, { AutoScalingGroupName: name }))
    policies.push(...(page.ScalingPolicies ?? []));
  const schedules: ScheduledUpdateGroupAction[] = [];
  for await (const page of paginateDescribeScheduledActions({ client }, { AutoScalingGroupName: name }))
    schedules.push(...(page.ScheduledUpdateGroupActions ?? []));
  return { group, policies, schedules };
}

/** Reads everything that a document is made from, and changes nothing. A group that `import move` changed is read as it was before. */
export async function readAsg(account: AsgAccount, name: string): Promise<AsgFacts> {
  const { group, policies, schedules } = await readAsgWithScaling(account, name);
  const hooks = await readLifecycleHooks(account, name);
  const { template, configuration } = await readLaunchSource(account, group);
  if (group.LaunchConfigurationName && configuration === undefined)
    throw new CommandFailure(
      'NotFound',
      `no launch configuration "${group.LaunchConfigurationName}"; give the Auto Scaling group one first`,
    );
  const defaultSubnets = asgSubnetsOf(group).length > 0 ? [] : await readDefaultSubnets(account, group);
  return {
    group: asgAsBeforeMove(group, smallestWeight({ group, template })),
    policies,
    schedules,
    hooks,
    notifications: await readOrUndefinedOnAwsError(() => readNotifications(account, name)),
    template,
    ...(await readOverrides(account, group, template, (named) => readTemplate(account, named))),
    configuration,
    defaultSubnets,
    securityGroups: await readOrUndefinedOnAwsError(() =>
      readSecurityGroups(account, { template, configuration }, asgSubnetsOf(group)[0] ?? defaultSubnets[0]),
    ),
    metadata: await readMetadataDefaults(account, group, (template ?? configuration)?.ImageId),
    dnsSuffix: await readDnsSuffix(account),
  };
}

export type LaunchSource = Pick<AsgFacts, 'template' | 'configuration'>;

export const readLaunchSource = async (
  account: AsgAccount,
  group: AutoScalingGroup,
): Promise<LaunchSource> => ({
  template: await readTemplate(account, asgLaunchTemplateOf(group)),
  configuration: await readConfiguration(account, group.LaunchConfigurationName),
});

export async function readLifecycleHooks(
  { autoScaling }: AsgAccount,
  name: string,
): Promise<AsgFacts['hooks']> {
  const { DescribeLifecycleHooksCommand } = await import('@aws-sdk/client-auto-scaling');
  const { LifecycleHooks = [] } = await autoScaling.send(
    new DescribeLifecycleHooksCommand({ AutoScalingGroupName: name }),
  );
  return LifecycleHooks;
}

const readNotifications = async (
  { autoScaling: client }: AsgAccount,
  name: string,
): Promise<readonly NotificationConfiguration[]> => {
  const { paginateDescribeNotificationConfigurations } = await import('@aws-sdk/client-auto-scaling');
  const found: NotificationConfiguration[] = [];
  for await (const page of paginateDescribeNotificationConfigurations(
    { client },
    { AutoScalingGroupNames: [name] },
  ))
    found.push(...(page.NotificationConfigurations ?? []));
  return found;
};

/** Returns the DNS suffix of the partition, from the SDK's endpoint for the region: `ec2.<region>.<suffix>`. */
const readDnsSuffix = async ({ ec2: { config } }: AsgAccount): Promise<string> => {
  const Region = await config.region();
  const { hostname } = config.endpointProvider({ Region }).url;
  return hostname.slice(`ec2.${Region}.`.length);
};

const readTemplate = async (
  { ec2 }: AsgAccount,
  template: LaunchTemplateSpecification | undefined,
): Promise<ResponseLaunchTemplateData | undefined> => {
  if (template === undefined) return undefined;
  const { DescribeLaunchTemplateVersionsCommand } = await import('@aws-sdk/client-ec2');
  const { LaunchTemplateId, LaunchTemplateName, Version } = template;
  const which = LaunchTemplateId === undefined ? { LaunchTemplateName } : { LaunchTemplateId };
  const { LaunchTemplateVersions = [] } = await ec2.send(
    new DescribeLaunchTemplateVersionsCommand({ ...which, Versions: [Version || '$Default'] }),
  );
  return LaunchTemplateVersions[0]?.LaunchTemplateData;
};

const readConfiguration = async (
  { autoScaling }: AsgAccount,
  name: string | undefined,
): Promise<LaunchConfiguration | undefined> => {
  if (!name) return undefined;
  const { DescribeLaunchConfigurationsCommand } = await import('@aws-sdk/client-auto-scaling');
  const { LaunchConfigurations: [found] = [] } = await autoScaling.send(
    new DescribeLaunchConfigurationsCommand({ LaunchConfigurationNames: [name] }),
  );
  return found;
};

/** Reads the default subnet of each of the group's zones. A group without subnets launches into those. */
const readDefaultSubnets = async (
  { ec2 }: AsgAccount,
  { AvailabilityZones = [] }: AutoScalingGroup,
): Promise<readonly string[]> => {
  const { DescribeSubnetsCommand } = await import('@aws-sdk/client-ec2');
  const { Subnets = [] } = await ec2.send(
    new DescribeSubnetsCommand({
      Filters: [
        { Name: 'default-for-az', Values: ['true'] },
        { Name: 'availability-zone', Values: AvailabilityZones },
      ],
    }),
  );
  return Subnets.flatMap(({ SubnetId }) => SubnetId ?? []);
};
