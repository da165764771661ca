import { BlockList, isIPv4 } from 'node:net';
import type { networkInterfaces } from 'node:os';

/** The private ranges of RFC 1918. A network outside them would hide real hosts from the user's machine. */
const PRIVATE = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16'];

export const ipv4LogicalIds = (logicalIds: readonly string[] = []): readonly string[] =>
  logicalIds.filter(isIPv4);

/** The /24 network that a provider creates for an address. */
export const subnet24Of = (address: string): string => `${address.split('.').slice(0, 3).join('.')}.0/24`;

export function cidrContainsAddress(cidr: string, address: string): boolean {
  const [base = '', bits] = cidr.split('/');
  if (!isIPv4(base) || !isIPv4(address)) return false;
  const list = new BlockList();
  list.addSubnet(base, Number(bits ?? 32));
  return list.check(address);
}

export const cidrsOverlap = (one: string, other: string): boolean =>
  cidrContainsAddress(one, other.split('/')[0] ?? '') || cidrContainsAddress(other, one.split('/')[0] ?? '');

/**
 * Says why no network can be created for a group's addresses.
 * @param isProviders whether an interface of this machine leads to the provider's own networks.
 */
export function newNetworkMistakes(
  addresses: readonly string[],
  interfaces: ReturnType<typeof networkInterfaces>,
  isProviders: (name: string) => boolean = () => false,
): readonly string[] {
  const [first] = addresses;
  if (first === undefined) return [];
  const subnet = subnet24Of(first);
  const apart = addresses.find((address) => !cidrContainsAddress(subnet, address));
  if (apart !== undefined) return [`${first} and ${apart} must be in one /24 network, such as ${subnet}`];
  if (!PRIVATE.some((cidr) => cidrContainsAddress(cidr, first)))
    return [`${first} is not a private address; choose one in ${PRIVATE.join(', ')}`];
  const own = Object.entries(interfaces).flatMap(([name, all = []]) =>
    all.flatMap(({ cidr }) =>
      cidr && !isProviders(name) && cidrsOverlap(cidr, subnet) ? [`${name} has ${cidr}`] : [],
    ),
  );
  if (own.length > 0)
    return [
      `${first} is inside a network of this machine (${own.join(', ')}); choose addresses in another network`,
    ];
  return addresses
    .filter((address) => /\.(?:0|1|255)$/.test(address))
    .map((address) => `${address} is reserved in ${subnet}; choose an address that ends in 2 to 254`);
}
