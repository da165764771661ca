import type { Instant } from '../base/ids.js';
import type { GroupRecord } from '../group/group-record.js';
import { type DiskFault, isFullVolume } from '../member/disk-fault.js';
import type { InstanceRecord } from '../member/instance.js';
import type { Revision } from '../spec/group-spec.js';

interface PetFacts {
  readonly group: Pick<GroupRecord, 'steady'>;
  readonly revision: Pick<Revision, 'spec'>;
}

/** A new pet is judged this long before the end of its grace, so that its full volume is on record when its repair is due. */
const BEFORE_REPAIR_MS = 60_000;
/**
 * A full volume blocks a pet's repair for at most this long after the grace, because the pet may have failed for another reason,
 * which a repair would end.
 */
const MAX_FULL_VOLUME_HOLD_MS = 3_600_000;

/**
 * Raises a pet's report of a full volume to `full`, which blocks its repair, once a successor would fail in the same way. Some
 * volumes are always full, so only a failure within `Repair.Grace` of the launch shows that the software needs the space. A slow
 * boot has not failed yet. The repair is not blocked if a rollout has launched the pet, or its successor would have another config:
 * the release may be at fault, or may bring the fix.
 */
export const petDiskFault = (
  fault: DiskFault | undefined,
  { health, healthSince, launchedAt, everHealthy, diskFault: before, configHash, proving }: InstanceRecord,
  { group: { steady }, revision: { spec } }: PetFacts,
  now: Instant,
): DiskFault | undefined => {
  if (!fault?.isPetVolumeFull || health === 'healthy') return fault;
  const isSettled = configHash === spec.configHash && (steady?.configHash ?? configHash) === configHash;
  const graceEndsAt = launchedAt + spec.repair.graceSeconds * 1000;
  if (now >= graceEndsAt + MAX_FULL_VOLUME_HOLD_MS) return fault;
  const isEarly = everHealthy ? healthSince < graceEndsAt : now >= graceEndsAt - BEFORE_REPAIR_MS;
  const hasFailedEarly = isFullVolume(before) || (health === 'unhealthy' && isEarly);
  return isSettled && proving === undefined && hasFailedEarly ? { ...fault, state: 'full' } : fault;
};
