import { type InstanceRecord, lackedVolumeQuota, volumeWaitReason } from '../member/instance.js';
import type { Cause } from './cause.js';

/** A failure of a new member that any revision would have. */
export const causeOutsideConfig = (
  member: InstanceRecord | undefined,
): Cause<'volume-stuck' | 'resource-quota-full'> | undefined => {
  if (member === undefined) return undefined;
  const { disks } = member;
  const hasFailed = disks?.since === undefined && (disks?.why === 'stuck' || disks?.why === 'refused');
  if (hasFailed || volumeWaitReason(member) !== undefined)
    return { kind: 'volume-stuck', resource: disks?.volumes?.join(', ') };
  return lackedVolumeQuota(member) ? { kind: 'resource-quota-full' } : undefined;
};
