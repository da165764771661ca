import { InvalidInputError } from '../core/base/errors.js';
import type { LogicalId, SpecHash } from '../core/base/ids.js';
import { isAwsReservedIp, isIpInCidr, isIpv4 } from '../core/base/ip-range.js';
import type { InputIssue } from '../core/base/issue.js';
import { isJsonObject } from '../core/base/json.js';
import {
  type Allocation,
  declaredSize,
  type Revision,
  type StoredSpec,
  type Subnet,
} from '../core/spec/group-spec.js';
import { instancePluginOf } from '../core/spec/instance-plugin.js';
import { quotedValue } from '../core/text/schema-issues.js';
import type { FlavorRegistry } from '../ports/flavor.js';
import { ec2CapacityPools, ec2TargetGroups } from './ec2/ec2-instance.js';
import { resolvedInterfacesOfPets } from './ec2/interface-rules.js';
import { declaredVolumes } from './keys/volumes.js';
import { parseGroup } from './parse-group.js';

/**
 * Parses a stored spec again, and adds everything that plans and launches need.
 * @throws {InvalidInputError} when this version of the code no longer accepts the spec.
 */
export const revisionFromStoredSpec = (
  stored: StoredSpec,
  identity: { readonly number: number; readonly specHash: SpecHash },
  flavors: FlavorRegistry,
): Revision => {
  const parsed = parseGroup(stored.id, stored.properties, flavors, true);
  if (!parsed.ok) throw new InvalidInputError(parsed.issues);
  const { allocation, flavor, instance } = parsed.spec;
  // A cluster that is scaled to zero gets the quorum rule of a cluster of one, so that its last copy of the data is protected.
  const isEmptied = declaredSize(allocation) === 0 && parsed.spec.scaling === undefined;
  const quorumOf = (members: Allocation) => flavors.find(flavor.plugin)?.quorum(flavor.properties, members);
  const quorum = quorumOf(allocation) ?? (isEmptied ? quorumOf({ kind: 'size', size: 1 }) : undefined);
  const targetGroups = ec2TargetGroups(instance.properties);
  const volumes = declaredVolumes(instance.properties);
  const interfaces = resolvedInterfacesOfPets(instance.properties, allocation, stored.pins);
  return {
    number: identity.number,
    specHash: identity.specHash,
    spec: parsed.spec,
    properties: stored.properties,
    pins: stored.pins,
    pools:
      instancePluginOf(parsed.spec) === undefined ? ec2CapacityPools(instance.properties, stored.pins) : [{}],
    ...(quorum === undefined ? {} : { quorum }),
    ...(targetGroups.length === 0 ? {} : { targetGroups }),
    ...(volumes.length === 0 ? {} : { volumes }),
    ...(interfaces === undefined ? {} : { interfaces }),
  };
};

/**
 * Reports fixed addresses in a group that declares no subnet, where EC2 would pick one. A launch template may name a subnet, which
 * is not checked here.
 */
export const missingSubnetIssues = (
  logicalIds: readonly LogicalId[],
  { pools, spec }: Pick<Revision, 'pools' | 'spec'>,
): readonly InputIssue[] => {
  const address = logicalIds.find(isIpv4);
  const { properties } = spec.instance;
  const input = isJsonObject(properties) ? properties.RunInstancesInput : undefined;
  const isPlaced = pools.some(({ subnet }) => subnet !== undefined);
  if (address === undefined || isPlaced || (isJsonObject(input) && input.LaunchTemplate !== undefined))
    return [];
  const message = `must name the subnet that holds the address ${quotedValue(address)}, as "Subnets": ["subnet-…"]`;
  return [{ path: 'Instance.Properties.Subnets', message }];
};

/**
 * Checks the pets' addresses against the subnets' ranges. It reports nothing if no range is known, or the logical IDs
 * are not addresses.
 */
export const addressOutsideSubnetIssues = (
  logicalIds: readonly LogicalId[],
  subnets: readonly Subnet[],
): readonly InputIssue[] => {
  if (subnets.length === 0) return [];
  return logicalIds.flatMap((id, index): readonly InputIssue[] => {
    if (!isIpv4(id)) return [];
    const path = `Allocation.LogicalIDs[${index}]`;
    const holder = subnets.find(({ cidr }) => isIpInCidr(id, cidr));
    if (holder === undefined) {
      const ranges = subnets.map((subnet) => `${subnet.id} ${subnet.cidr}`).join(', ');
      return [
        {
          path,
          message: `must be an address in one of the group's subnets (${ranges}), not ${quotedValue(id)}`,
        },
      ];
    }
    if (!isAwsReservedIp(id, holder.cidr)) return [];
    return [
      {
        path,
        message: `AWS reserves ${quotedValue(id)} in ${holder.id} (${holder.cidr}); take another address`,
      },
    ];
  });
};
