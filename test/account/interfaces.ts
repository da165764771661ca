import {
  CreateNetworkInterfaceCommand,
  DeleteNetworkInterfaceCommand,
  DescribeSubnetsCommand,
  paginateDescribeNetworkInterfaces,
} from '@aws-sdk/client-ec2';
import type { Clients } from './clients.js';
import type { Made } from './documents.js';
import { LEDGER, planesOf, TRY_TAG } from './names.js';
import { zonesWith } from './zones.js';

type WithEc2 = Pick<Clients, 'ec2'>;

/**
 * Creates the pet's interface in one of the run's subnets, whose public addressing it inherits (EC2 User Guide, "Elastic network
 * interfaces"). It belongs to no stack: an interrupted run deletes the control plane while the pet still holds it.
 */
export async function createPetInterface(
  { ec2 }: WithEc2,
  { stack, instanceType, placement }: Made,
): Promise<string> {
  const zones = await zonesWith(ec2, [instanceType]);
  const Filters = [
    placement
      ? { Name: 'subnet-id', Values: [...placement.subnets] }
      : { Name: 'default-for-az', Values: ['true'] },
  ];
  const { Subnets = [] } = await ec2.send(new DescribeSubnetsCommand({ Filters }));
  const SubnetId = Subnets.find(({ AvailabilityZone = '' }) => zones.includes(AvailabilityZone))?.SubnetId;
  if (SubnetId === undefined) throw new Error(`no zone with a default subnet offers ${instanceType}`);
  const { NetworkInterface } = await ec2.send(
    new CreateNetworkInterfaceCommand({
      SubnetId,
      ...(placement && { Groups: [placement.securityGroup] }),
      Description: `Holdfast: pet of ${LEDGER}`,
      TagSpecifications: [{ ResourceType: 'network-interface', Tags: [{ Key: TRY_TAG, Value: stack }] }],
    }),
  );
  return NetworkInterface?.NetworkInterfaceId ?? '';
}

/** The interfaces that a run has created for the members of one group, or of all. Those that EC2 creates at a launch carry the same tag. */
export async function interfacesOf({ ec2 }: WithEc2, stack: string, group?: string) {
  const Filters = [{ Name: `tag:${TRY_TAG}`, Values: planesOf(stack) }];
  const found: { readonly id: string; readonly isFree: boolean }[] = [];
  for await (const page of paginateDescribeNetworkInterfaces({ client: ec2 }, { Filters }))
    for (const { NetworkInterfaceId: id = '', Description = '', Status } of page.NetworkInterfaces ?? [])
      if (
        Description.startsWith('Holdfast: ') &&
        (group === undefined || Description.endsWith(` of ${group}`))
      )
        found.push({ id, isFree: Status === 'available' });
  return found;
}

/** Deletes those that no instance holds. */
export async function removeFreeInterfaces(clients: WithEc2, stack: string, group?: string): Promise<void> {
  for (const { id, isFree } of await interfacesOf(clients, stack, group))
    if (isFree) await clients.ec2.send(new DeleteNetworkInterfaceCommand({ NetworkInterfaceId: id }));
}
