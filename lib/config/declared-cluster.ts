import { groupId, logicalId } from '../core/base/ids.js';
import { declaredEncryption, type EncryptionStep } from '../core/spec/encryption.js';
import { type Allocation, declaredSize } from '../core/spec/group-spec.js';
import type { FlavorRegistry } from '../ports/flavor.js';
import type { DeclaredGroup } from './check-declared.js';

/** The cluster that a group in a CDK app forms or joins. */
export interface DeclaredCluster {
  /** The flavor's canonical name. */
  readonly flavor: string;
  readonly name: string;
  /** The cluster role, such as `manager`, that the group's `NodeRole` construct must be given. */
  readonly role: string;
  /** Whether the members form the cluster, unlike workers. */
  readonly founds: boolean;
  /** The number of members; below 1 if the size is an unresolved CDK token. */
  readonly members: number;
  readonly needsMajority: boolean;
  readonly encryption: EncryptionStep | undefined;
}

/**
 * Returns the cluster that a declared group forms or joins. It is `undefined` if the flavor has no cluster or refuses its
 * properties, as it does when the cluster's name is a CDK token.
 */
export function declaredCluster(
  { id, properties }: DeclaredGroup,
  flavors: FlavorRegistry,
): DeclaredCluster | undefined {
  const { Flavor, Allocation: declared } = Object(properties);
  const flavor = flavors.find(String(Flavor?.Plugin));
  const own = Flavor?.Properties ?? {};
  const allocation: Allocation = Array.isArray(declared?.LogicalIDs)
    ? { kind: 'logicalIds', logicalIds: declared.LogicalIDs.map(logicalId) }
    : { kind: 'size', size: Number(declared?.Size) };
  try {
    const place = flavor?.cluster?.(own, { stack: 'any', group: groupId(id), allocation });
    if (flavor === undefined || place === undefined) return undefined;
    const quorum = flavor.quorum(own, allocation);
    return {
      flavor: flavor.name,
      name: place.path.slice(place.path.lastIndexOf('/') + 1),
      role: flavor.name.split('/')[1] ?? (place.founds ? 'member' : 'worker'),
      founds: place.founds,
      members: declaredSize(allocation),
      needsMajority: quorum !== undefined && quorum.leader === undefined && !quorum.sharded,
      encryption: declaredEncryption(Object(properties)),
    };
  } catch {
    return undefined;
  }
}
