import { isIpInCidr, isIpv4 } from '../base/ip-range.js';
import { getAtPath, setAtPath } from '../base/json-path.js';
import type { GroupRecord } from '../group/group-record.js';
import type { Revision, Subnet } from '../spec/group-spec.js';
import type { CarriedOverValue } from './later-changes.js';

const PROPERTIES = ['Instance', 'Properties'];
const INPUT = [...PROPERTIES, 'RunInstancesInput'];

/**
 * The subnets of a rollback that keeps the current pets: those of its target, and those that a pet's address or volumes need.
 * @returns `undefined` if the target's subnets are enough.
 */
export const subnetsForRollback = (
  { volumes = [] }: Pick<GroupRecord, 'volumes'>,
  target: Revision,
  current: Revision,
): { readonly subnets: readonly Subnet[]; readonly values: readonly CarriedOverValue[] } | undefined => {
  const { allocation } = current.spec;
  if (allocation.kind === 'size' || target.interfaces !== undefined) return undefined;
  const known = [...target.pins.subnets, ...current.pins.subnets];
  const own = new Set(target.pools.flatMap(({ subnet }) => known.find(({ id }) => id === subnet) ?? []));
  const needed = allocation.logicalIds.flatMap((pet) => {
    const zone = volumes.find(({ slot }) => slot === pet)?.zone;
    const fits = (subnet: Subnet) => (isIpv4(pet) ? isIpInCidr(pet, subnet.cidr) : subnet.zone === zone);
    return [...own].some(fits) ? [] : (current.pins.subnets.find(fits) ?? []);
  });
  if (needed.length === 0) return undefined;
  const subnets = [...new Set([...own, ...needed])];
  // Remove the other ways to name a subnet, because they cannot be combined with `Subnets`.
  const replaced = [
    ...(getAtPath(target.properties, [...INPUT, 'SubnetId'])
      ? [{ path: [...INPUT, 'SubnetId'], value: undefined }]
      : []),
    ...withoutSubnetIds(target),
  ];
  return {
    subnets,
    values: [{ path: [...PROPERTIES, 'Subnets'], value: subnets.map(({ id }) => id) }, ...replaced],
  };
};

const withoutSubnetIds = ({ properties }: Revision): readonly CarriedOverValue[] => {
  const path = [...INPUT, 'NetworkInterfaces'];
  const interfaces = [getAtPath(properties, path) ?? []].flat();
  return interfaces.some((it) => getAtPath(it, ['SubnetId']) !== undefined)
    ? [{ path, value: interfaces.map((it) => setAtPath(it, ['SubnetId'], undefined)) }]
    : [];
};
