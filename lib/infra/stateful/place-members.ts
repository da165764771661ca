import { Token } from 'aws-cdk-lib';
import type { ISubnet, SelectedSubnets } from 'aws-cdk-lib/aws-ec2';
import { isAwsReservedIp, isIpInCidr, isIpv4 } from '../../core/base/ip-range.js';
import { isDnsLabel } from '../../flavors/node/dns-names.js';

/** The placeholder for every member's subnet ID until the CDK has looked up the VPC. */
export const PLACEHOLDER_SUBNET_ID = 'subnet-pending';

/** A member with the subnet that contains its address. */
export interface MemberWithSubnet {
  readonly name: string;
  readonly address: string;
  readonly subnet: Pick<ISubnet, 'subnetId' | 'availabilityZone'>;
}

/** Finds each member's subnet, and sorts the members by address, so that their order in the app never reaches the template. */
export function assignMembersToSubnets(
  members: Readonly<Record<string, string>>,
  selected: SelectedSubnets,
): { readonly placed: readonly MemberWithSubnet[]; readonly mistakes: readonly string[] } {
  const entries = Object.entries(members);
  if (entries.length === 0 || Array.isArray(members))
    return {
      placed: [],
      mistakes: ["members: must map each name to an address, such as { a: '10.0.96.10' }"],
    };
  const results = entries.map(([name, address]) => {
    if (!isDnsLabel(name))
      return `members: "${name}" must be a DNS label: up to 63 lower-case letters, digits and "-"`;
    if (!isIpv4(address))
      return `members.${name}: must be a literal IPv4 address, not ${Token.isUnresolved(address) ? 'a token' : JSON.stringify(address)}`;
    const [first] = entries.find(([, it]) => it === address) ?? [];
    return first === name ? place(name, address, selected) : `members.${name}: "${first}" has ${address} too`;
  });
  return {
    placed: results.filter((it) => typeof it !== 'string').sort((a, b) => (a.address < b.address ? -1 : 1)),
    mistakes: [...new Set(results.filter((it) => typeof it === 'string'))],
  };
}

/** @returns the placed member, or the reason why it has no subnet. */
function place(name: string, address: string, selected: SelectedSubnets): MemberWithSubnet | string {
  // The CDK synthesizes again once it has looked up the VPC.
  if (selected.isPendingLookup)
    return { name, address, subnet: { subnetId: PLACEHOLDER_SUBNET_ID, availabilityZone: name } };
  const ranges = selected.subnets.map(rangeOf);
  const index = ranges.findIndex((it) => isIpInCidr(address, it ?? ''));
  const [subnet, range] = [selected.subnets[index], ranges[index]];
  if (subnet && range)
    return isAwsReservedIp(address, range)
      ? `members.${name}: AWS reserves ${address}, as it does the first four and the last address of ${range}`
      : { name, address, subnet };
  return ranges.includes(undefined)
    ? "members: the subnets' ranges are unknown: use Vpc.fromLookup, or give vpcSubnets from Subnet.fromSubnetAttributes with ipv4CidrBlock and availabilityZone"
    : `members.${name}: ${address} is in none of the subnets ${ranges.join(', ')}: change it, or vpcSubnets`;
}

function rangeOf(subnet: ISubnet): string | undefined {
  try {
    // An imported subnet throws for each attribute that it was not given.
    const { ipv4CidrBlock, availabilityZone } = subnet;
    return availabilityZone && !Token.isUnresolved(ipv4CidrBlock) ? ipv4CidrBlock : undefined;
  } catch {
    return undefined;
  }
}
