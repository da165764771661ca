/** A deployed resource, for the attributes that follow from its physical ID. */
interface Named {
  readonly id: string;
  /** The ARN of a resource of this account and region. */
  arn(service: string, resource: string): string;
  /** A property's value; `undefined` if the template has none. */
  property(name: string): string | undefined;
}

interface ResourceType {
  /** The properties whose change can replace the resource. */
  readonly replacedBy: readonly string[];
  readonly attributes?: Readonly<Record<string, (it: Named) => string | undefined>>;
}

const itself = ({ id }: Named) => id;

/**
 * The types whose `Ref` is their physical ID. `replacedBy` has the `createOnlyProperties` and `conditionalCreateOnlyProperties`
 * of each type's resource provider schema. A reference to any other type has no known value.
 */
export const CFN_RESOURCE_TYPES: ReadonlyMap<string, ResourceType> = new Map(
  Object.entries<ResourceType>({
    'AWS::CloudWatch::Alarm': { replacedBy: ['AlarmName'] },
    'AWS::EC2::NetworkInterface': {
      replacedBy: [
        ...['PrivateIpAddress', 'InterfaceType', 'SubnetId'],
        ...['PrivateIpAddresses', 'EnablePrimaryIpv6', 'ConnectionTrackingSpecification'],
      ],
      attributes: { Id: itself, PrimaryPrivateIpAddress: (it) => it.property('PrivateIpAddress') },
    },
    'AWS::EC2::LaunchTemplate': { replacedBy: ['LaunchTemplateName'] },
    'AWS::EC2::SecurityGroup': {
      replacedBy: ['GroupDescription', 'GroupName', 'VpcId'],
      attributes: { GroupId: ({ id }) => (id.startsWith('sg-') ? id : undefined) },
    },
    'AWS::EC2::Subnet': {
      replacedBy: [
        ...['VpcId', 'AvailabilityZone', 'AvailabilityZoneId', 'CidrBlock', 'OutpostArn', 'Ipv6Native'],
        ...['Ipv4IpamPoolId', 'Ipv4NetmaskLength', 'Ipv6IpamPoolId', 'Ipv6NetmaskLength', 'Ipv6CidrBlock'],
      ],
      attributes: { SubnetId: itself },
    },
    'AWS::EC2::VPC': {
      replacedBy: ['CidrBlock', 'Ipv4IpamPoolId', 'Ipv4NetmaskLength', 'InstanceTenancy'],
      attributes: { VpcId: itself, CidrBlock: (it) => it.property('CidrBlock') },
    },
    'AWS::EFS::FileSystem': {
      replacedBy: ['AvailabilityZoneName', 'Encrypted', 'KmsKeyId', 'PerformanceMode'],
    },
    'AWS::ElasticLoadBalancingV2::TargetGroup': {
      replacedBy: ['TargetType', 'ProtocolVersion', 'Port', 'Name', 'VpcId', 'Protocol', 'IpAddressType'],
      attributes: { TargetGroupArn: itself },
    },
    'AWS::IAM::InstanceProfile': {
      replacedBy: ['InstanceProfileName', 'Path'],
      attributes: { Arn: (it) => it.arn('iam', `instance-profile${it.property('Path') ?? '/'}${it.id}`) },
    },
    'AWS::KMS::Key': {
      replacedBy: [],
      attributes: { KeyId: itself, Arn: (it) => it.arn('kms', `key/${it.id}`) },
    },
    'AWS::Lambda::Function': {
      replacedBy: ['FunctionName', 'PackageType', 'TenancyConfig', 'DurableConfig'],
      attributes: { Arn: (it) => it.arn('lambda', `function:${it.id}`) },
    },
    'AWS::Logs::LogGroup': { replacedBy: ['LogGroupName'] },
    'AWS::S3::Bucket': { replacedBy: ['BucketName', 'BucketNamePrefix', 'BucketNamespace'] },
    'AWS::SecretsManager::Secret': { replacedBy: ['Name'] },
    'AWS::SNS::Topic': { replacedBy: ['TopicName', 'FifoTopic'], attributes: { TopicArn: itself } },
    'AWS::SQS::Queue': {
      replacedBy: ['FifoQueue', 'QueueName'],
      attributes: {
        QueueName: ({ id }) => id.split('/').at(-1),
        Arn: (it) => it.arn('sqs', it.id.split('/').at(-1) ?? ''),
      },
    },
    'AWS::SSM::Parameter': { replacedBy: ['Name'] },
  }),
);
