/** An IPv4 range. */
export interface Ipv4Range {
  readonly first: number;
  readonly size: number;
}

export const parseCidr = (cidr: string): Ipv4Range => {
  const [base = '', bits = '32'] = cidr.split('/');
  return { first: ipv4ToNumber(base) ?? 0, size: 2 ** (32 - Number(bits)) };
};

/**
 * Converts an IPv4 address to a number.
 * @returns `undefined` if the text is not an IPv4 address.
 */
export const ipv4ToNumber = (address: string): number | undefined => {
  const parts = address.split('.');
  if (parts.length !== 4) return undefined;
  let value = 0;
  for (const part of parts) {
    if (!/^\d{1,3}$/.test(part) || Number(part) > 255) return undefined;
    value = value * 256 + Number(part);
  }
  return value;
};

export const numberToIpv4 = (address: number): string =>
  [24, 16, 8, 0].map((shift) => Math.floor(address / 2 ** shift) % 256).join('.');

/** VPC User Guide, Subnet CIDR blocks: the first four addresses and the last one of a subnet are reserved. */
const RESERVED_FIRST = 4;
const RESERVED_LAST = 1;

export const rangeContainsAddress = (range: Ipv4Range, address: number): boolean =>
  address >= range.first && address < range.first + range.size;

export const isReservedInSubnet = (range: Ipv4Range, address: number): boolean =>
  address < range.first + RESERVED_FIRST || address >= range.first + range.size - RESERVED_LAST;

/** The number of assignable addresses in a range. */
export const usableAddressCount = (range: Ipv4Range): number =>
  Math.max(0, range.size - RESERVED_FIRST - RESERVED_LAST);

/** Allocates the private addresses of each subnet. */
export interface AddressAllocator {
  isTaken(subnet: string, address: string): boolean;
  free(subnet: string, range: Ipv4Range): number;
  /** The next free address. Recently released addresses are used last. */
  next(subnet: string, range: Ipv4Range): string | undefined;
  take(subnet: string, address: string): void;
  release(subnet: string, address: string): void;
}

export function newAddressAllocator(): AddressAllocator {
  const taken = new Map<string, Set<string>>();
  const lastGiven = new Map<string, number>();
  const of = (subnet: string): Set<string> => {
    const known = taken.get(subnet) ?? new Set<string>();
    taken.set(subnet, known);
    return known;
  };
  return {
    isTaken: (subnet, address) => of(subnet).has(address),
    free: (subnet, range) => usableAddressCount(range) - of(subnet).size,
    next: (subnet, range) => {
      const count = usableAddressCount(range);
      const from = lastGiven.get(subnet) ?? -1;
      for (let step = 1; step <= count; step++) {
        const offset = (from + step) % count;
        const address = numberToIpv4(range.first + RESERVED_FIRST + offset);
        if (of(subnet).has(address)) continue;
        lastGiven.set(subnet, offset);
        return address;
      }
      return undefined;
    },
    take: (subnet, address) => {
      of(subnet).add(address);
    },
    release: (subnet, address) => {
      of(subnet).delete(address);
    },
  };
}
