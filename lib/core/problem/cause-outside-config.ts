import { failedOnVolumeQuota, type InstanceRecord, volumeWaitReason } from '../member/instance.js';
import type { Cause } from './cause.js';

/**
 * Returns the cause of a new member's failure if it does not depend on the config: a stuck volume, or a full EBS quota. Otherwise
 * it returns `undefined`.
 */
export const configIndependentFailureCause = (
  member: InstanceRecord | undefined,
): Cause<'volume-stuck' | 'resource-quota-full'> | undefined => {
  if (member === undefined) return undefined;
  const { disks } = member;
  const hasFailed = disks?.since === undefined && (disks?.why === 'stuck' || disks?.why === 'refused');
  if (hasFailed || volumeWaitReason(member) !== undefined)
    return { kind: 'volume-stuck', resource: disks?.volumes?.join(', ') };
  return failedOnVolumeQuota(member) ? { kind: 'resource-quota-full' } : undefined;
};
