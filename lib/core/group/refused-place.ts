import type { InstanceRecord } from '../member/instance.js';
import type { Revision } from '../spec/group-spec.js';
import { poolsForLogicalId } from '../spec/pools.js';
import type { LaunchCheckRefusal } from './launch-check.js';

/** Whether a refused launch dry run leaves no subnet and instance type that is known to work for this member's replacement. */
export const refusalBlocksSuccessor = (
  { extent, missingSubnets }: LaunchCheckRefusal,
  revision: Revision,
  { logicalId, zone: ownZone }: InstanceRecord,
  evacuated: { readonly has: (zone: string) => boolean } = new Set(),
): boolean => {
  if (extent !== 'some') return true;
  if (logicalId === undefined) return false;
  return poolsForLogicalId(logicalId, revision)
    .filter(({ zone }) => revision.volumes === undefined || zone === ownZone)
    .filter(({ zone = '' }) => missingSubnets.length === 0 || !evacuated.has(zone))
    .every(({ subnet = '' }) => missingSubnets.includes(subnet));
};
