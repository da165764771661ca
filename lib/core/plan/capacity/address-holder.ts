import type { LogicalId } from '../../base/ids.js';
import type { InstanceDescription } from '../../member/instance.js';
import { GROUP_TAG } from '../../member/tags.js';
import type { Revision } from '../../spec/group-spec.js';
import type { NetworkInterface } from '../../spec/network-interface.js';

/** Says what holds a pet's address or network interface, and what to do. It never advises terminating a group's member. Without `holder`, no instance has it. */
export const addressHolderText = (
  slot: LogicalId | undefined,
  own: NetworkInterface | undefined,
  holder: InstanceDescription | undefined,
): string => {
  const what = own === undefined ? `address ${slot}` : `network interface ${own.id} of ${slot}`;
  const fix = own === undefined ? 'remove the address from LogicalIDs' : 'name another';
  if (holder === undefined) {
    const by =
      own === undefined ? 'by a network interface without an instance: free it' : 'elsewhere: detach it';
    return `${what} is in use ${by}, or ${fix}`;
  }
  const { [GROUP_TAG]: group, Name: name } = holder.tags;
  if (group !== undefined) return `${what} is in use by ${holder.id} of group "${group}": ${fix}`;
  return `${what} is in use by ${holder.id}${name ? ` ("${name}")` : ''}: terminate that, or ${fix}`;
};

/** The key of the document that declares the addresses of a group's pets. */
export const addressDocumentKey = ({ interfaces }: Pick<Revision, 'interfaces'>): string =>
  interfaces === undefined ? 'Allocation.LogicalIDs' : 'Instance.Properties.NetworkInterfaceIds';
