import type { FlavorRegistry } from '../ports/flavor.js';
import { namedInstancePlugin } from './plugin-instance.js';

/** Whether the members of a group have data: on volumes, in a cluster with a quorum, or as pets that get snapshots. The properties may contain tokens. */
const hasData = (properties: unknown, flavors: FlavorRegistry): boolean =>
  Object.keys(Object(properties).Instance?.Properties?.Volumes ?? {}).length > 0 ||
  hasQuorum(properties, flavors) ||
  getsSnapshots(properties, flavors);

/** Whether the group's members are EC2 pets that get snapshots. `hasQuorum` has already covered a flavor that a CDK token hides. */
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
    // The size may be a token, and a cluster that is scaled to zero keeps its last copy.
    return flavors.find(String(Plugin))?.quorum(Properties, { kind: 'size', size: 1 }) !== undefined;
  } catch {
    // A token hides the parts of a combo, and one of them may be a cluster.
    return true;
  }
};

/** Whether a deployment that lacks the group must fail. Data protects a group unless it says `Protect: false`. */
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
