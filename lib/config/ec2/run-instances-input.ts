import * as z from 'zod';
import { describeKey, refusedKeySchema } from '../values.js';
import {
  blockDeviceMappingSchema,
  capacityReservationSchema,
  cpuOptionsSchema,
  launchTemplateSchema,
  marketOptionsSchema,
  metadataOptionsSchema,
  networkInterfaceSchema,
  nonEmptyStringSchema,
  placementSchema,
  privateDnsOptionsSchema,
  SECURITY_GROUP_ID_SCHEMA,
  SUBNET_ID_SCHEMA,
  secondaryInterfaceSchema,
} from './run-instances-parts.js';

/**
 * The schema of an AMI ID or alias. An alias such as `resolve:ssm:/aws/service/…` is resolved when the group is committed, and the
 * AMI ID is stored with that revision.
 */
export const imageIdSchema = nonEmptyStringSchema()
  .regex(/^(?:ami-[0-9a-zA-Z-]+|resolve:ssm:[A-Za-z0-9_.:/-]+)$/, {
    error: 'must be an image id such as "ami-0abc", or an alias such as "resolve:ssm:/my/image"',
  })
  .meta({
    ...describeKey(
      'AMI ID, or an SSM parameter that is resolved at commit and pinned',
      'ami-0abc',
      'resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64',
    ),
    absent: 'from LaunchTemplate; one of the two is required',
  });

const PROFILE = "the stack's instance profile";

/** The fields of RunInstances (API version 2016-11-15). Fields that would interfere with reconciliation are refused. */
export const runInstancesInputSchema = z
  .strictObject({
    ImageId: imageIdSchema.optional(),
    InstanceType: nonEmptyStringSchema()
      .regex(/^[a-z][a-z0-9-]*\.[a-z0-9-]+$/, { error: 'must be an instance type such as "t3.small"' })
      .meta(describeKey('Instance type; alternative to InstanceTypes', 't3.small'))
      .optional(),
    KeyName: nonEmptyStringSchema().meta(describeKey('Key pair for SSH', 'ops')).optional(),
    SubnetId: SUBNET_ID_SCHEMA.meta(
      describeKey('Subnet ID; alternative to Subnets', 'subnet-0abc'),
    ).optional(),
    SecurityGroupIds: z
      .array(SECURITY_GROUP_ID_SCHEMA)
      .meta(describeKey('Security group IDs', ['sg-0abc']))
      .optional(),
    SecurityGroups: z
      .array(nonEmptyStringSchema())
      .meta(describeKey('Security group names, in a default VPC', ['web']))
      .optional(),
    BlockDeviceMappings: z
      .array(blockDeviceMappingSchema)
      .meta(
        describeKey("Block devices; these override the image's mappings", [
          { DeviceName: '/dev/xvda', Ebs: { VolumeSize: 20, VolumeType: 'gp3' } },
        ]),
      )
      .optional(),
    IamInstanceProfile: z
      .strictObject({
        Arn: nonEmptyStringSchema()
          .meta({
            ...describeKey(
              'Instance profile ARN; alternative to Name',
              'arn:aws:iam::123456789012:instance-profile/web',
            ),
            absent: PROFILE,
          })
          .optional(),
        Name: nonEmptyStringSchema()
          .meta({ ...describeKey('Instance profile name; alternative to Arn', 'web'), absent: PROFILE })
          .optional(),
      })
      .meta({ ...describeKey('The IAM instance profile', { Name: 'web' }), absent: PROFILE })
      .optional(),
    UserData: z
      .string()
      .meta(
        describeKey(
          "Plain text, at most 16,384 bytes; the flavor's boot script replaces it",
          '#!/bin/sh\nsystemctl start nginx',
        ),
      )
      .optional(),
    Monitoring: z
      .strictObject({
        Enabled: z.boolean().meta(describeKey('Enables detailed (one-minute) monitoring')),
        MetricCategoryIds: z
          .array(nonEmptyStringSchema())
          .meta(describeKey('IDs of additional metric categories', ['category']))
          .optional(),
      })
      .meta(describeKey('Detailed monitoring', { Enabled: true }))
      .optional(),
    EbsOptimized: z
      .boolean()
      .meta(describeKey('Enables EBS optimization on older instance types'))
      .optional(),
    NetworkInterfaces: z
      .array(networkInterfaceSchema)
      .meta(
        describeKey('Network interfaces, in place of SubnetId and SecurityGroupIds', [
          { DeviceIndex: 0, AssociatePublicIpAddress: true, Groups: ['sg-0abc'] },
        ]),
      )
      .optional(),
    SecondaryInterfaces: z
      .array(secondaryInterfaceSchema)
      .meta(describeKey('Interfaces in a secondary network', [{ SecondarySubnetId: 'subnet-0abc' }]))
      .optional(),
    Placement: placementSchema
      .meta(describeKey('Zone, placement group and tenancy', { GroupName: 'close' }))
      .optional(),
    MetadataOptions: metadataOptionsSchema
      .meta(describeKey('Instance metadata service (IMDS) options', { HttpPutResponseHopLimit: 2 }))
      .optional(),
    InstanceMarketOptions: marketOptionsSchema
      .meta(describeKey('Spot instances or capacity blocks', { MarketType: 'spot' }))
      .optional(),
    CreditSpecification: z
      .strictObject({
        CpuCredits: z
          .enum(['standard', 'unlimited'])
          .meta(
            describeKey('When CPU credits run out, standard throttles and unlimited charges', 'unlimited'),
          ),
      })
      .meta(describeKey('CPU credits of burstable types', { CpuCredits: 'unlimited' }))
      .optional(),
    CpuOptions: cpuOptionsSchema.meta(describeKey('Cores and threads', { ThreadsPerCore: 1 })).optional(),
    LaunchTemplate: launchTemplateSchema
      .meta(
        describeKey('A launch template; fields of this request override it', {
          LaunchTemplateName: 'web',
          Version: '3',
        }),
      )
      .optional(),
    HibernationOptions: z
      .strictObject({ Configured: z.boolean().meta(describeKey('Whether instances can hibernate')) })
      .meta(describeKey('Hibernation', { Configured: false }))
      .optional(),
    CapacityReservationSpecification: capacityReservationSchema
      .meta(describeKey('Capacity reservations to run in', { CapacityReservationPreference: 'open' }))
      .optional(),
    EnclaveOptions: z
      .strictObject({ Enabled: z.boolean().meta(describeKey('Whether instances can run Nitro enclaves')) })
      .meta(describeKey('AWS Nitro Enclaves', { Enabled: true }))
      .optional(),
    EnablePrimaryIpv6: z
      .boolean()
      .meta(describeKey('Whether the first IPv6 address is the primary one and stays'))
      .optional(),
    LicenseSpecifications: z
      .array(
        z.strictObject({
          LicenseConfigurationArn: nonEmptyStringSchema().meta(
            describeKey(
              'License configuration ARN',
              'arn:aws:license-manager:eu-west-1:123456789012:license-configuration:lic-0abc',
            ),
          ),
        }),
      )
      .meta(
        describeKey('License configurations of AWS License Manager', [
          {
            LicenseConfigurationArn:
              'arn:aws:license-manager:eu-west-1:123456789012:license-configuration:lic-0abc',
          },
        ]),
      )
      .optional(),
    MaintenanceOptions: z
      .strictObject({
        AutoRecovery: z
          .enum(['default', 'disabled'])
          .meta(describeKey('Whether EC2 recovers an instance whose host failed', 'disabled'))
          .optional(),
      })
      .meta(describeKey('EC2 automatic recovery', { AutoRecovery: 'disabled' }))
      .optional(),
    NetworkPerformanceOptions: z
      .strictObject({
        BandwidthWeighting: z
          .enum(['default', 'vpc-1', 'ebs-1'])
          .meta(describeKey('Shifts bandwidth toward networking or EBS', 'vpc-1'))
          .optional(),
      })
      .meta(describeKey('Bandwidth weighting', { BandwidthWeighting: 'vpc-1' }))
      .optional(),
    PrivateDnsNameOptions: privateDnsOptionsSchema
      .meta(describeKey('Host names', { HostnameType: 'resource-name' }))
      .optional(),
    InstanceInitiatedShutdownBehavior: z
      .enum(['stop', 'terminate'])
      .meta(describeKey('Whether a shutdown from inside the instance stops or terminates it', 'terminate'))
      .optional(),
    Ipv6AddressCount: z.int().min(0).meta(describeKey('Number of IPv6 addresses', 1)).optional(),
    KernelId: nonEmptyStringSchema()
      .meta(describeKey('Kernel of a paravirtual image', 'aki-0abc'))
      .optional(),
    RamdiskId: nonEmptyStringSchema()
      .meta(describeKey('RAM disk of a paravirtual image', 'ari-0abc'))
      .optional(),
    DisableApiStop: z
      .boolean()
      .meta(describeKey('Enables stop protection, which also blocks every termination'))
      .optional(),

    MinCount: refusedKeySchema('cannot be set: Allocation says how many'),
    MaxCount: refusedKeySchema('cannot be set: Allocation says how many'),
    ClientToken: refusedKeySchema(
      'cannot be set: each launch has a token of its own, so that none happens twice',
    ),
    DryRun: refusedKeySchema('cannot be set: nothing would ever be launched; use `group commit --pretend`'),
    Operator: refusedKeySchema('cannot be set: it is for services of AWS that launch instances for you'),
    AdditionalInfo: refusedKeySchema('cannot be set: EC2 reserves it'),
    PrivateIpAddress: refusedKeySchema('cannot be set: list the addresses as LogicalIDs'),
    Ipv6Addresses: refusedKeySchema(
      'cannot be set: the same address cannot be shared by several instances; use Ipv6AddressCount',
    ),
    TagSpecifications: refusedKeySchema('cannot be set: use Tags beside RunInstancesInput'),
    DisableApiTermination: refusedKeySchema(
      'cannot be set: EC2 would refuse to destroy instances; use Protect on the group',
    ),
    ElasticGpuSpecification: refusedKeySchema('cannot be set: EC2 no longer offers it'),
    ElasticInferenceAccelerators: refusedKeySchema('cannot be set: EC2 no longer offers it'),
  })
  .meta(
    describeKey("The EC2 RunInstances request, with EC2's field names", {
      ImageId: 'ami-0abc',
      InstanceType: 't3.small',
      SubnetId: 'subnet-0abc',
    }),
  );
