import type { FlavorRegistry } from '../ports/flavor.js';
import { namedInstancePlugin } from './plugin-instance.js';

/** Whether the members of a group have data: on volumes, in a cluster with a quorum, or as pets that get snapshots. The properties may contain tokens. */
const hasData = (properties: unknown, flavors: FlavorRegistry): boolean =>
  Object.keys(Object(properties).Instance?.Properties?.Volumes ?? {}).length > 0 ||
  hasQuorum(properties, flavors) ||
  getsSnapshots(properties, flavors);

/**
 * Whether the group's members are EC2 pets (instances with a fixed identity) that get snapshots. A flavor that a CDK token hides
 * needs no case here, because `hasQuorum` already counts it.
 */
const getsSnapshots = (properties: unknown, flavors: FlavorRegistry): boolean => {
  const { Allocation, Backup, Ephemeral, Flavor } = Object(properties);
  if (!Allocation?.LogicalIDs?.length || Backup?.Snapshots === false || Ephemeral === true) return false;
  return (
    namedInstancePlugin(Object(properties)) === undefined &&
    flavors.find(String(Flavor?.Plugin))?.keepsVolumes?.(Flavor.Properties ?? {}) === true
  );
};

const hasQuorum = (properties: unknown, flavors: FlavorRegistry): boolean => {
  const { Plugin, Properties = {} } = Object(Object(properties).Flavor);
  try {
    // A size of 1 is assumed, because the real size may be a CDK token, and a cluster that is scaled to zero still keeps one copy
    // of its data.
    return flavors.find(String(Plugin))?.quorum(Properties, { kind: 'size', size: 1 }) !== undefined;
  } catch {
    // A CDK token hides which flavors are combined, so one of them is assumed to form a cluster.
    return true;
  }
};

/**
 * Whether a deployment that removes the group from its stack must fail. A group with data is protected unless it has `Protect:
 * false`.
 */
export const isProtectedInStack = (properties: unknown, flavors: FlavorRegistry): boolean => {
  const { Protect } = Object(properties);
  return Protect === true || (Protect !== false && hasData(properties, flavors));
};

/**
 * Whether the group can move to another stack. It cannot with `NetworkInterfaceIds`, because new interfaces would need the
 * addresses that the running members hold.
 */
export const canChangeStack = (properties: unknown): boolean =>
  Object(properties).Instance?.Properties?.NetworkInterfaceIds === undefined;
