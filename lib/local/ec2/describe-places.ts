import type {
  DescribeAvailabilityZonesRequest,
  DescribeAvailabilityZonesResult,
  DescribeImagesRequest,
  DescribeImagesResult,
  DescribeKeyPairsRequest,
  DescribeKeyPairsResult,
  DescribeSecurityGroupsRequest,
  DescribeSecurityGroupsResult,
  DescribeSubnetsRequest,
  DescribeSubnetsResult,
  DescribeVpcsRequest,
  DescribeVpcsResult,
} from '@aws-sdk/client-ec2';
import { parseCidr } from './addresses.js';
import type { Ec2Context } from './context.js';
import { dryRunSucceededError, ec2NotFoundError, refusal } from './errors.js';
import { filterPredicate, type SupportedFilters } from './filters.js';
import { pageOfResults } from './paging.js';
import type { Ec2AccountResources, LocalImage, LocalSubnet } from './world.js';

/** Selects resources by ID, or all of them. An unknown ID throws EC2's error. */
function chosen<Thing extends { readonly id: string }>(
  things: readonly Thing[],
  ids: readonly string[] | undefined,
  unknown: (ids: readonly string[]) => Error,
): readonly Thing[] {
  if (!ids || ids.length === 0) return things;
  const missing = ids.filter((id) => !things.some((thing) => thing.id === id));
  if (missing.length > 0) throw unknown(missing);
  return things.filter(({ id }) => ids.includes(id));
}

const SUBNET_FILTERS: SupportedFilters<LocalSubnet> = {
  by: {
    'subnet-id': ({ id }) => [id],
    'vpc-id': ({ vpc }) => [vpc],
    'availability-zone': ({ zone }) => [zone],
    'cidr-block': ({ cidr }) => [cidr],
    'default-for-az': ({ defaultForZone }) => [String(defaultForZone)],
  },
};

export const describeSubnets =
  (context: Ec2Context) =>
  async (input: DescribeSubnetsRequest): Promise<DescribeSubnetsResult> => {
    const { world, pages, faults, state } = context;
    const { subnets, account } = world();
    const matches = filterPredicate(input.Filters, SUBNET_FILTERS);
    const wanted = chosen(subnets, input.SubnetIds, (ids) =>
      ec2NotFoundError('InvalidSubnetID.NotFound', 'subnet', ids),
    );
    if (input.DryRun) throw dryRunSucceededError();
    const { things, next } = pageOfResults(
      wanted,
      (subnet) => subnets.indexOf(subnet),
      matches,
      input,
      pages,
      faults.emptyPage('DescribeSubnets'),
    );
    return {
      Subnets: things.map((subnet) => ({
        SubnetId: subnet.id,
        VpcId: subnet.vpc,
        AvailabilityZone: subnet.zone,
        AvailabilityZoneId: zoneId(world(), subnet.zone),
        CidrBlock: subnet.cidr,
        AvailableIpAddressCount: state.addresses.free(subnet.id, parseCidr(subnet.cidr)),
        DefaultForAz: subnet.defaultForZone,
        ...(subnet.outpost && { OutpostArn: subnet.outpost }),
        OwnerId: subnet.owner ?? account,
        State: 'available',
        Tags: [],
      })),
      ...(next === undefined ? {} : { NextToken: next }),
    };
  };

const zoneId = (world: Ec2AccountResources, name: string) =>
  world.zones.find((zone) => zone.name === name)?.id;

export const describeVpcs =
  ({ world, pages, faults }: Ec2Context) =>
  async (input: DescribeVpcsRequest): Promise<DescribeVpcsResult> => {
    const { vpcs, account } = world();
    const matches = filterPredicate<Ec2AccountResources['vpcs'][number]>(input.Filters, {
      by: {
        'vpc-id': ({ id }) => [id],
        'is-default': ({ isDefault }) => [String(isDefault)],
        cidr: ({ cidr }) => [cidr],
      },
    });
    const wanted = chosen(vpcs, input.VpcIds, (ids) => ec2NotFoundError('InvalidVpcID.NotFound', 'vpc', ids));
    if (input.DryRun) throw dryRunSucceededError();
    const { things, next } = pageOfResults(
      wanted,
      (vpc) => vpcs.indexOf(vpc),
      matches,
      input,
      pages,
      faults.emptyPage('DescribeVpcs'),
    );
    return {
      Vpcs: things.map(({ id, cidr, isDefault }) => ({
        VpcId: id,
        CidrBlock: cidr,
        IsDefault: isDefault,
        OwnerId: account,
        State: 'available',
        Tags: [],
      })),
      ...(next === undefined ? {} : { NextToken: next }),
    };
  };

const IMAGE_FILTERS: SupportedFilters<LocalImage> = {
  by: {
    'image-id': ({ id }) => [id],
    name: ({ name }) => [name],
    architecture: ({ architecture }) => (architecture === undefined ? [] : [architecture]),
    state: () => ['available'],
  },
};

export const describeImages =
  ({ world, pages, faults }: Ec2Context) =>
  async (input: DescribeImagesRequest): Promise<DescribeImagesResult> => {
    const { images } = world();
    const matches = filterPredicate(input.Filters, IMAGE_FILTERS);
    const wanted = chosen(images, input.ImageIds, (ids) =>
      refusal('InvalidAMIID.NotFound', `The image id '[${ids.join(', ')}]' does not exist`),
    );
    if (input.DryRun) throw dryRunSucceededError();
    const { things, next } = pageOfResults(
      wanted,
      (image) => images.indexOf(image),
      matches,
      input,
      pages,
      faults.emptyPage('DescribeImages'),
    );
    return {
      Images: things.map(
        ({
          id,
          name,
          architecture,
          rootDevice,
          devices = [],
          imdsSupport,
          platform,
          bootMode,
          lacksEna,
        }) => ({
          ImageId: id,
          Name: name,
          // An image that the local cloud has generated has no architecture and boots on any type, but EC2's response always names
          // one.
          Architecture: architecture ?? 'x86_64',
          ...(platform && { Platform: 'Windows' as const }),
          ...(bootMode && { BootMode: bootMode }),
          ...(!lacksEna && { EnaSupport: true }),
          RootDeviceName: rootDevice,
          RootDeviceType: 'ebs',
          ...(imdsSupport && { ImdsSupport: imdsSupport }),
          State: 'available',
          BlockDeviceMappings: [rootDevice, ...devices].map((DeviceName) => ({
            DeviceName,
            Ebs: { VolumeSize: 8, DeleteOnTermination: true },
          })),
        }),
      ),
      ...(next === undefined ? {} : { NextToken: next }),
    };
  };

type Group = Ec2AccountResources['securityGroups'][number];

export const describeSecurityGroups =
  ({ world, pages, faults }: Ec2Context) =>
  async (input: DescribeSecurityGroupsRequest): Promise<DescribeSecurityGroupsResult> => {
    const { securityGroups, account } = world();
    const matches = filterPredicate<Group>(input.Filters, {
      by: { 'group-id': ({ id }) => [id], 'group-name': ({ name }) => [name], 'vpc-id': ({ vpc }) => [vpc] },
    });
    const wanted = chosen(securityGroups, input.GroupIds, ([id]) =>
      refusal('InvalidGroup.NotFound', `The security group '${id}' does not exist`),
    );
    if (input.DryRun) throw dryRunSucceededError();
    const { things, next } = pageOfResults(
      wanted,
      (group) => securityGroups.indexOf(group),
      matches,
      input,
      pages,
      faults.emptyPage('DescribeSecurityGroups'),
    );
    return {
      SecurityGroups: things.map(({ id, name, vpc }) => ({
        GroupId: id,
        GroupName: name,
        VpcId: vpc,
        OwnerId: account,
      })),
      ...(next === undefined ? {} : { NextToken: next }),
    };
  };

/** Emulates DescribeKeyPairs, which has no pages (EC2 API Reference). */
export const describeKeyPairs =
  ({ world }: Ec2Context) =>
  async (input: DescribeKeyPairsRequest): Promise<DescribeKeyPairsResult> => {
    const { keyPairs } = world();
    const matches = filterPredicate<string>(input.Filters, { by: { 'key-name': (name) => [name] } });
    const missing = input.KeyNames?.find((name) => !keyPairs.includes(name));
    if (missing !== undefined) {
      throw refusal('InvalidKeyPair.NotFound', `The key pair '${missing}' does not exist`);
    }
    if (input.DryRun) throw dryRunSucceededError();
    const wanted = keyPairs.filter((name) => matches(name) && (input.KeyNames?.includes(name) ?? true));
    return { KeyPairs: wanted.map((KeyName) => ({ KeyName })) };
  };

/** Emulates DescribeAvailabilityZones, which has no pages (EC2 API Reference). */
export const describeAvailabilityZones =
  ({ world }: Ec2Context) =>
  async (input: DescribeAvailabilityZonesRequest): Promise<DescribeAvailabilityZonesResult> => {
    const { zones, region } = world();
    const matches = filterPredicate<Ec2AccountResources['zones'][number]>(input.Filters, {
      by: {
        'zone-name': ({ name }) => [name],
        'zone-id': ({ id }) => [id],
        state: () => ['available'],
        'region-name': () => [region],
      },
    });
    const unknown = input.ZoneNames?.find((name) => !zones.some((zone) => zone.name === name));
    if (unknown !== undefined)
      throw refusal('InvalidParameterValue', `Invalid availability zone: [${unknown}]`);
    if (input.DryRun) throw dryRunSucceededError();
    return {
      AvailabilityZones: zones
        .filter((zone) => (input.ZoneNames?.includes(zone.name) ?? true) && matches(zone))
        .map(({ name, id }) => ({
          ZoneName: name,
          ZoneId: id,
          RegionName: region,
          State: 'available',
          ZoneType: 'availability-zone',
        })),
    };
  };
