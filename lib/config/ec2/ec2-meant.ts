import { isJsonObject, type Json, type JsonObject, withoutNulls } from '../../core/base/json.js';

/**
 * The harmless values of RunInstances fields that a group cannot otherwise set. InfraKit, the AWS CLI and exported
 * requests include them.
 */
const IDLE: Readonly<Record<string, readonly Json[]>> = {
  MinCount: [1],
  MaxCount: [1],
  DryRun: [false],
  DisableApiTermination: [false],
  AdditionalInfo: [''],
  ClientToken: [''],
  PrivateIpAddress: [''],
};

/** The lists that are dropped when they are empty, at any depth of the request. */
const LISTS: readonly string[] = [
  'TagSpecifications',
  'ElasticGpuSpecification',
  'ElasticInferenceAccelerators',
  'Ipv6Addresses',
  'Ipv4Prefixes',
  'Ipv6Prefixes',
  'PrivateIpAddresses',
];

/** Normalizes the properties of `aws/ec2-instance` by dropping nulls and fields that have no effect. */
export const normalizeEc2Properties = (properties: Json): Json => {
  const set = withoutNulls(properties);
  if (!isJsonObject(set) || !isJsonObject(set.RunInstancesInput)) return set;
  const input = Object.entries(set.RunInstancesInput).filter(
    ([key, value]) => !(Object.hasOwn(IDLE, key) && IDLE[key]?.includes(value ?? null)),
  );
  return { ...set, RunInstancesInput: withoutEmptyLists(Object.fromEntries(input)) };
};

const withoutEmptyLists = (value: JsonObject): JsonObject =>
  Object.fromEntries(
    Object.entries(value).flatMap(([key, inner]): [string, Json | undefined][] => {
      if (!Array.isArray(inner)) return [[key, inner]];
      if (inner.length === 0 && LISTS.includes(key)) return [];
      return [[key, inner.map((item: Json) => (isJsonObject(item) ? withoutEmptyLists(item) : item))]];
    }),
  );
