import * as z from 'zod';
import { describeKey, refusedKeySchema } from '../values.js';

/** Objects within EC2's RunInstances that a group may set, in EC2's own names. */

export const nonEmptyStringSchema = () => z.string().min(1);
const id = (prefix: string, example: string) =>
  nonEmptyStringSchema().regex(new RegExp(`^${prefix}-[0-9a-zA-Z-]+$`), {
    error: `must be an id such as "${example}"`,
  });
const flag = (description: string) => z.boolean().meta(describeKey(description)).optional();
const switched = (description: string) =>
  z.enum(['enabled', 'disabled']).meta(describeKey(description, 'enabled')).optional();
const counted = (description: string, least: 0 | 1, example: number) =>
  (least === 0 ? z.int().min(0) : z.int().positive()).meta(describeKey(description, example)).optional();
const named = (description: string, example: string) =>
  nonEmptyStringSchema().meta(describeKey(description, example)).optional();

export const SUBNET_ID_SCHEMA = id('subnet', 'subnet-0abc');
export const SECURITY_GROUP_ID_SCHEMA = id('sg', 'sg-0abc');

const ebs = z.strictObject({
  DeleteOnTermination: flag('Whether the volume is deleted when the instance terminates'),
  Encrypted: flag('Whether the volume is encrypted'),
  Iops: counted('IOPS, for gp3, io1 and io2', 1, 3000),
  KmsKeyId: named('KMS key ID, alias or ARN', 'alias/web'),
  OutpostArn: named(
    'The Outpost to create the volume on',
    'arn:aws:outposts:eu-west-1:123456789012:outpost/op-0abc',
  ),
  SnapshotId: id('snap', 'snap-0abc')
    .meta(describeKey('The snapshot to create the volume from', 'snap-0abc'))
    .optional(),
  Throughput: counted('Throughput in MiB/s, for gp3', 1, 125),
  VolumeSize: counted('GiB', 1, 20),
  VolumeType: z
    .enum(['standard', 'gp2', 'gp3', 'io1', 'io2', 'sc1', 'st1'])
    .meta(describeKey('Volume type', 'gp3'))
    .optional(),
  VolumeInitializationRate: counted('Rate in MiB/s at which snapshot blocks are downloaded', 1, 100),
  EbsCardIndex: counted('EBS card, on types that have several', 0, 0),
  AvailabilityZone: refusedKeySchema('cannot be set: a volume is in the zone of its instance'),
  AvailabilityZoneId: refusedKeySchema('cannot be set: a volume is in the zone of its instance'),
});

export const blockDeviceMappingSchema = z.strictObject({
  DeviceName: nonEmptyStringSchema().meta(describeKey('Device name', '/dev/xvda')),
  Ebs: ebs
    .meta(describeKey('An EBS volume that is created at launch', { VolumeSize: 20, VolumeType: 'gp3' }))
    .optional(),
  NoDevice: z.string().meta(describeKey('"" omits a device that the image maps', '')).optional(),
  VirtualName: named('An instance store volume', 'ephemeral0'),
});

export const networkInterfaceSchema = z.strictObject({
  AssociatePublicIpAddress: flag('Whether the interface gets a public IPv4 address'),
  AssociateCarrierIpAddress: flag('Whether the interface gets a carrier IP address, in a Wavelength Zone'),
  DeleteOnTermination: z
    .literal(true, {
      error: 'must be true: an interface left behind keeps its address from the next instance',
    })
    .meta(describeKey('Must be true: a leftover interface would block its address for the next instance'))
    .optional(),
  Description: z.string().meta(describeKey("The interface's description", 'web')).optional(),
  DeviceIndex: counted('Index of the interface on its network card; 0 is the primary interface', 0, 0),
  Groups: z
    .array(SECURITY_GROUP_ID_SCHEMA)
    .meta(describeKey('Security groups of the interface', ['sg-0abc']))
    .optional(),
  InterfaceType: named('Interface type', 'efa'),
  Ipv4PrefixCount: counted('Number of IPv4 prefixes', 0, 1),
  Ipv6AddressCount: counted('Number of IPv6 addresses', 0, 1),
  Ipv6PrefixCount: counted('Number of IPv6 prefixes', 0, 1),
  NetworkCardIndex: counted('Network card, on types that have several', 0, 0),
  PrimaryIpv6: flag('Whether the first IPv6 address is the primary one and stays'),
  SecondaryPrivateIpAddressCount: counted('Number of secondary private IPv4 addresses', 0, 1),
  SubnetId: SUBNET_ID_SCHEMA.meta(
    describeKey('Subnet ID; cannot be combined with Subnets', 'subnet-0abc'),
  ).optional(),
  ConnectionTrackingSpecification: z
    .strictObject({
      TcpEstablishedTimeout: counted('Idle timeout of established TCP connections, in seconds', 1, 350),
      UdpStreamTimeout: counted('Idle timeout of UDP streams, in seconds', 1, 180),
      UdpTimeout: counted('Idle timeout of other UDP flows, in seconds', 1, 30),
    })
    .meta(describeKey('Connection tracking timeouts of security groups', { TcpEstablishedTimeout: 350 }))
    .optional(),
  EnaQueueCount: counted('Number of ENA queues, on types that support it', 1, 4),
  EnaSrdSpecification: z
    .strictObject({
      EnaSrdEnabled: flag('Whether the interface uses ENA Express'),
      EnaSrdUdpSpecification: z
        .strictObject({ EnaSrdUdpEnabled: flag('Whether UDP uses ENA Express, too') })
        .meta(describeKey('ENA Express for UDP', { EnaSrdUdpEnabled: true }))
        .optional(),
    })
    .meta(describeKey('ENA Express', { EnaSrdEnabled: true }))
    .optional(),
  Ipv4Prefixes: refusedKeySchema(
    'cannot be set: one prefix cannot be shared by several instances; use Ipv4PrefixCount',
  ),
  Ipv6Prefixes: refusedKeySchema(
    'cannot be set: one prefix cannot be shared by several instances; use Ipv6PrefixCount',
  ),
  NetworkInterfaceId: refusedKeySchema('cannot be set: one interface cannot be shared by several instances'),
  PrivateIpAddress: refusedKeySchema('cannot be set: list the addresses as LogicalIDs'),
  PrivateIpAddresses: refusedKeySchema('cannot be set: list the addresses as LogicalIDs'),
  Ipv6Addresses: refusedKeySchema(
    'cannot be set: the same address cannot be shared by several instances; use Ipv6AddressCount',
  ),
});

export const secondaryInterfaceSchema = z.strictObject({
  DeleteOnTermination: z.literal(true).meta(describeKey('Must be true')).optional(),
  DeviceIndex: counted('Index of the interface on its network card', 0, 0),
  PrivateIpAddressCount: counted('Number of private IPv4 addresses', 0, 1),
  SecondarySubnetId: named('The secondary subnet', 'subnet-0abc'),
  InterfaceType: z.literal('secondary').meta(describeKey('Must be "secondary"')).optional(),
  NetworkCardIndex: counted('Network card, which must support secondary interfaces', 0, 0),
  PrivateIpAddresses: refusedKeySchema(
    'cannot be set: the same address cannot be shared by several instances; use PrivateIpAddressCount',
  ),
});

export const placementSchema = z.strictObject({
  Affinity: named('"host" ties a stopped instance to its dedicated host', 'host'),
  AvailabilityZone: named('Availability Zone, if no subnet is given', 'eu-west-1a'),
  AvailabilityZoneId: named('Availability Zone ID', 'euw1-az1'),
  GroupId: named('Placement group ID', 'pg-0abc'),
  GroupName: z.string().meta(describeKey('Placement group name', 'close')).optional(),
  HostId: named('The dedicated host', 'h-0abc'),
  HostResourceGroupArn: named(
    'Resource group of dedicated hosts',
    'arn:aws:resource-groups:eu-west-1:123456789012:group/hosts',
  ),
  PartitionNumber: counted('Partition of a placement group with the partition strategy', 1, 1),
  SpreadDomain: refusedKeySchema('cannot be set: EC2 reserves it'),
  Tenancy: z
    .enum(['default', 'dedicated', 'host'])
    .meta(describeKey('Instance tenancy', 'dedicated'))
    .optional(),
});

export const metadataOptionsSchema = z.strictObject({
  HttpEndpoint: switched('Enables the instance metadata service'),
  HttpProtocolIpv6: switched('Enables the IPv6 endpoint of the metadata service'),
  HttpPutResponseHopLimit: z
    .int()
    .min(1)
    .max(64)
    .meta(describeKey('Hop limit of metadata token responses; containers need 2, and new clusters get 1', 2))
    .optional(),
  HttpTokens: z
    .enum(['required', 'optional'])
    .meta({ ...describeKey('Whether IMDSv2 is required'), default: 'required' })
    .optional(),
  InstanceMetadataTags: switched('Whether an instance can read its tags as metadata'),
});

export const marketOptionsSchema = z.strictObject({
  MarketType: z.enum(['spot', 'capacity-block']).meta(describeKey('Purchasing option', 'spot')).optional(),
  SpotOptions: z
    .strictObject({
      InstanceInterruptionBehavior: z
        .literal('terminate', { error: 'must be "terminate": a stopped instance is not a member' })
        .meta(describeKey('Must be "terminate": a stopped instance cannot be a member'))
        .optional(),
      MaxPrice: nonEmptyStringSchema()
        .meta({
          ...describeKey('Maximum hourly price, in US dollars', '0.02'),
          absent: 'the on-demand price',
        })
        .optional(),
      SpotInstanceType: z
        .literal('one-time', {
          error: 'must be "one-time": EC2 would replace a persistent one behind our back',
        })
        .meta(
          describeKey(
            'Must be "one-time": a persistent request would launch instances outside Holdfast\'s control',
          ),
        )
        .optional(),
      BlockDurationMinutes: refusedKeySchema('cannot be set: EC2 no longer offers it'),
      ValidUntil: refusedKeySchema('cannot be set: the group is kept for as long as it is watched'),
    })
    .meta(describeKey('Spot options', { MaxPrice: '0.02' }))
    .optional(),
});

export const cpuOptionsSchema = z.strictObject({
  AmdSevSnp: switched('Whether memory is encrypted by AMD SEV-SNP'),
  NestedVirtualization: switched('Whether the instance can run virtual machines'),
  CoreCount: counted('Number of CPU cores', 1, 2),
  ThreadsPerCore: counted('Threads per core; 1 disables hyperthreading', 1, 1),
});

export const launchTemplateSchema = z.strictObject({
  LaunchTemplateId: id('lt', 'lt-0abc')
    .meta(describeKey('Launch template ID; alternative to LaunchTemplateName', 'lt-0abc'))
    .optional(),
  LaunchTemplateName: named('Launch template name; alternative to LaunchTemplateId', 'web'),
  Version: z
    .string({ error: 'must be text: a number such as "3", "$Latest" or "$Default"' })
    .regex(/^(?:[1-9]\d{0,9}|\$Latest|\$Default)$/, {
      error: 'must be a number such as "3", "$Latest" or "$Default"',
    })
    .meta({
      ...describeKey(
        'Version of the template; $Latest and $Default are resolved at commit and pinned',
        '3',
        '$Latest',
      ),
      absent: '$Default, resolved at commit and pinned',
    })
    .optional(),
});

export const capacityReservationSchema = z.strictObject({
  CapacityReservationPreference: z
    .enum(['capacity-reservations-only', 'open', 'none'])
    .meta(describeKey('Which capacity reservations instances may run in', 'open'))
    .optional(),
  CapacityReservationTarget: z
    .strictObject({
      CapacityReservationId: id('cr', 'cr-0abc').meta(describeKey('The reservation', 'cr-0abc')).optional(),
      CapacityReservationResourceGroupArn: named(
        'Resource group of reservations',
        'arn:aws:resource-groups:eu-west-1:123456789012:group/reserved',
      ),
    })
    .meta(describeKey('One reservation, or a resource group of them', { CapacityReservationId: 'cr-0abc' }))
    .optional(),
});

export const privateDnsOptionsSchema = z.strictObject({
  HostnameType: z
    .enum(['ip-name', 'resource-name'])
    .meta(describeKey('Whether the hostname is based on the IP address or the instance ID', 'resource-name'))
    .optional(),
  EnableResourceNameDnsARecord: flag('Whether the resource-based hostname has a DNS A record'),
  EnableResourceNameDnsAAAARecord: flag('Whether the resource-based hostname has a DNS AAAA record'),
});
