import type { LaunchConfiguration } from '@aws-sdk/client-auto-scaling';
import type { ResponseLaunchTemplateData as Template } from '@aws-sdk/client-ec2';
import type { JsonObject } from '../../core/base/json.js';
import { type AsgFacts, asgLaunchTemplateOf } from './asg-facts.js';
import type { TranslatedInstanceTypes } from './asg-types.js';
import { translateUserData } from './asg-user-data.js';
import {
  applicableOmittedSettings,
  type OmittedSetting,
  type TranslatedAsgSettings,
  withoutEmptyValues,
} from './leftover.js';
import { translateSecurityGroups } from './security-groups.js';

/**
 * Translates the launch template or configuration into `RunInstancesInput`, and `UserDataBase64` where needed. The instance types
 * and images in `types` take precedence. The document refers to a launch template if RunInstances can use it; otherwise the
 * template's settings are copied, as a launch configuration's are.
 */
export function translateLaunchSource(
  facts: AsgFacts,
  types: TranslatedInstanceTypes,
): TranslatedAsgSettings {
  const { configuration, template = {} } = facts;
  const groups = translateSecurityGroups(facts);
  const obstacles = obstaclesIn(template);
  const source =
    configuration !== undefined
      ? fromConfiguration(configuration, groups.ids)
      : obstacles.length > 0
        ? writtenOut({ ...template, SecurityGroups: undefined, SecurityGroupIds: groups.ids }, obstacles)
        : referredTo(facts);
  const metadata = metadataOf(facts);
  const network = interfacesOf(template);
  const { InstanceType, ...keys } = source.keys;
  const userData = 'LaunchTemplate' in keys ? {} : translateUserData((configuration ?? template).UserData);
  const mustStop =
    facts.group.WarmPoolConfiguration !== undefined &&
    template.InstanceInitiatedShutdownBehavior === 'terminate';
  const input = withoutEmptyValues({
    ...keys,
    ImageId: types.keys.ImageIds ? undefined : (types.image ?? keys.ImageId),
    InstanceType: (types.keys.InstanceTypes ?? types.keys.InstanceRequirements) ? undefined : InstanceType,
    ...(mustStop && { InstanceInitiatedShutdownBehavior: undefined }),
    ...network.keys,
    ...placementOf(facts, 'LaunchTemplate' in keys),
    ...metadata.keys,
  });
  return {
    keys: { RunInstancesInput: { ...input, ...userData.input }, ...userData.beside },
    left: [
      ...source.left,
      ...groups.left,
      ...network.left,
      ...metadata.left,
      ...accessOf(facts, input),
      ...applicableOmittedSettings([
        mustStop,
        'InstanceInitiatedShutdownBehavior terminate',
        'an instance from the warm pool stops when it shuts down',
      ]),
    ],
  };
}

interface Source {
  readonly keys: Readonly<Record<string, unknown>>;
  readonly left: readonly OmittedSetting[];
}

const referredTo = ({ group }: AsgFacts): Source => {
  const { LaunchTemplateId, LaunchTemplateName, Version } = asgLaunchTemplateOf(group) ?? {};
  const which = LaunchTemplateName === undefined ? { LaunchTemplateId } : { LaunchTemplateName };
  return {
    keys: { LaunchTemplate: { ...which, Version } },
    left: applicableOmittedSettings([
      !/^\d+$/.test(Version ?? ''),
      `launch template version ${Version || '$Default'}`,
      'a commit pins the version; a newer one is used after `holdfast group restart`, or with Refresh',
    ]),
  };
};

/** Settings of a template that Auto Scaling accepts, and that a launch or a termination by Holdfast would fail on. */
const obstaclesIn = (template: Template): readonly OmittedSetting[] => {
  const { SpotOptions: spot = {} } = template.InstanceMarketOptions ?? {};
  const { AvailabilityZone, AvailabilityZoneId } = template.Placement ?? {};
  return applicableOmittedSettings(
    // EC2 API Reference, RequestLaunchTemplateData: "with the RunInstances API … you can't specify InstanceRequirements".
    [
      template.InstanceRequirements !== undefined,
      'InstanceRequirements',
      'RunInstances does not take a template that has them',
    ],
    // Auto Scaling User Guide, "Create a launch template": it "does not protect from Amazon EC2 Auto Scaling initiated termination".
    [
      template.DisableApiTermination === true,
      'DisableApiTermination',
      'Holdfast cannot terminate a protected instance; also turn the protection off on the instances that you move',
    ],
    // EC2 User Guide, "Enable stop protection for your EC2 instances": it also prevents a termination.
    [
      template.DisableApiStop === true,
      'DisableApiStop',
      'Holdfast cannot terminate an instance with stop protection; also turn it off on the instances that you move',
    ],
    [
      Boolean(template.SecurityGroups?.length),
      'SecurityGroups',
      'EC2 takes only the IDs of security groups beside a subnet',
    ],
    [
      spot.SpotInstanceType === 'persistent' ||
        (spot.InstanceInterruptionBehavior ?? 'terminate') !== 'terminate' ||
        spot.ValidUntil !== undefined ||
        spot.BlockDurationMinutes !== undefined,
      'SpotOptions',
      'Spot requests are one-time, have no end date or fixed duration, and terminate when interrupted',
    ],
    [
      Boolean(AvailabilityZone || AvailabilityZoneId),
      'Placement.AvailabilityZone',
      'Subnets decide the zone',
    ],
    [
      Boolean(template.ElasticGpuSpecifications?.length || template.ElasticInferenceAccelerators?.length),
      'Elastic Graphics and Elastic Inference',
      'EC2 no longer offers them',
    ],
  );
};

const writtenOut = (template: Template, obstacles: readonly OmittedSetting[]): Source => {
  const { InstanceRequirements, DisableApiTermination, DisableApiStop, ElasticGpuSpecifications, ...usable } =
    template;
  const { ElasticInferenceAccelerators, Operator, TagSpecifications, UserData, ...request } = usable;
  const { RamDiskId, InstanceMarketOptions: market, Placement, MetadataOptions, ...same } = request;
  const isOnDemand = market?.MarketType === 'on-demand' || market?.MarketType === INTERRUPTIBLE;
  return {
    keys: {
      ...same,
      RamdiskId: RamDiskId,
      InstanceMarketOptions: isOnDemand
        ? undefined
        : { MarketType: market?.MarketType, SpotOptions: { MaxPrice: market?.SpotOptions?.MaxPrice } },
      Monitoring: same.Monitoring && { ...same.Monitoring, Enabled: same.Monitoring.Enabled ?? false },
      SecondaryInterfaces: same.SecondaryInterfaces?.map(
        ({ PrivateIpAddresses, DeleteOnTermination, ...kept }) => ({
          ...kept,
          DeleteOnTermination: DeleteOnTermination || undefined,
        }),
      ),
    },
    left: [
      ...obstacles.map(({ setting, why }) => ({ setting: `${setting} of the launch template`, why })),
      {
        setting: 'launch template',
        why: 'it is written out without these settings, so later versions of it are not used',
      },
      ...applicableOmittedSettings(
        [market?.MarketType === INTERRUPTIBLE, `MarketType ${INTERRUPTIBLE}`, 'instances are on-demand'],
        [
          (same.SecondaryInterfaces ?? []).some(
            ({ PrivateIpAddresses = [] }) => PrivateIpAddresses.length > 0,
          ),
          'PrivateIpAddresses of SecondaryInterfaces',
          'one address cannot be shared by several instances',
        ],
      ),
    ],
  };
};

const INTERRUPTIBLE = 'interruptible-capacity-reservation';

const fromConfiguration = (configuration: LaunchConfiguration, ids: readonly string[]): Source => {
  const { ImageId, InstanceType, KeyName, KernelId, RamdiskId, IamInstanceProfile, SpotPrice } =
    configuration;
  const { AssociatePublicIpAddress, BlockDeviceMappings = [] } = configuration;
  return {
    keys: {
      ...{ ImageId, InstanceType, KeyName, KernelId, RamdiskId },
      ...(AssociatePublicIpAddress === undefined
        ? { SecurityGroupIds: ids }
        : { NetworkInterfaces: [{ DeviceIndex: 0, AssociatePublicIpAddress, Groups: ids }] }),
      IamInstanceProfile: IamInstanceProfile && {
        [IamInstanceProfile.startsWith('arn:') ? 'Arn' : 'Name']: IamInstanceProfile,
      },
      // `NoDevice` is a string in EC2, but a boolean in Auto Scaling.
      BlockDeviceMappings: BlockDeviceMappings.map(({ NoDevice, ...device }) =>
        NoDevice ? { ...device, NoDevice: '' } : device,
      ),
      Monitoring: configuration.InstanceMonitoring?.Enabled ? { Enabled: true } : undefined,
      EbsOptimized: configuration.EbsOptimized || undefined,
      InstanceMarketOptions: SpotPrice && { MarketType: 'spot', SpotOptions: { MaxPrice: SpotPrice } },
    },
    left: [],
  };
};

/**
 * Copies the template's primary network interface into the RunInstances request. EC2 refuses a request that names a subnet while
 * its template has interfaces, but accepts a subnet inside the request's own interface.
 */
const interfacesOf = ({ NetworkInterfaces: all = [] }: Template): Source => {
  if (all.length === 0) return { keys: {}, left: [] };
  const primary = all.find(
    ({ DeviceIndex = 0, NetworkCardIndex = 0 }) => DeviceIndex + NetworkCardIndex === 0,
  );
  const { SubnetId, DeleteOnTermination, ...settings } = primary ?? {};
  const { NetworkInterfaceId, PrivateIpAddress, PrivateIpAddresses, Ipv6Addresses, ...others } = settings;
  const { Ipv4Prefixes, Ipv6Prefixes, ...kept } = others;
  const fixed = Object.keys(
    withoutEmptyValues({
      NetworkInterfaceId,
      PrivateIpAddress,
      PrivateIpAddresses,
      Ipv6Addresses,
      Ipv4Prefixes,
      Ipv6Prefixes,
    }),
  );
  const further = all.length - (primary === undefined ? 0 : 1);
  return {
    keys: { NetworkInterfaces: [{ ...kept, DeviceIndex: 0 }] },
    left: applicableOmittedSettings(
      [
        further > 0,
        `${further} more NetworkInterfaces of the launch template`,
        'an instance that is spread over subnets has one interface',
      ],
      [
        fixed.length > 0,
        `${fixed.join(', ')} of the network interface`,
        'each instance gets a new interface with new addresses; to keep them, use LogicalIDs (docs/tasks/traffic.md#fixed-addresses)',
      ],
      [
        DeleteOnTermination === false,
        'DeleteOnTermination false of the network interface',
        'an interface is deleted with its instance',
      ],
    ),
  };
};

/**
 * Returns `Placement` for the RunInstances request; the Auto Scaling group's placement group overrides the template's. It is
 * omitted if there is no placement group and the request refers to the template.
 */
const placementOf = ({ group, template, configuration }: AsgFacts, isReferredTo: boolean): Source['keys'] => {
  if (isReferredTo && !group.PlacementGroup) return {};
  const { AvailabilityZone, AvailabilityZoneId, SpreadDomain, ...placement } = template?.Placement ?? {};
  return {
    Placement: {
      ...placement,
      ...(configuration && { Tenancy: configuration.PlacementTenancy }),
      ...(group.PlacementGroup && { GroupName: group.PlacementGroup, GroupId: undefined }),
    },
  };
};

/**
 * Returns `MetadataOptions` with every known option spelled out, because Holdfast's request always has that field, with IMDSv2
 * required by default.
 */
const metadataOf = ({ template, configuration, metadata }: AsgFacts): Source => {
  const known = {
    ...withoutEmptyValues({ ...metadata }),
    ...withoutEmptyValues({ ...(configuration ?? template)?.MetadataOptions }),
  };
  // Auto Scaling API Reference, InstanceMetadataOptions: "the default state is optional".
  const { State, ...options }: JsonObject = configuration ? { HttpTokens: 'optional', ...known } : known;
  return {
    keys: { MetadataOptions: options },
    left: applicableOmittedSettings([
      options.HttpTokens === undefined && options.HttpEndpoint !== 'disabled',
      'MetadataOptions.HttpTokens',
      'neither the template, a running instance nor the defaults of account and image could show it, so new instances require IMDSv2; write "optional" if their software sends no token',
    ]),
  };
};

/**
 * Lists the permissions that the control plane needs for these launches. Auto Scaling launches with its service-linked role
 * instead.
 */
const accessOf = ({ template, configuration }: AsgFacts, input: JsonObject): readonly OmittedSetting[] => {
  const { Arn, Name } = template?.IamInstanceProfile ?? {};
  const profile = configuration?.IamInstanceProfile || Arn || Name;
  const keys = new Set((template?.BlockDeviceMappings ?? []).flatMap(({ Ebs }) => Ebs?.KmsKeyId || []));
  return applicableOmittedSettings(
    [
      Boolean(profile),
      `IamInstanceProfile ${profile}`,
      'add its role to nodeRoles of the control plane, or no instance can be launched',
    ],
    [
      !profile && input.LaunchTemplate === undefined,
      'no IamInstanceProfile',
      'new instances get the node role of the control plane',
    ],
    [
      keys.size > 0,
      `KmsKeyId ${[...keys].join(', ')}`,
      'add it to volumeKeys of the control plane, or EC2 terminates each new instance at once',
    ],
  );
};
