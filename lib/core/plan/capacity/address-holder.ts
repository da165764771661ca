import type { LogicalId } from '../../base/ids.js';
import type { GroupRecord } from '../../group/group-record.js';
import type { InstanceDescription } from '../../member/instance.js';
import { GROUP_TAG } from '../../member/tags.js';
import type { LaunchOrder } from '../../order.js';
import type { Revision } from '../../spec/group-spec.js';
import type { InterfaceWithAddress, NetworkInterface } from '../../spec/network-interface.js';
import { sanitizedLine } from '../../text/plain-text.js';

/** The text is stored with each waiting launch. */
const MAX_DESCRIPTION_LENGTH = 60;

/** Says what holds a pet's address or network interface, and what to do. It never advises terminating a group's member. Without `holder`, it is unknown. */
export const addressHolderText = (
  slot: LogicalId | undefined,
  own: NetworkInterface | undefined,
  holder: InstanceDescription | InterfaceWithAddress | undefined,
): string => {
  const what = own === undefined ? `address ${slot}` : `network interface ${own.id} of ${slot}`;
  const fix = own === undefined ? 'remove the address from LogicalIDs' : 'name another';
  if (holder === undefined) {
    const by =
      own === undefined ? 'by a network interface without an instance: free it' : 'elsewhere: detach it';
    return `${what} is in use ${by}, or ${fix}`;
  }
  if ('isInstanceAddress' in holder) {
    const description =
      holder.description && ` ("${sanitizedLine(holder.description).slice(0, MAX_DESCRIPTION_LENGTH)}")`;
    const of = holder.instance === undefined ? '' : ` of ${holder.instance}`;
    return `${what} is in use by network interface ${holder.id}${description}${of}: free it, or ${fix}`;
  }
  const { [GROUP_TAG]: group, Name: name } = holder.tags;
  if (group !== undefined) return `${what} is in use by ${holder.id} of group "${group}": ${fix}`;
  return `${what} is in use by ${holder.id}${name ? ` ("${name}")` : ''}: terminate that, or ${fix}`;
};

/**
 * Returns the volumes of the first pet whose address is taken, separated by spaces. A cluster's data may name the member's address,
 * and a pet with a network interface can change that without its logical ID, so neither has any.
 */
export const movableVolumesOf = (
  { group, revision }: { readonly group: Pick<GroupRecord, 'volumes'>; readonly revision: Revision },
  launches: readonly LaunchOrder[],
): string => {
  if (revision.quorum !== undefined || revision.interfaces !== undefined) return '';
  const [slot] = launches.flatMap((it) => (it.heldBy === undefined ? [] : (it.slot ?? []))).sort();
  return (group.volumes ?? [])
    .filter((it) => it.slot === slot && revision.volumes?.some(({ name }) => name === it.name))
    .map(({ id }) => id)
    .join(' ');
};

/** The key of the document that declares the addresses of a group's pets. */
export const addressDocumentKey = ({ interfaces }: Pick<Revision, 'interfaces'>): string =>
  interfaces === undefined ? 'Allocation.LogicalIDs' : 'Instance.Properties.NetworkInterfaceIds';
