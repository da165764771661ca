import * as z from 'zod';
import type { LogicalId } from '../../core/base/ids.js';
import { isJsonObject, type Json, type JsonObject } from '../../core/base/json.js';
import type { GroupSpec, ValuesResolvedAtCommit } from '../../core/spec/group-spec.js';
import type { InterfacesByLogicalId } from '../../core/spec/network-interface.js';
import { type DocumentMistake, quotedValue } from '../../core/text/schema-issues.js';

export const interfaceIdsSchema = z.record(
  z.string(),
  z.string().regex(/^eni-[0-9a-zA-Z]+$/, { error: 'must be an id such as "eni-0abc"' }),
);

/** The ids of the interfaces that valid properties name, by logical ID. */
export const declaredInterfaces = (properties: Json): Readonly<Record<string, string>> => {
  const declared = isJsonObject(properties) ? properties.NetworkInterfaceIds : undefined;
  return isJsonObject(declared) ? interfaceIdsSchema.parse(declared) : {};
};

/**
 * Returns each pet's network interface, with the details that were looked up at the commit. Returns `undefined` if the group
 * declares none, so that each launch creates its own.
 */
export const resolvedInterfacesOfPets = (
  properties: Json,
  allocation: GroupSpec['allocation'],
  { interfaces = [] }: ValuesResolvedAtCommit,
): InterfacesByLogicalId | undefined => {
  const declared = declaredInterfaces(properties);
  if (Object.keys(declared).length === 0 || allocation.kind === 'size') return undefined;
  const pinned = new Map(interfaces.map((one) => [one.id, one]));
  const known = allocation.logicalIds.flatMap((slot) => {
    const found = pinned.get(declared[slot] ?? '');
    return found === undefined ? [] : [[slot, found] as const];
  });
  return Object.fromEntries(known);
};

/** The fields that a launch may not set, because an existing network interface determines them (EC2 API Reference, RunInstances). */
const BROUGHT = ['Ipv6AddressCount', 'NetworkInterfaces', 'SecurityGroupIds', 'SecurityGroups', 'SubnetId'];

/** Rules between `NetworkInterfaceIds` and the rest of a group. `allocation` is `undefined` if it is invalid. */
export const interfaceMistakes = (
  { Instance }: JsonObject,
  allocation: GroupSpec['allocation'] | undefined,
): readonly DocumentMistake[] => {
  const properties = isJsonObject(Instance) && isJsonObject(Instance.Properties) ? Instance.Properties : {};
  const parsed = interfaceIdsSchema.safeParse(properties.NetworkInterfaceIds);
  if (!parsed.success) return [];
  const path = ['Instance', 'Properties'];
  const input = isJsonObject(properties.RunInstancesInput) ? properties.RunInstancesInput : {};
  const taken = [
    ...(properties.Subnets === undefined ? [] : [[...path, 'Subnets']]),
    ...BROUGHT.flatMap((key) => (input[key] === undefined ? [] : [[...path, 'RunInstancesInput', key]])),
  ].map((at) => ({
    path: at,
    message: 'cannot be set together with NetworkInterfaceIds: instances have what their interface has',
  }));
  return [...taken, ...placeMistakes(parsed.data, allocation, [...path, 'NetworkInterfaceIds'])];
};

const placeMistakes = (
  ids: Readonly<Record<string, string>>,
  allocation: GroupSpec['allocation'] | undefined,
  path: readonly string[],
): readonly DocumentMistake[] => {
  const message =
    'needs LogicalIDs: an instance that is only counted has no identity that an interface could belong to';
  if (allocation?.kind === 'size') return [{ path, message }];
  const missing = (slot: LogicalId): readonly DocumentMistake[] =>
    ids[slot] === undefined
      ? [{ path, message: `must have an interface for each logical ID, also for ${quotedValue(slot)}` }]
      : [];
  const slots = Object.entries(ids);
  const doubled = slots.flatMap(([slot, id], index): readonly DocumentMistake[] => {
    const [other] = slots.slice(0, index).find(([, before]) => before === id) ?? [];
    return other === undefined
      ? []
      : [{ path: [...path, slot], message: `is the interface of ${quotedValue(other)} already` }];
  });
  return [...(allocation?.logicalIds ?? []).flatMap(missing), ...doubled];
};
