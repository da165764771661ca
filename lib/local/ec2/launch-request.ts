import type {
  InstanceNetworkInterfaceSpecification,
  RunInstancesRequest,
  TagSpecification,
} from '@aws-sdk/client-ec2';
import { ipv4ToNumber, isReservedInSubnet, parseCidr, rangeContainsAddress } from './addresses.js';
import type { Ec2Context } from './context.js';
import { ec2NotFoundError, invalidCombinationError, invalidValueError, refusal } from './errors.js';
import type { Ec2TagMap } from './instance-item.js';
import { bootRequirementsOf, INSTANCE_TYPES, type InstanceTypeHardware } from './instance-types.js';
import { mergeWithTemplateData, resolveLaunchTemplateVersion } from './launch-templates.js';
import { validateEc2Tags } from './tag-rules.js';
import type { Ec2AccountResources, LocalImage, LocalNetworkInterface, LocalSubnet } from './world.js';

/** A RunInstances request whose references all exist. */
export interface ValidatedLaunch {
  readonly input: RunInstancesRequest;
  readonly least: number;
  readonly most: number;
  readonly image: LocalImage;
  readonly typeName: string;
  readonly type: InstanceTypeHardware;
  /** The requested subnet, or the candidates from which EC2 may choose. */
  readonly subnets: readonly LocalSubnet[];
  /** The client token's scope: a zone, or `region`. */
  readonly scope: string;
  readonly address?: string;
  /** The existing network interface to launch on, in which case none is created. */
  readonly onInterface?: LocalNetworkInterface;
  readonly securityGroups: readonly { readonly id: string; readonly name: string }[];
  readonly tags: Readonly<Record<'instance' | 'volume' | 'network-interface', Ec2TagMap>>;
}

/** The most bytes of user data: 16 KB in raw form, before it is encoded (EC2 User Guide, "Instance user data"). */
const USER_DATA_BYTES = 16_384;

/** The default instance type (EC2 API Reference, RunInstances). */
const DEFAULT_TYPE = 'm1.small';

/** Validates a request, with EC2's errors. It launches nothing. */
export async function validateLaunchRequest(
  context: Ec2Context,
  given: RunInstancesRequest,
): Promise<ValidatedLaunch> {
  const world = context.world();
  const base = given.LaunchTemplate && resolveLaunchTemplateVersion(world, given.LaunchTemplate);
  const input = base ? mergeWithTemplateData(given, base.data) : given;
  // EC2 API Reference, RequestLaunchTemplateData: "with the RunInstances API … you can't specify InstanceRequirements".
  if ('InstanceRequirements' in input)
    throw invalidCombinationError(
      'A launch template with InstanceRequirements cannot be used with RunInstances',
    );
  const { least, most } = counts(given);
  const image = await findImage(context, world, input.ImageId);
  const typeName = input.InstanceType ?? DEFAULT_TYPE;
  const type = INSTANCE_TYPES.get(typeName);
  if (!type) throw refusal('InvalidParameterValue', `Invalid value '${typeName}' for InstanceType.`);
  if (image.architecture !== undefined && type.architecture !== image.architecture) {
    throw refusal(
      'InvalidParameterValue',
      `The architecture '${type.architecture}' of the specified instance type does not match the architecture '${image.architecture}' of the specified AMI.`,
    );
  }
  const { modes, needsEna } = bootRequirementsOf(typeName, type);
  if (image.bootMode !== undefined && image.bootMode !== 'uefi-preferred' && !modes.includes(image.bootMode))
    throw refusal(
      'InvalidParameterValue',
      `The ${typeName} instance type does not support an AMI with a boot mode of ${image.bootMode.toUpperCase()}.`,
    );
  if (image.lacksEna && needsEna)
    throw refusal(
      'InvalidParameterCombination',
      `Enhanced networking with the Elastic Network Adapter (ENA) is required for the '${typeName}' instance type.`,
    );
  const network = networkOf(world, input, most);
  const { subnets, scope } = findSubnets(world, input, network.subnet);
  const { onInterface } = network;
  const address = checkedAddress(network.address, subnets, most, network.subnet);
  checkUserData(input.UserData);
  if (input.KeyName !== undefined && !world.keyPairs.includes(input.KeyName)) {
    throw refusal('InvalidKeyPair.NotFound', `The key pair '${input.KeyName}' does not exist`);
  }
  checkProfile(world, input);
  const securityGroups = findGroups(world, network.groups, input.SecurityGroups, subnets[0]?.vpc);
  if (onInterface === undefined) checkSharedSubnet(subnets[0], securityGroups);
  const tags = tagsByResource(input.TagSpecifications);
  // EC2 adds these tags to an instance from a launch template (EC2 User Guide, "Launch EC2 instances using a launch template").
  const templateTags = base && {
    'aws:ec2launchtemplate:id': base.template.id,
    'aws:ec2launchtemplate:version': String(base.version),
  };
  return {
    input,
    least,
    most,
    image,
    typeName,
    type,
    subnets,
    scope,
    ...(address === undefined ? {} : { address }),
    ...(onInterface === undefined ? {} : { onInterface }),
    securityGroups,
    tags: { ...tags, instance: { ...tags.instance, ...templateTags } },
  };
}

function counts({ MinCount, MaxCount }: RunInstancesRequest): { least: number; most: number } {
  if (MinCount === undefined || MaxCount === undefined) {
    throw refusal(
      'MissingParameter',
      `The request must contain the parameter ${MinCount === undefined ? 'MinCount' : 'MaxCount'}`,
    );
  }
  if (!Number.isInteger(MinCount) || MinCount < 1) throw invalidValueError('minCount', MinCount);
  if (!Number.isInteger(MaxCount) || MaxCount < MinCount) throw invalidValueError('maxCount', MaxCount);
  return { least: MinCount, most: MaxCount };
}

const ALIAS = /^resolve:ssm:(.+)$/;

async function findImage(
  context: Ec2Context,
  world: Ec2AccountResources,
  wanted: string | undefined,
): Promise<LocalImage> {
  if (wanted === undefined) {
    throw refusal('MissingParameter', 'The request must contain the parameter ImageId');
  }
  const [, parameter] = ALIAS.exec(wanted) ?? [];
  const id = parameter === undefined ? wanted : await context.resolveParameter(parameter);
  if (id === undefined) {
    throw invalidValueError('ImageId', wanted, 'The Systems Manager parameter does not exist.');
  }
  const image = world.images.find((known) => known.id === id);
  if (image) return image;
  if (!id.startsWith('ami-'))
    throw refusal('InvalidAMIID.Malformed', `Invalid id: "${id}" (expecting "ami-...")`);
  throw refusal('InvalidAMIID.NotFound', `The image id '[${id}]' does not exist`);
}

interface Network {
  readonly subnet: string | undefined;
  readonly address: string | undefined;
  readonly groups: readonly string[] | undefined;
  readonly onInterface?: LocalNetworkInterface;
}

/**
 * Returns a launch's subnet, address and security groups. They are set on the request or on its primary interface (device index 0),
 * never on both (EC2 API Reference, InstanceNetworkInterfaceSpecification). Further interfaces are accepted, but not emulated.
 */
function networkOf(world: Ec2AccountResources, input: RunInstancesRequest, most: number): Network {
  const interfaces = input.NetworkInterfaces ?? [];
  if (interfaces.length === 0) {
    // EC2 refuses security group names together with a subnet. The error's wording is taken from many users' reports.
    if (input.SubnetId !== undefined && input.SecurityGroups?.length)
      throw invalidCombinationError('The parameter groupName cannot be used with the parameter subnet');
    return { subnet: input.SubnetId, address: input.PrivateIpAddress, groups: input.SecurityGroupIds };
  }
  const first = interfaces.find(
    ({ DeviceIndex = 0, NetworkCardIndex = 0 }) => DeviceIndex === 0 && NetworkCardIndex === 0,
  );
  if (!first) throw refusal('InvalidParameterValue', 'A primary network interface has device index 0.');
  const twice: readonly (readonly [string, unknown])[] = [
    ['subnet ID', input.SubnetId],
    ['private IP address', input.PrivateIpAddress],
    ['security groups', input.SecurityGroupIds ?? input.SecurityGroups],
  ];
  for (const [what, value] of twice) {
    if (value !== undefined) {
      throw invalidCombinationError(
        `Network interfaces and an instance-level ${what} may not be specified on the same request`,
      );
    }
  }
  if (first.NetworkInterfaceId !== undefined) return onInterface(world, input, first, most);
  return { subnet: first.SubnetId, address: first.PrivateIpAddress, groups: first.Groups };
}

/**
 * An existing interface determines subnet, address and security groups. A request that also sets them, or tags an
 * interface, is refused (EC2 API Reference, InstanceNetworkInterfaceSpecification;
 * github.com/kubernetes-sigs/cluster-api-provider-aws, issue 5594).
 */
function onInterface(
  { interfaces = [] }: Ec2AccountResources,
  { TagSpecifications = [] }: RunInstancesRequest,
  { NetworkInterfaceId: id = '', ...said }: InstanceNetworkInterfaceSpecification,
  most: number,
): Network {
  const found = interfaces.find((one) => one.id === id);
  if (!found) throw ec2NotFoundError('InvalidNetworkInterfaceID.NotFound', 'networkInterface', [id]);
  if (said.SubnetId ?? said.PrivateIpAddress ?? said.Groups)
    throw invalidCombinationError(
      'A network interface may not specify both a network interface ID and a subnet',
    );
  if (said.DeleteOnTermination) {
    const message = 'deleteOnTermination can only be true for a network interface that the launch creates';
    throw refusal('InvalidParameterValue', message);
  }
  if (most > 1) throw invalidCombinationError('A network interface may be specified only for one instance');
  if (TagSpecifications.some(({ ResourceType }) => ResourceType === 'network-interface')) {
    throw refusal(
      'InvalidParameterValue',
      'You cannot specify tags for network interfaces if there are no network interfaces being created by the request.',
    );
  }
  return { subnet: found.subnet, address: undefined, groups: found.securityGroups, onInterface: found };
}

/**
 * Returns the subnets that a launch may use, and the scope of its client token. A subnet implies its zone (EC2 Developer Guide,
 * "RunInstances idempotency").
 */
function findSubnets(
  world: Ec2AccountResources,
  input: RunInstancesRequest,
  subnet: string | undefined,
): { subnets: readonly LocalSubnet[]; scope: string } {
  const zone = input.Placement?.AvailabilityZone;
  if (zone !== undefined && !world.zones.some(({ name }) => name === zone)) {
    throw refusal('InvalidParameterValue', `Invalid availability zone: [${zone}]`);
  }
  if (subnet !== undefined) {
    const known = world.subnets.find(({ id }) => id === subnet);
    if (!known) throw ec2NotFoundError('InvalidSubnetID.NotFound', 'subnet', [subnet]);
    if (zone !== undefined && zone !== known.zone) {
      throw invalidValueError('availabilityZone', zone, `The subnet '${subnet}' is in ${known.zone}.`);
    }
    return { subnets: [known], scope: known.zone };
  }
  const open = world.subnets.filter(
    (known) => known.defaultForZone && (zone === undefined || known.zone === zone),
  );
  if (open.length === 0)
    throw refusal('MissingInput', 'No subnets found for the default VPC. Please specify a subnet.');
  return { subnets: open, scope: zone ?? 'region' };
}

function checkedAddress(
  address: string | undefined,
  subnets: readonly LocalSubnet[],
  most: number,
  namedSubnet: string | undefined,
): string | undefined {
  if (address === undefined) return undefined;
  // EC2 API Reference, RunInstances, PrivateIpAddress: not when launching more than one instance.
  if (most > 1)
    throw invalidCombinationError('A private IP address may be specified only when launching one instance');
  const [subnet] = subnets;
  if (namedSubnet === undefined || !subnet) {
    throw invalidCombinationError('A private IP address may be specified only together with a subnet');
  }
  const number = ipv4ToNumber(address);
  if (number === undefined)
    throw invalidValueError('privateIpAddress', address, 'It is not an IPv4 address.');
  const range = parseCidr(subnet.cidr);
  if (!rangeContainsAddress(range, number)) {
    throw refusal(
      'InvalidParameterValue',
      `Address ${address} does not fall within the subnet's address range`,
    );
  }
  if (isReservedInSubnet(range, number)) {
    throw refusal('InvalidParameterValue', `Address ${address} is in subnet's reserved address range`);
  }
  return address;
}

function checkUserData(userData: string | undefined): void {
  if (userData === undefined) return;
  if (!/^[A-Za-z0-9+/\s]*(?:==?\s*)?$/.test(userData)) {
    throw refusal('InvalidParameterValue', 'Invalid BASE64 encoding of user data.');
  }
  if (Buffer.from(userData, 'base64').length > USER_DATA_BYTES) {
    throw refusal('InvalidParameterValue', `User data is limited to ${USER_DATA_BYTES} bytes`);
  }
}

function checkProfile(
  world: Ec2AccountResources,
  { IamInstanceProfile: profile }: RunInstancesRequest,
): void {
  if (!profile) return;
  const { Arn: arn, Name: name } = profile;
  if (arn !== undefined && name !== undefined) {
    throw invalidCombinationError(
      'The parameter iamInstanceProfile.name cannot be used with iamInstanceProfile.arn',
    );
  }
  const called =
    name ?? /^arn:aws[a-z-]*:iam::\d{12}:instance-profile\/(?:.*\/)?([^/]+)$/.exec(arn ?? '')?.[1];
  const known = called !== undefined && (world.instanceProfiles?.includes(called) ?? true);
  if (!known) {
    const field = arn === undefined ? 'name' : 'arn';
    throw invalidValueError(
      `iamInstanceProfile.${field}`,
      arn ?? name,
      `Invalid IAM Instance Profile ${field === 'arn' ? 'ARN' : 'name'}`,
    );
  }
}

/**
 * Refuses the VPC's default security group in a shared subnet. The message is that of aws/containers-roadmap issue 1602. The code
 * is an assumption, so nothing may depend on it.
 */
function checkSharedSubnet(subnet: LocalSubnet | undefined, groups: ValidatedLaunch['securityGroups']): void {
  if (subnet?.owner !== undefined && groups.some(({ name }) => name === 'default'))
    throw refusal(
      'InvalidGroup.NotFound',
      `You do not have access to a default security group in VPC ${subnet.vpc}`,
    );
}

function findGroups(
  world: Ec2AccountResources,
  ids: readonly string[] | undefined,
  names: readonly string[] | undefined,
  vpc: string | undefined,
): readonly { id: string; name: string }[] {
  const wanted: readonly (readonly ['id' | 'name', string])[] = [
    ...(ids ?? []).map((id) => ['id', id] as const),
    ...(names ?? []).map((name) => ['name', name] as const),
  ];
  const here = world.securityGroups.filter((group) => group.vpc === vpc);
  if (wanted.length === 0) {
    return here.filter(({ name }) => name === 'default').map(({ id, name }) => ({ id, name }));
  }
  return wanted.map(([by, value]) => {
    const group = here.find((known) => known[by] === value);
    if (!group)
      throw refusal('InvalidGroup.NotFound', `The security group '${value}' does not exist in VPC '${vpc}'`);
    return { id: group.id, name: group.name };
  });
}

function tagsByResource(specifications: readonly TagSpecification[] | undefined): ValidatedLaunch['tags'] {
  const found: Record<string, Ec2TagMap> = {};
  for (const { ResourceType: type = '', Tags: tags } of specifications ?? []) {
    if (!['instance', 'volume', 'network-interface', 'spot-instances-request'].includes(type)) {
      throw refusal(
        'InvalidParameterValue',
        `'${type}' is not a valid taggable resource type for this operation.`,
      );
    }
    if (found[type]) {
      throw refusal('InvalidParameterValue', `Tag specification resource type '${type}' must be unique.`);
    }
    found[type] = validateEc2Tags(tags ?? []);
  }
  return {
    instance: found.instance ?? {},
    volume: found.volume ?? {},
    'network-interface': found['network-interface'] ?? {},
  };
}
