import type { RequestLaunchTemplateData } from '@aws-sdk/client-ec2';
import { ipv4ToNumber, numberToIpv4, parseCidr, rangeContainsAddress } from './addresses.js';
import type {
  Ec2AccountResources,
  LocalImage,
  LocalLaunchTemplate,
  LocalNetworkInterface,
  LocalSubnet,
} from './world.js';

/** The known fields of a new resource. The others are generated. */
type Known<Thing> = Partial<Omit<Thing, 'id'>> & { readonly id: string };

const DEFAULT_VPC = 'vpc-1';

const defaultVpc = ({ vpcs }: Ec2AccountResources): string =>
  (vpcs.find(({ isDefault }) => isDefault) ?? vpcs[0])?.id ?? DEFAULT_VPC;

/** Adds an item, or replaces the one with the same ID. */
const put = <Thing extends { readonly id: string }>(
  things: readonly Thing[],
  thing: Thing,
): readonly Thing[] =>
  things.some(({ id }) => id === thing.id)
    ? things.map((known) => (known.id === thing.id ? thing : known))
    : [...things, thing];

export const addImageToAccount = (
  world: Ec2AccountResources,
  image: Known<LocalImage>,
): Ec2AccountResources => {
  const before = world.images.find(({ id }) => id === image.id);
  return {
    ...world,
    images: put(world.images, { name: image.id, rootDevice: '/dev/xvda', ...before, ...image }),
  };
};

export const addKeyPairToAccount = (world: Ec2AccountResources, name: string): Ec2AccountResources =>
  world.keyPairs.includes(name) ? world : { ...world, keyPairs: [...world.keyPairs, name] };

/** Adds a VPC with its `default` security group. */
export const addVpcToAccount = (
  world: Ec2AccountResources,
  id: string,
  cidr = '10.0.0.0/16',
): Ec2AccountResources =>
  world.vpcs.some((vpc) => vpc.id === id)
    ? world
    : addSecurityGroupToAccount(
        { ...world, vpcs: [...world.vpcs, { id, cidr, isDefault: false }] },
        { id: `sg-${id.replace(/^vpc-/, '')}-default`, name: 'default', vpc: id },
      );

/** Adds a security group. The same ID may exist in several VPCs, because a document does not name its VPC. */
export const addSecurityGroupToAccount = (
  world: Ec2AccountResources,
  group: { readonly id: string; readonly name?: string; readonly vpc?: string },
): Ec2AccountResources => {
  const { id, name = id, vpc = defaultVpc(world) } = group;
  const others = world.securityGroups.filter((known) => known.id !== id || known.vpc !== vpc);
  return { ...addVpcToAccount(world, vpc), securityGroups: [...others, { id, name, vpc }] };
};

/** Adds a zone with a default subnet, so that a launch may name only the zone. */
export const addZoneToAccount = (world: Ec2AccountResources, name: string): Ec2AccountResources => {
  if (world.zones.some((zone) => zone.name === name)) return world;
  const zones = [...world.zones, { name, id: `${name.replaceAll('-', '')}-az` }];
  const id = `subnet-${name.replaceAll('-', '')}`;
  return addGeneratedSubnetToAccount({ ...world, zones }, { id, zone: name, defaultForZone: true });
};

/** Adds a subnet. By default it gets a free range, in the zone with the fewest subnets. */
export const addGeneratedSubnetToAccount = (
  world: Ec2AccountResources,
  subnet: Known<LocalSubnet>,
): Ec2AccountResources => {
  const before = world.subnets.find(({ id }) => id === subnet.id);
  const vpc = subnet.vpc ?? before?.vpc ?? defaultVpc(world);
  const cidr = subnet.cidr ?? before?.cidr ?? freeRange(world, vpc);
  const zone = subnet.zone ?? before?.zone ?? emptiestZone(world);
  const grown = addVpcToAccount(addZoneToAccount(world, zone), vpc, cidr);
  const { defaultForZone = before?.defaultForZone ?? false, owner = before?.owner, madeUpFor } = subnet;
  return {
    ...grown,
    subnets: put(grown.subnets, {
      id: subnet.id,
      vpc,
      zone,
      cidr,
      defaultForZone,
      ...(owner === undefined ? {} : { owner }),
      ...(madeUpFor === undefined ? {} : { madeUpFor }),
    }),
  };
};

/** Adds a network interface, and derives its address or subnet if one is missing. */
export const addNetworkInterfaceToAccount = (
  world: Ec2AccountResources,
  one: Known<LocalNetworkInterface>,
): Ec2AccountResources => {
  const { interfaces = [] } = world;
  const before = interfaces.find(({ id }) => id === one.id);
  const { address = before?.address } = one;
  const number = address === undefined ? undefined : ipv4ToNumber(address);
  const around = world.subnets.find(
    ({ cidr }) => number !== undefined && rangeContainsAddress(parseCidr(cidr), number),
  );
  const subnet = one.subnet ?? before?.subnet ?? (number === undefined ? world.subnets[0] : around)?.id;
  if (subnet === undefined) {
    const id = `subnet-${one.id.slice(4)}`;
    return addNetworkInterfaceToAccount(
      addGeneratedSubnetToAccount(world, { id, cidr: smallestCidrAround([address ?? '']) }),
      {
        ...one,
        subnet: id,
      },
    );
  }
  const place = { ...before, ...one, subnet, address: address ?? lastFree(world, subnet) };
  return { ...world, interfaces: put(interfaces, place) };
};

/**
 * Returns a subnet's last free address. It is unlikely to collide with instances, which get their addresses from the start of the
 * range.
 */
const lastFree = ({ subnets, interfaces = [] }: Ec2AccountResources, subnet: string): string => {
  const range = parseCidr(subnets.find(({ id }) => id === subnet)?.cidr ?? '10.0.0.0/24');
  const taken = new Set(interfaces.map(({ address }) => address));
  let number = range.first + range.size - 2;
  while (taken.has(numberToIpv4(number))) number -= 1;
  return numberToIpv4(number);
};

/**
 * The region's zone with the fewest subnets. Default subnets do not count, so the first few subnets get separate zones.
 */
const emptiestZone = ({ region, zones: all, subnets }: Ec2AccountResources): string => {
  const zones = all.filter(({ name }) => name.startsWith(region));
  const used = (zone: string) =>
    subnets.filter((subnet) => subnet.zone === zone && !subnet.defaultForZone).length;
  const [first] = [...zones].sort((one, other) => used(one.name) - used(other.name));
  return first?.name ?? `${region}a`;
};

const BITS = 24;
const SIZE = 2 ** (32 - BITS);

/** The next free /24 of the VPC, or beyond its range once it is full. */
const freeRange = ({ vpcs, subnets }: Ec2AccountResources, vpc: string): string => {
  const taken = subnets.map(({ cidr }) => parseCidr(cidr));
  let first = parseCidr(vpcs.find(({ id }) => id === vpc)?.cidr ?? '10.0.0.0/16').first + SIZE;
  while (taken.some((range) => range.first < first + SIZE && first < range.first + range.size)) first += SIZE;
  return `${numberToIpv4(first)}/${BITS}`;
};

/** The smallest range of a subnet, a /24 at least, that holds the addresses. EC2's largest is a /16. */
export const smallestCidrAround = (addresses: readonly string[]): string => {
  const numbers = addresses.flatMap((address) => ipv4ToNumber(address) ?? []);
  for (let bits = BITS; bits > 16; bits--) {
    const size = 2 ** (32 - bits);
    const first = Math.floor((numbers[0] ?? 0) / size) * size;
    if (numbers.every((number) => rangeContainsAddress({ first, size }, number)))
      return `${numberToIpv4(first)}/${bits}`;
  }
  return `${numberToIpv4(Math.floor((numbers[0] ?? 0) / 65_536) * 65_536)}/16`;
};

/** A launch template's ID or name. */
export interface LaunchTemplateRef {
  readonly id?: string | undefined;
  readonly name?: string | undefined;
}

export const findLaunchTemplate = (
  world: Ec2AccountResources,
  { id, name }: LaunchTemplateRef,
): LocalLaunchTemplate | undefined =>
  world.launchTemplates.find((known) => (id === undefined ? known.name === name : known.id === id));

/** Adds a launch template, or a version of an existing one. The default version is unchanged. */
export const addLaunchTemplateVersion = (
  world: Ec2AccountResources,
  which: LaunchTemplateRef,
  data: RequestLaunchTemplateData,
): Ec2AccountResources => {
  const known = findLaunchTemplate(world, which);
  const { id = `lt-${which.name}`, name = which.id ?? '' } = which;
  const template: LocalLaunchTemplate = known
    ? { ...known, versions: [...known.versions, data] }
    : { id, name, defaultVersion: 1, versions: [data] };
  return { ...world, launchTemplates: put(world.launchTemplates, template) };
};
