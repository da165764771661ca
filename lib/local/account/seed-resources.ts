import { createHash } from 'node:crypto';
import { InvokeCommand } from '@aws-sdk/client-lambda';
import { PutParameterCommand } from '@aws-sdk/client-ssm';
import { isIpInCidr, isIpv4 } from '../../core/base/ip-range.js';
import type { Json } from '../../core/base/json.js';
import {
  addGeneratedSubnetToAccount,
  addImageToAccount,
  addKeyPairToAccount,
  addLaunchTemplateVersion,
  addNetworkInterfaceToAccount,
  addSecurityGroupToAccount,
  addZoneToAccount,
  findLaunchTemplate,
  smallestCidrAround,
} from '../ec2/add-to-world.js';
import type { Ec2AccountResources, LocalSubnet } from '../ec2/world.js';
import type { LocalCloud } from '../local-cloud.js';
import { type ReferencedResources, referencedResourcesOf } from './referenced-resources.js';

/**
 * Creates the resources that a document references and the cloud lacks, so that it launches as in its real account.
 * @returns the created resources, such as `image ami-0123456789abcdef0`.
 */
export async function seedMissingResources(
  cloud: Pick<LocalCloud, 'ec2' | 'elb' | 'sqs' | 'ssm' | 'clients' | 'registerFunction'>,
  document: Json,
): Promise<readonly string[]> {
  const named = referencedResourcesOf(document);
  const images: string[] = [];
  for (const name of named.parameters) {
    const image = cloud.ssm.value(name) ?? (await publish(cloud, name));
    images.push(image);
  }
  const before = cloud.ec2.world();
  // A generated image gets the root device name that the document uses, because only the real account knows the true one.
  const root = JSON.stringify(document).includes('"DeviceName":"/dev/sda1"')
    ? { rootDevice: '/dev/sda1' }
    : {};
  cloud.ec2.changeWorld((world) =>
    addMissingReferencedResources(world, { ...named, images: [...named.images, ...images] }, root),
  );
  const after = cloud.ec2.world();
  const vpc = vpcOf(after, named.subnets);
  const targetGroups = named.targetGroups.filter(
    (arn) => arn.includes(':targetgroup/') && !cloud.elb.targetGroups().some((known) => known.arn === arn),
  );
  for (const arn of targetGroups) {
    cloud.elb.createTargetGroup({ arn, name: arn.split('/')[1] ?? arn, ...(vpc && { vpc }) });
  }
  const queues = named.queues.filter((name) => !cloud.sqs.queues().some((known) => known.name === name));
  for (const name of queues) cloud.sqs.createQueue(name);
  const functions: string[] = [];
  for (const name of named.functions) if (await isNewFunction(cloud, name)) functions.push(name);
  return [
    ...newThings(before, after),
    ...targetGroups.map((arn) => `target group ${arn}`),
    ...queues.map((name) => `queue ${name}`),
    ...functions.map((name) => `function ${name}, which returns nothing`),
  ];
}

/**
 * Creates a hook function that accepts requests and leaves their completion to the user.
 * @returns whether the function was missing.
 */
async function isNewFunction(
  cloud: Pick<LocalCloud, 'clients' | 'registerFunction'>,
  name: string,
): Promise<boolean> {
  const ask = new InvokeCommand({ FunctionName: name, InvocationType: 'DryRun' });
  try {
    await cloud.clients('somebody').lambda.send(ask);
    return false;
  } catch {
    cloud.registerFunction(name, async () => undefined, { timeoutSeconds: 3 });
    return true;
  }
}

/** A deterministic ID in EC2's format. */
const idFor = (prefix: string, name: string): string =>
  `${prefix}-${createHash('sha256').update(name).digest('hex').slice(0, 17)}`;

/**
 * Creates a parameter with a new image. Public and versioned names are stored with the account, because PutParameter
 * refuses them.
 */
async function publish(cloud: Pick<LocalCloud, 'ec2' | 'clients'>, name: string): Promise<string> {
  const image = idFor('ami', name);
  if (name.startsWith('/aws/') || name.includes(':')) {
    cloud.ec2.changeWorld((world) => ({
      ...world,
      publicParameters: { ...world.publicParameters, [name]: image },
    }));
  } else {
    const put = new PutParameterCommand({ Name: name, Value: image, Type: 'String' });
    await cloud.clients('somebody').ssm.send(put);
  }
  return image;
}

/** The VPC of the first subnet that is known. */
const vpcOf = ({ subnets }: Ec2AccountResources, named: readonly string[]): string | undefined =>
  subnets.find(({ id }) => named.includes(id))?.vpc;

/** Adds every referenced resource that the account lacks. */
export function addMissingReferencedResources(
  world: Ec2AccountResources,
  named: ReferencedResources,
  newImage: { readonly rootDevice?: string } = {},
): Ec2AccountResources {
  const vpc = vpcOf(world, named.subnets);
  const inVpc = vpc === undefined ? {} : { vpc };
  const steps: readonly ((world: Ec2AccountResources) => Ec2AccountResources)[] = [
    ...named.images
      .filter(isImage)
      .map(
        (id) => (now: Ec2AccountResources) =>
          has(now.images, id) ? now : addImageToAccount(now, { id, ...newImage }),
      ),
    ...named.zones.filter(isZone).map((zone) => (now: Ec2AccountResources) => addZoneToAccount(now, zone)),
    (now) => withSubnets(now, named),
    ...named.interfaces
      .filter(({ id }) => id.startsWith('eni-'))
      .map(
        ({ id, slot }) =>
          (now: Ec2AccountResources) =>
            has(now.interfaces ?? [], id) ? now : withOwn(now, id, slot),
      ),
    ...named.keyPairs.map((name) => (now: Ec2AccountResources) => addKeyPairToAccount(now, name)),
    ...named.securityGroups
      .filter((id) => id.startsWith('sg-'))
      .map((id) => (now: Ec2AccountResources) => withGroup(now, { id, ...inVpc })),
    ...named.securityGroupNames.map(
      (name) => (now: Ec2AccountResources) => withGroup(now, { id: idFor('sg', name), name, ...inVpc }),
    ),
    ...named.launchTemplates.map((template) => (now: Ec2AccountResources) => withTemplate(now, template)),
  ];
  return steps.reduce((now, step) => step(now), world);
}

const withOwn = (world: Ec2AccountResources, id: string, slot: string): Ec2AccountResources =>
  addNetworkInterfaceToAccount(world, { id, ...(isIpv4(slot) ? { address: slot } : {}) });

const isImage = (id: string): boolean => /^ami-[0-9a-z]+$/.test(id);
const isZone = (name: string): boolean => /^[a-z]{2,}(-[a-z]+)+-\d+(-[a-z]+-\d+)?[a-z]$/.test(name);
const has = (things: readonly { readonly id: string }[], id: string): boolean =>
  things.some((thing) => thing.id === id);

const withGroup = (
  world: Ec2AccountResources,
  group: { id: string; name?: string; vpc?: string },
): Ec2AccountResources => {
  const vpc = group.vpc ?? world.vpcs.find(({ isDefault }) => isDefault)?.id;
  const isThere = world.securityGroups.some(
    (known) => known.vpc === vpc && (known.id === group.id || known.name === group.name),
  );
  return isThere ? world : addSecurityGroupToAccount(world, group);
};

/** Adds launchable versions up to the referenced one. */
function withTemplate(
  world: Ec2AccountResources,
  template: ReferencedResources['launchTemplates'][number],
): Ec2AccountResources {
  const image = idFor('ami', template.id ?? template.name ?? '');
  const wanted = Math.min(Number(template.version) || 1, MAX_LAUNCH_TEMPLATE_VERSIONS);
  const there = findLaunchTemplate(world, template)?.versions.length ?? 0;
  if (there >= wanted) return world;
  const data = { ImageId: image, InstanceType: 't3.micro' } as const;
  return Array.from({ length: wanted - there }).reduce<Ec2AccountResources>(
    (now) => addLaunchTemplateVersion(now, template, data),
    addImageToAccount(world, { id: image }),
  );
}

/** The most versions of one launch template (EC2 User Guide, "Restrictions"). */
const MAX_LAUNCH_TEMPLATE_VERSIONS = 10_000;

/** Creates subnets in separate zones, with ranges that contain the pets' addresses. */
function withSubnets(world: Ec2AccountResources, named: ReferencedResources): Ec2AccountResources {
  const ids = named.subnets.filter((id) => id.startsWith('subnet-'));
  const present = ids.flatMap((id) => world.subnets.find((subnet) => subnet.id === id) ?? []);
  const open = ids.filter(
    (id) => present.find((subnet) => subnet.id === id)?.madeUpFor !== undefined || !has(present, id),
  );
  const homeless = named.addresses.filter(
    (address) => isIpv4(address) && !present.some(({ cidr }) => isIpInCidr(address, cidr)),
  );
  const wanted = shared(homeless, open);
  const [zone, ...otherZones] = named.zones.filter(isZone);
  return open.reduce((now, id) => {
    const known = present.find((subnet) => subnet.id === id);
    const addresses = wanted.get(id) ?? [];
    const madeUpFor = [...(known?.madeUpFor ?? []), ...addresses];
    const change: Partial<LocalSubnet> = {
      madeUpFor,
      ...(addresses.length > 0 && { cidr: smallestCidrAround(madeUpFor) }),
      ...(zone !== undefined && otherZones.length === 0 && { zone }),
    };
    const isSettled =
      known !== undefined && addresses.length === 0 && (change.zone ?? known.zone) === known.zone;
    return isSettled ? now : addGeneratedSubnetToAccount(now, { id, ...change });
  }, world);
}

/** Addresses in the same /24 are assigned to the same subnet. */
function shared(
  addresses: readonly string[],
  subnets: readonly string[],
): ReadonlyMap<string, readonly string[]> {
  const beginning = (address: string) => address.slice(0, address.lastIndexOf('.'));
  const found = new Map<string, readonly string[]>();
  for (const [index, common] of [...new Set(addresses.map(beginning))].entries()) {
    const subnet = subnets[index % subnets.length];
    const some = addresses.filter((address) => beginning(address) === common);
    if (subnet !== undefined) found.set(subnet, [...(found.get(subnet) ?? []), ...some]);
  }
  return found;
}

/** Describes the added resources for the user. */
function newThings(before: Ec2AccountResources, after: Ec2AccountResources): readonly string[] {
  const added = (
    what: string,
    list: (world: Ec2AccountResources) => readonly string[],
  ): readonly string[] => {
    const known = new Set(list(before));
    return list(after).flatMap((name) => (known.has(name) ? [] : [`${what} ${name}`]));
  };
  return [
    ...added('image', ({ images }) => images.map(({ id }) => id)),
    ...added('zone', ({ zones }) => zones.map(({ name }) => name)),
    ...added('subnet', ({ subnets }) =>
      subnets.filter(({ madeUpFor }) => madeUpFor).map(({ id, zone, cidr }) => `${id} (${zone}, ${cidr})`),
    ),
    ...added('network interface', ({ interfaces = [] }) =>
      interfaces.map(({ id, subnet, address }) => `${id} (${subnet}, ${address})`),
    ),
    ...added('key pair', ({ keyPairs }) => keyPairs),
    ...added('security group', ({ securityGroups }) =>
      securityGroups.map(({ id, name }) => (name === id ? id : name)),
    ),
    ...added('launch template', ({ launchTemplates }) =>
      launchTemplates.map(({ id, name, versions }) => `${name || id} (version ${versions.length})`),
    ),
  ];
}
