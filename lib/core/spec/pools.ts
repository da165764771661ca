import type { LogicalId } from '../base/ids.js';
import { isAwsReservedIp, isIpInCidr, isIpv4 } from '../base/ip-range.js';
import type { LaunchPool, Revision } from './group-spec.js';

/** Returns the most preferred pool whose subnet contains the address; `undefined` when none does or it is reserved there. */
export const poolForAddress = (ip: string, pools: readonly LaunchPool[]): LaunchPool | undefined =>
  pools.find(({ cidr }) => cidr !== undefined && isIpInCidr(ip, cidr) && !isAwsReservedIp(ip, cidr));

/**
 * The pools that a pet may be launched into. A pet with its own network interface, or with an IP address as its logical ID, needs the
 * subnet that holds it, even when that subnet lacks capacity. A pool without a known CIDR range may hold any address.
 */
export const poolsForLogicalId = (
  slot: LogicalId,
  { pools, interfaces }: Pick<Revision, 'pools' | 'interfaces'>,
): readonly LaunchPool[] => {
  if (interfaces !== undefined) return pools.filter(({ subnet }) => subnet === interfaces[slot]?.subnet);
  return isIpv4(slot)
    ? pools.filter((pool) => pool.cidr === undefined || poolForAddress(slot, [pool]) !== undefined)
    : pools;
};
