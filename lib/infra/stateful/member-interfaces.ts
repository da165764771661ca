import { Stack } from 'aws-cdk-lib';
import { CfnNetworkInterface } from 'aws-cdk-lib/aws-ec2';
import { Construct } from 'constructs';
import { type MemberWithSubnet, PLACEHOLDER_SUBNET_ID } from './place-members.js';

interface MemberInterfacesProps {
  readonly groupId: string;
  readonly members: readonly MemberWithSubnet[];
  readonly securityGroupIds: string[];
}

/** One network interface for each member. It reserves the member's address while no instance runs. */
export class MemberInterfaces extends Construct {
  readonly members: readonly (MemberWithSubnet & { readonly networkInterfaceId: string })[];

  constructor(scope: Construct, id: string, { groupId, members, securityGroupIds }: MemberInterfacesProps) {
    super(scope, id);
    this.members = members.map((member) => {
      // The construct's ID is derived from the address and not from the member's name. CloudFormation creates a new resource before
      // it deletes the old one, so a changed ID would find the address in use.
      const resource = new CfnNetworkInterface(this, member.address.replaceAll('.', 'x'), {
        subnetId: member.subnet.subnetId,
        privateIpAddress: member.address,
        groupSet: securityGroupIds,
        description: `Holdfast: ${member.name} of ${groupId}`,
      });
      return { ...member, networkInterfaceId: resource.ref };
    });
  }
}

/** Returns a warning, keyed by its ID, if another group of the stack has a member's address in the same subnet. */
export function duplicateAddressWarnings(
  group: Construct,
  members: readonly MemberWithSubnet[],
): Readonly<Record<string, string>> {
  const others = Stack.of(group)
    .node.findAll()
    .filter((it) => it instanceof MemberInterfaces);
  const taken = members.flatMap(({ name, address, subnet }) => {
    // Until the CDK has looked up a VPC, the subnets of different VPCs have the same placeholder.
    if (subnet.subnetId === PLACEHOLDER_SUBNET_ID) return [];
    const owner = others.find((it) =>
      it.members.some((other) => other.address === address && other.subnet.subnetId === subnet.subnetId),
    );
    return owner ? [`members.${name}: ${owner.node.scope?.node.path} has ${address} too`] : [];
  });
  return taken.length === 0
    ? {}
    : { 'holdfast:addressInUse': `${taken.join('; ')}. The deployment would fail: choose another address` };
}
