import * as z from 'zod';
import { isJsonObject, type Json, type JsonObject } from '../../core/base/json.js';
import { RESERVED_TAGS } from '../../core/member/tags.js';
import type { LaunchPool, ValuesResolvedAtCommit } from '../../core/spec/group-spec.js';
import { EC2_INSTANCE_PLUGIN } from '../../core/spec/instance-plugin.js';
import { MAX_INSTANCE_TYPES } from '../../core/spec/instance-types.js';
import { MAX_USER_DATA_BYTES } from '../../core/spec/user-data.js';
import type { DocumentPath } from '../../core/text/issue-path.js';
import { type DocumentMistake, quotedValue, schemaMistakes } from '../../core/text/schema-issues.js';
import { describeKey, refusedKeySchema } from '../values.js';
import { imageIdsSchema, instanceRequirementsSchema, instanceTypeMistakes } from './instance-requirements.js';
import { declaredInterfaces, interfaceIdsSchema } from './interface-rules.js';
import { runInstancesInputSchema } from './run-instances-input.js';
import { volumesSchema } from './volumes-schema.js';

/** The canonical name, followed by InfraKit's aliases. */
export const EC2_INSTANCE_NAMES = [EC2_INSTANCE_PLUGIN, 'instance-aws', 'instance-aws/ec2-instance'] as const;

/** The canonical names of the built-in instance plugins. */
export const BUILT_IN_INSTANCE_PLUGINS: readonly string[] = [EC2_INSTANCE_PLUGIN];

/** The canonical name of a built-in instance plugin, or `undefined` for any other name. */
export const builtInInstancePlugin = (name: string): string | undefined =>
  EC2_INSTANCE_NAMES.some((known) => known === name) ? EC2_INSTANCE_PLUGIN : undefined;

const subnet = z.string().regex(/^subnet-[0-9a-zA-Z-]+$/, { error: 'must be an id such as "subnet-0abc"' });
const instanceType = z
  .string()
  .regex(/^[a-z][a-z0-9-]*\.[a-z0-9-]+$/, { error: 'must be an instance type such as "t3.small"' });

/**
 * The schema of a target group's ARN. Source: ELB API Reference, "Amazon resource names":
 * `arn:<partition>:elasticloadbalancing:<region>:<account>:targetgroup/<name>/<id>`.
 */
export const targetGroupArnSchema = z
  .string()
  .regex(
    /^arn:aws[a-z-]*:elasticloadbalancing:[a-z0-9-]+:\d{12}:targetgroup\/[A-Za-z0-9-]{1,32}\/[0-9a-f]+$/,
    {
      error:
        'must be the ARN of a target group such as "arn:aws:elasticloadbalancing:eu-west-1:123456789012:targetgroup/web/73e2d6bc24d8a067"',
    },
  );

/** Properties of `aws/ec2-instance`: InfraKit's, and what Holdfast adds to them. */
export const ec2PropertiesSchema = z
  .strictObject({
    RunInstancesInput: runInstancesInputSchema,
    UserDataBase64: z
      .string()
      .min(1)
      .meta({
        ...describeKey(
          'Binary user data, such as gzip, passed unchanged; alternative to `RunInstancesInput.UserData`',
          'IyEvYmluL3NoCg==',
        ),
        absent: 'none',
      })
      .optional(),
    InstallSsmAgent: z
      .boolean()
      .meta({
        ...describeKey(
          'Installs the SSM agent on a Debian image that has none, after the volumes are mounted and before the boot script',
          true,
        ),
        default: false,
      })
      .optional(),
    Tags: z
      .record(z.string(), z.string())
      .meta({
        ...describeKey('Tags for each instance, its volumes and its network interfaces; at most 46', {
          Name: 'web',
        }),
        absent: 'none',
      })
      .optional(),
    Subnets: z
      .array(subnet)
      .min(1)
      .max(16)
      .meta({
        ...describeKey(
          'Subnets to launch into, balanced across zones; on insufficient capacity the next one is tried',
          ['subnet-0abc', 'subnet-0def'],
        ),
        absent: 'none',
      })
      .optional(),
    InstanceTypes: z
      .array(instanceType)
      .min(1)
      .max(MAX_INSTANCE_TYPES)
      .meta({
        ...describeKey('Instance types in order of preference; the first with capacity is used', [
          't3.small',
          't3a.small',
        ]),
        absent: 'none',
      })
      .optional(),
    InstanceRequirements: instanceRequirementsSchema
      .meta({
        ...describeKey(
          'Selects instance types by attributes, instead of InstanceTypes; resolved at commit and pinned',
          {
            VCpuCount: { Min: 2, Max: 4 },
            MemoryMiB: { Min: 4096 },
          },
        ),
        absent: 'none',
      })
      .optional(),
    ImageIds: imageIdsSchema
      .meta({
        ...describeKey('An image for each architecture, instead of `RunInstancesInput.ImageId`', {
          x86_64: 'ami-0abc',
          arm64: 'ami-0arm',
        }),
        absent: 'none',
      })
      .optional(),
    TargetGroupARNs: z
      .array(targetGroupArnSchema)
      .max(5)
      .meta({
        ...describeKey('Load balancer target groups to register healthy instances with', [
          'arn:aws:elasticloadbalancing:eu-west-1:123456789012:targetgroup/web/73e2d6bc24d8a067',
        ]),
        absent: 'none',
      })
      .optional(),
    Volumes: volumesSchema
      .meta({
        ...describeKey('Persistent volumes, attached to each successive instance of a logical ID', {
          data: { Mount: '/data', Ebs: { VolumeSize: 100 } },
        }),
        absent: 'none',
      })
      .optional(),
    NetworkInterfaceIds: interfaceIdsSchema
      .meta({
        ...describeKey(
          "An existing network interface for each logical ID; its instances get the interface's addresses, subnet and security groups",
          { '10.0.1.10': 'eni-0abc' },
        ),
        absent: 'created at each launch',
      })
      .optional(),
    AttachVolumeInputs: refusedKeySchema(
      'is not supported; use Volumes for disks that follow a logical ID, and BlockDeviceMappings for disks that are deleted with the instance',
    ),
  })
  .meta(
    describeKey('Instances on EC2', { RunInstancesInput: { ImageId: 'ami-0abc', InstanceType: 't3.small' } }),
  );

export type Ec2Properties = z.infer<typeof ec2PropertiesSchema>;

let jsonSchema: Json | undefined;
const ec2JsonSchema = (): Json => {
  jsonSchema ??= JSON.parse(JSON.stringify(z.toJSONSchema(ec2PropertiesSchema))) as Json;
  return jsonSchema;
};

/** Every mistake in the properties of `aws/ec2-instance`, with paths relative to them. */
export const ec2PropertyMistakes = (properties: Json): readonly DocumentMistake[] => {
  if (properties === null) return [{ path: [], message: 'Properties must be set' }];
  const parsed = ec2PropertiesSchema.safeParse(properties);
  const shape = parsed.success ? [] : schemaMistakes(parsed.error.issues, properties, ec2JsonSchema);
  return isJsonObject(properties) ? [...shape, ...ruleMistakes(properties)] : shape;
};

/**
 * Checks the rules between keys. It tolerates malformed input, so that these errors are reported together with the
 * schema's.
 */
const ruleMistakes = (properties: JsonObject): readonly DocumentMistake[] => {
  const mistakes: DocumentMistake[] = [];
  const input = isJsonObject(properties.RunInstancesInput) ? properties.RunInstancesInput : undefined;
  const wrong = (message: string, ...path: DocumentPath) => mistakes.push({ path, message });
  if (input !== undefined) {
    const inside = (message: string, ...path: DocumentPath) => wrong(message, 'RunInstancesInput', ...path);
    if ((input.ImageId ?? input.LaunchTemplate ?? properties.ImageIds) === undefined) {
      inside('is missing; give an image id such as "ami-0abc", or a LaunchTemplate', 'ImageId');
    }
    launchTemplateRules(input, inside);
    placeRules(properties, input, inside);
    const { UserData } = input;
    if (typeof UserData === 'string') {
      if (looksEncoded(UserData)) inside('must be plain text: it is encoded for you', 'UserData');
      const problem = userDataSizeIssue(Buffer.byteLength(UserData));
      if (problem !== undefined) inside(problem, 'UserData');
    }
    if (properties.InstanceTypes !== undefined && input.InstanceType !== undefined) {
      inside('cannot be set together with InstanceTypes; keep one of them', 'InstanceType');
    }
  }
  for (const key of ['Subnets', 'InstanceTypes', 'TargetGroupARNs']) {
    const list = properties[key];
    if (!Array.isArray(list)) continue;
    const seen = new Set<Json>();
    list.forEach((item: Json, index) => {
      if (seen.has(item)) wrong(`${quotedValue(item)} specified more than once`, key, index);
      seen.add(item);
    });
  }
  const encoded = encodedUserDataIssue(properties, input);
  if (encoded !== undefined) wrong(encoded, 'UserDataBase64');
  return [...mistakes, ...instanceTypeMistakes(properties), ...tagMistakes(properties.Tags)];
};

const encodedUserDataIssue = (
  { UserDataBase64: encoded, Volumes }: JsonObject,
  input: JsonObject | undefined,
): string | undefined => {
  if (typeof encoded !== 'string') return undefined;
  if (input?.UserData !== undefined)
    return 'cannot be set together with RunInstancesInput.UserData; keep one of them';
  if (Volumes !== undefined)
    return 'cannot be set together with Volumes, which add to the boot script; write the script into RunInstancesInput.UserData';
  const bytes = Buffer.from(encoded, 'base64');
  // Node skips characters that are not base64, so only the round trip shows that nothing was lost.
  return bytes.toString('base64') === encoded
    ? userDataSizeIssue(bytes.length)
    : 'must be base64 on one line, as `base64 -w0 FILE` prints it';
};

type Report = (message: string, ...path: DocumentPath) => void;

const launchTemplateRules = (input: JsonObject, inside: Report): void => {
  const template = input.LaunchTemplate;
  if (!isJsonObject(template)) return;
  const ways = [template.LaunchTemplateId, template.LaunchTemplateName].filter((way) => way !== undefined);
  if (ways.length !== 1) inside('must have one of LaunchTemplateId and LaunchTemplateName', 'LaunchTemplate');
};

const placeRules = (properties: JsonObject, input: JsonObject, inside: Report): void => {
  const interfaces = Array.isArray(input.NetworkInterfaces) ? input.NetworkInterfaces : [];
  const zone = isJsonObject(input.Placement)
    ? (input.Placement.AvailabilityZone ?? input.Placement.AvailabilityZoneId)
    : undefined;
  if (properties.Subnets !== undefined) {
    const message = 'cannot be set together with Subnets; keep one of them';
    if (input.SubnetId !== undefined) inside(message, 'SubnetId');
    // EC2 accepts a zone together with one subnet, and reports a mismatch itself.
    if (zone !== undefined && Array.isArray(properties.Subnets) && properties.Subnets.length > 1)
      inside(message, 'Placement', 'AvailabilityZone');
    interfaces.forEach((item: Json, index) => {
      // Only the first network interface may lack a subnet, because Holdfast fills in the subnet of only that one at launch.
      if (index > 0)
        inside(
          'must be the only one while Subnets is set: all must be in one zone',
          'NetworkInterfaces',
          index,
        );
      else if (isJsonObject(item) && item.SubnetId !== undefined) {
        inside(message, 'NetworkInterfaces', index, 'SubnetId');
      }
    });
  }
  if (interfaces.length > 0) {
    // EC2: "Network interfaces and an instance-level subnet ID / security groups may not be specified on the same request".
    for (const key of ['SubnetId', 'SecurityGroupIds', 'SecurityGroups', 'Ipv6AddressCount']) {
      if (input[key] !== undefined)
        inside('cannot be set together with NetworkInterfaces; set it on the interface', key);
    }
  }
};

/**
 * The most tags that a user may set. EC2 allows 50 tags, including Holdfast's own, with keys of 128 and values of 256 characters
 * (EC2 User Guide, "Tag restrictions").
 */
export const MAX_USER_TAGS = 50 - RESERVED_TAGS.length;

/** Validates the tags that a plugin adds. The paths start at `Tags`. */
export const tagMistakes = (tags: Json | undefined): readonly DocumentMistake[] => {
  if (!isJsonObject(tags)) return [];
  const mistakes: DocumentMistake[] = [];
  const keys = Object.keys(tags);
  if (keys.length > MAX_USER_TAGS) {
    mistakes.push({ path: ['Tags'], message: `must have at most ${MAX_USER_TAGS} tags, not ${keys.length}` });
  }
  for (const key of keys) {
    const path = ['Tags', key];
    const value = tags[key];
    if (RESERVED_TAGS.includes(key))
      mistakes.push({ path, message: `tag ${quotedValue(key)} is written by Holdfast; remove it` });
    else if (key.toLowerCase().startsWith('aws:')) {
      mistakes.push({ path, message: `tag ${quotedValue(key)} is reserved by AWS; remove it` });
    } else if (key.length === 0 || key.length > 128) {
      mistakes.push({ path, message: 'must have a key of 1 to 128 characters' });
    }
    if (typeof value === 'string' && value.length > 256) {
      mistakes.push({ path, message: `must have at most 256 characters, not ${value.length}` });
    }
  }
  return mistakes;
};

/** The error for user data that is too large, if any. `bytes` is the size before base64. */
export const userDataSizeIssue = (bytes: number): string | undefined =>
  bytes > MAX_USER_DATA_BYTES
    ? `user data must be at most ${MAX_USER_DATA_BYTES} bytes, not ${bytes}; remove ${bytes - MAX_USER_DATA_BYTES}, or fetch the rest from elsewhere at boot`
    : undefined;

/** Whether user data is a base64-encoded script or cloud-init document. */
const looksEncoded = (userData: string): boolean =>
  /^[A-Za-z0-9+/\s]+(?:==?\s*)?$/.test(userData) &&
  /^(?:#!|#cloud-config|#include|Content-Type:|MIME-Version:)/.test(
    Buffer.from(userData, 'base64').toString('latin1'),
  );

const textOf = (value: Json | undefined): string | undefined =>
  typeof value === 'string' ? value : undefined;

const textsOf = (value: Json | undefined): readonly string[] =>
  Array.isArray(value) ? value.filter((item: Json) => typeof item === 'string') : [];

/**
 * Returns the capacity pools (pairs of instance type and subnet) of valid properties, in order of preference. A subnet may come
 * from the first network interface.
 */
export const ec2CapacityPools = (properties: Json, pins: ValuesResolvedAtCommit): readonly LaunchPool[] => {
  const object = isJsonObject(properties) ? properties : {};
  const input = isJsonObject(object.RunInstancesInput) ? object.RunInstancesInput : {};
  const types = pins.types?.map(({ name }) => name) ?? textsOf(object.InstanceTypes);
  const typed: readonly LaunchPool[] =
    types.length === 0 ? [{}] : types.map((type) => ({ instanceType: type }));
  const places = placesOf(object, input, pins);
  return typed.flatMap((pool) => places.map((place) => ({ ...pool, ...place })));
};

/** ARNs of the target groups that valid properties name. */
export const ec2TargetGroups = (properties: Json): readonly string[] =>
  isJsonObject(properties) ? textsOf(properties.TargetGroupARNs) : [];

const placesOf = (
  properties: JsonObject,
  input: JsonObject,
  pins: ValuesResolvedAtCommit,
): readonly LaunchPool[] => {
  const facts = (id: string): LaunchPool => {
    const found = pins.subnets.find((candidate) => candidate.id === id);
    return found === undefined ? {} : { zone: found.zone, cidr: found.cidr };
  };
  const interfaces = new Set(Object.values(declaredInterfaces(properties)));
  if (interfaces.size > 0) {
    const used = (pins.interfaces ?? []).filter(({ id }) => interfaces.has(id));
    const places = new Map(used.map(({ subnet, zone }) => [subnet, { subnet, zone }]));
    return places.size === 0 ? [{}] : [...places.values()];
  }
  const first = Array.isArray(input.NetworkInterfaces)
    ? (input.NetworkInterfaces[0] as Json | undefined)
    : undefined;
  const named = [
    ...textsOf(properties.Subnets),
    textOf(input.SubnetId) ?? textOf(isJsonObject(first) ? first.SubnetId : undefined),
  ].filter((id) => id !== undefined);
  if (named.length > 0) return named.map((id) => ({ subnet: id, ...facts(id) }));
  const zone = textOf(isJsonObject(input.Placement) ? input.Placement.AvailabilityZone : undefined);
  return [zone === undefined ? {} : { zone }];
};
