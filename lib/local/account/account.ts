import { GetParametersByPathCommand, PutParameterCommand } from '@aws-sdk/client-ssm';
import type { InputIssue } from '../../core/base/issue.js';
import type { Json, JsonObject } from '../../core/base/json.js';
import { addScalingGroup } from '../autoscaling/add-scaling-group.js';
import {
  addGeneratedSubnetToAccount,
  addImageToAccount,
  addKeyPairToAccount,
  addLaunchTemplateVersion,
  addNetworkInterfaceToAccount,
  addSecurityGroupToAccount,
  addZoneToAccount,
  findLaunchTemplate,
} from '../ec2/add-to-world.js';
import { type CpuArchitecture, INSTANCE_TYPES } from '../ec2/instance-types.js';
import type { Ec2AccountResources } from '../ec2/world.js';
import type { LocalCloud } from '../local-cloud.js';
import { referencedResourcesOf } from './referenced-resources.js';
import { addMissingReferencedResources } from './seed-resources.js';
import { addAccountSnapshot, listAccountSnapshots } from './snapshots.js';

/** A resource of the account other than an instance, as `cloud ls` shows it. */
export interface AccountResource {
  readonly ID: string;
  readonly About: JsonObject;
}

type Cloud = Pick<LocalCloud, 'ec2' | 'elb' | 'autoScaling' | 'cloudwatch' | 'clients'>;
type Texts = Readonly<Record<string, string | undefined>>;

interface Kind {
  /** The fields that a new resource may have, beside its id; absent where any are allowed. */
  readonly fields?: readonly string[];
  list(cloud: Cloud): readonly AccountResource[] | Promise<readonly AccountResource[]>;
  /** Adds or updates a resource. Absent for kinds that only AWS defines. */
  add?(cloud: Cloud, id: string, fields: JsonObject): void | Promise<void>;
}

const thing = (ID: string, About: JsonObject = {}): AccountResource => ({ ID, About });

/** Builds an `add` that applies validated fields to the local EC2's account. */
const toWorld =
  (change: (world: Ec2AccountResources, id: string, fields: Texts) => Ec2AccountResources) =>
  ({ ec2 }: Cloud, id: string, fields: JsonObject): void =>
    ec2.changeWorld((world) => change(world, id, fields as Texts));

const KINDS: Readonly<Record<string, Kind>> = {
  images: {
    fields: ['name', 'architecture', 'platform'],
    list: ({ ec2 }) =>
      ec2.world().images.map(({ id, name, architecture = 'any' }) => thing(id, { name, architecture })),
    add: toWorld((world, id, { name, architecture, platform }) =>
      addImageToAccount(world, {
        id,
        ...(name && { name }),
        ...(architecture && { architecture: architecture as CpuArchitecture }),
        ...(platform && { platform: 'windows' }),
      }),
    ),
  },
  subnets: {
    fields: ['zone', 'cidr', 'vpc', 'owner'],
    list: ({ ec2 }) =>
      ec2
        .world()
        .subnets.map(({ id, zone, cidr, vpc, owner }) =>
          thing(id, { zone, cidr, vpc, ...(owner && { owner }) }),
        ),
    add: toWorld((world, id, { zone, cidr, vpc, owner }) =>
      addGeneratedSubnetToAccount(world, {
        id,
        ...(zone && { zone }),
        ...(cidr && { cidr }),
        ...(vpc && { vpc }),
        ...(owner && { owner }),
      }),
    ),
  },
  zones: {
    fields: [],
    list: ({ ec2 }) => ec2.world().zones.map(({ name }) => thing(name)),
    add: toWorld((world, name) => addZoneToAccount(world, name)),
  },
  'key-pairs': {
    fields: [],
    list: ({ ec2 }) => ec2.world().keyPairs.map((name) => thing(name)),
    add: toWorld((world, name) => addKeyPairToAccount(world, name)),
  },
  'security-groups': {
    fields: ['name', 'vpc'],
    list: ({ ec2 }) => ec2.world().securityGroups.map(({ id, name, vpc }) => thing(id, { name, vpc })),
    add: toWorld((world, id, { name, vpc }) =>
      addSecurityGroupToAccount(world, { id, ...(name && { name }), ...(vpc && { vpc }) }),
    ),
  },
  'network-interfaces': {
    fields: ['subnet', 'address', 'public-ip', 'security-group'],
    list: ({ ec2 }) =>
      (ec2.world().interfaces ?? []).map(({ id, subnet, address, publicIp, securityGroups }) =>
        thing(id, {
          subnet,
          address,
          ...(publicIp && { 'public-ip': publicIp }),
          ...(securityGroups && { 'security-group': securityGroups.join() }),
        }),
      ),
    add: toWorld((world, id, { subnet, address, 'public-ip': publicIp, 'security-group': group }) =>
      addNetworkInterfaceToAccount(world, {
        id,
        ...(group && { securityGroups: [group] }),
        ...(subnet && { subnet }),
        ...(address && { address }),
        ...(publicIp && { publicIp }),
      }),
    ),
  },
  'launch-templates': {
    list: ({ ec2 }) =>
      ec2
        .world()
        .launchTemplates.map(({ id, name, versions, defaultVersion }) =>
          thing(id, { name, latest: versions.length, default: defaultVersion }),
        ),
    add: ({ ec2 }, id, fields) => ec2.changeWorld((world) => withTemplate(world, id, fields)),
  },
  'target-groups': {
    fields: ['vpc', 'type', 'deregistration-delay'],
    list: ({ elb }) =>
      elb.targetGroups().map(({ arn, name, vpc }) =>
        thing(arn, {
          name,
          vpc,
          targets: elb
            .targets(arn)
            .map(({ id, state }) => `${id} (${state})`)
            .join(', '),
        }),
      ),
    add: ({ elb }, id, { vpc, type, 'deregistration-delay': delay }) => {
      const arn = id.startsWith('arn:') ? { arn: id } : {};
      const name = id.split('/')[1] ?? id;
      elb.createTargetGroup({
        name,
        ...arn,
        ...(typeof vpc === 'string' && { vpc }),
        ...(typeof type === 'string' && { type }),
        ...(delay !== undefined && { deregistrationDelaySeconds: Number(delay) }),
      });
    },
  },
  alarms: {
    fields: [],
    list: ({ cloudwatch }) =>
      cloudwatch.alarms().map(({ definition, state }) => thing(definition.AlarmName ?? '', { state })),
    add: ({ cloudwatch }, name) => {
      if (cloudwatch.alarm(name) === undefined) cloudwatch.setAlarm(name, 'OK');
    },
  },
  'auto-scaling-groups': {
    fields: ['size', 'min', 'max', 'template', 'subnets', 'target-groups', 'cpu'],
    list: ({ autoScaling }) =>
      autoScaling
        .groups()
        .map(({ name, desired: size, min, max, members }) =>
          thing(name, { size, min, max, instances: members.map(({ id }) => id).join(' ') }),
        ),
    add: ({ clients, elb }, name, fields) =>
      addScalingGroup(clients('somebody').autoScaling, elb, name, fields as Texts),
  },
  snapshots: { fields: ['volume'], list: listAccountSnapshots, add: addAccountSnapshot },
  parameters: { fields: ['value'], list: listParameters, add: putParameter },
  'instance-types': {
    list: () =>
      INSTANCE_TYPES.names.map((name) => {
        const { vcpus = 0, memoryMib, architecture = '' } = INSTANCE_TYPES.get(name) ?? {};
        return thing(name, { vcpus, memoryMib, architecture });
      }),
  },
};

export const ACCOUNT_RESOURCE_KINDS: readonly string[] = Object.keys(KINDS);

/**
 * Lists the account's resources of one kind.
 * @returns `undefined` for an unknown kind.
 */
export async function listAccountResourcesOfKind(
  cloud: Cloud,
  kind: string,
): Promise<readonly AccountResource[] | undefined> {
  return Object.hasOwn(KINDS, kind) ? KINDS[kind]?.list(cloud) : undefined;
}

const IPV4 = /^\d{1,3}(\.\d{1,3}){3}$/;

const FORMS: Readonly<Record<string, readonly [form: RegExp, such: string]>> = {
  cidr: [/^\d+\.\d+\.\d+\.\d+\/(1[6-9]|2[0-8])$/, 'a range from /16 to /28, such as 10.0.9.0/24'],
  architecture: [/^(x86_64|arm64)(_mac)?$/, 'x86_64 or arm64'],
  platform: [/^windows$/, 'windows; leave it out for Linux'],
  zone: [/^[a-z]+(-[a-z]+)+-\d[a-z0-9-]*$/, 'a zone, such as eu-west-1a'],
  vpc: [/^vpc-\w+$/, 'a VPC, such as vpc-0abc'],
  type: [/^(instance|ip|lambda|alb)$/, 'instance, ip, lambda or alb'],
  'deregistration-delay': [/^\d{1,4}$/, 'a number of seconds'],
  size: [/^\d{1,3}$/, 'a number of instances'],
  min: [/^\d{1,3}$/, 'a number of instances'],
  max: [/^\d{1,3}$/, 'a number of instances'],
  cpu: [/^[1-9]\d?$/, 'per cent, such as 60'],
  subnet: [/^subnet-\w+$/, 'a subnet, such as subnet-0abc'],
  owner: [/^\d{12}$/, 'the ID of the account that shares the subnet, such as 210987654321'],
  'security-group': [/^sg-\w+$/, 'a security group, such as sg-0abc'],
  volume: [/^vol-\w+$/, 'a volume, such as vol-0abc'],
  address: [IPV4, 'an address, such as 10.0.1.10'],
  'public-ip': [IPV4, 'an address, such as 203.0.113.10'],
};

const PREFIXES: Readonly<Record<string, string>> = {
  images: 'ami-',
  subnets: 'subnet-',
  'network-interfaces': 'eni-',
  'security-groups': 'sg-',
};

/**
 * Adds or updates a resource.
 * @returns the validation errors; if there are any, nothing was changed.
 */
export async function addAccountResource(
  cloud: Cloud,
  kind: string,
  id: string,
  fields: JsonObject,
): Promise<readonly InputIssue[]> {
  const { add, fields: known } = (Object.hasOwn(KINDS, kind) ? KINDS[kind] : undefined) ?? {};
  if (add === undefined) {
    const kinds = Object.entries(KINDS).flatMap(([name, { add: adds }]) => (adds ? [name] : []));
    return [{ path: 'Kind', message: `"${kind}" cannot be added; known: ${kinds.join(', ')}` }];
  }
  const prefix = PREFIXES[kind] ?? '';
  const issues = [
    ...(id.startsWith(prefix) && id.length > prefix.length
      ? []
      : [{ path: 'ID', message: `"${id}" is not an ID; give one such as ${prefix}0abc` }]),
    ...(known === undefined
      ? []
      : Object.entries(fields).flatMap(([key, value]) => wrong(known, key, value))),
  ];
  if (issues.length === 0) await add(cloud, id, fields);
  return issues;
}

function wrong(known: readonly string[], key: string, value: Json | undefined): readonly InputIssue[] {
  if (!known.includes(key)) {
    return [{ path: key, message: `is not known here; known: ${known.join(', ') || 'nothing but the id'}` }];
  }
  const [form, such] = FORMS[key] ?? [/./s, 'a text'];
  if (typeof value === 'string' && form.test(value)) return [];
  return [{ path: key, message: `is ${JSON.stringify(value)}; give ${such}` }];
}

/**
 * Adds or updates a launch template. `name`, `default` and `versions` describe the template, and every other field belongs to
 * RunInstances. A new version inherits from the last one, as with `--source-version`. `versions` replaces all versions.
 */
function withTemplate(world: Ec2AccountResources, id: string, fields: JsonObject): Ec2AccountResources {
  const { name: called, default: wanted, versions, ...given } = fields;
  const which = id.startsWith('lt-')
    ? { id, ...(typeof called === 'string' && { name: called }) }
    : { name: id };
  const known = findLaunchTemplate(world, which);
  const whole = Array.isArray(versions) ? versions : undefined;
  const isChanged = known === undefined || Object.keys(given).length > 0;
  const added = whole ?? (isChanged ? [{ ...known?.versions.at(-1), ...listed(given) }] : []);
  const others = world.launchTemplates.filter((template) => template !== known);
  const started = whole === undefined ? world : { ...world, launchTemplates: others };
  const grown = added.reduce<Ec2AccountResources>(
    (now, data) =>
      addLaunchTemplateVersion(
        addMissingReferencedResources(now, referencedResourcesOf({ RunInstancesInput: data })),
        which,
        data,
      ),
    started,
  );
  const template = findLaunchTemplate(grown, which);
  const defaultVersion = Number(wanted ?? template?.defaultVersion);
  if (template?.versions[defaultVersion - 1] === undefined) {
    throw new Error(`launch template "${id}" has no version ${String(wanted)} that could be the default`);
  }
  return {
    ...grown,
    launchTemplates: grown.launchTemplates.map((one) =>
      one === template ? { ...one, defaultVersion } : one,
    ),
  };
}

/** Splits comma-separated text where RunInstances takes a list. */
const listed = (fields: JsonObject): JsonObject =>
  Object.fromEntries(
    Object.entries(fields).map(([key, value]) => [
      key,
      /^SecurityGroup(Id)?s$/.test(key) && typeof value === 'string' ? value.split(',') : value,
    ]),
  );

async function listParameters({ ec2, clients }: Cloud): Promise<readonly AccountResource[]> {
  const { ssm } = clients('somebody');
  const found: AccountResource[] = [];
  let token: string | undefined;
  do {
    const page = await ssm.send(
      new GetParametersByPathCommand({ Path: '/', Recursive: true, ...(token && { NextToken: token }) }),
    );
    for (const { Name = '', Value = '' } of page.Parameters ?? []) found.push(thing(Name, { value: Value }));
    token = page.NextToken;
  } while (token !== undefined);
  const published = Object.entries(ec2.world().publicParameters ?? {});
  return [...found, ...published.map(([name, value]) => thing(name, { value }))];
}

/** Stores an SSM parameter. PutParameter refuses AWS's public parameters, so those are stored with the account. */
async function putParameter({ ec2, clients }: Cloud, name: string, { value }: JsonObject): Promise<void> {
  const text = String(value);
  if (name.startsWith('/aws/')) {
    ec2.changeWorld((world) => ({
      ...world,
      publicParameters: { ...world.publicParameters, [name]: text },
    }));
    return;
  }
  const put = new PutParameterCommand({ Name: name, Value: text, Type: 'String', Overwrite: true });
  await clients('somebody').ssm.send(put);
}
