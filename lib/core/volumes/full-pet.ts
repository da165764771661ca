import type { Instant } from '../base/ids.js';
import type { GroupRecord } from '../group/group-record.js';
import { type DiskFault, isFullVolume } from '../member/disk-fault.js';
import type { InstanceRecord } from '../member/instance.js';
import type { Revision } from '../spec/group-spec.js';

interface PetFacts {
  readonly group: Pick<GroupRecord, 'steady'>;
  readonly revision: Pick<Revision, 'spec'>;
}

/**
 * A new pet's full volume is evaluated this long before its grace period ends, so that it is recorded by the time its repair is
 * due.
 */
const BEFORE_REPAIR_MS = 60_000;
/**
 * A full volume blocks a pet's repair for at most this long after the grace, because the pet may have failed for another reason,
 * which a repair would end.
 */
const MAX_FULL_VOLUME_HOLD_MS = 3_600_000;

/**
 * Returns a pet's disk fault, raised to `full` (which blocks its repair) if a replacement would fail on the same full volume. Some
 * volumes are always full, so only a failure within `Repair.Grace` of the launch shows that the software needs the space; a slow
 * boot is no failure yet. The repair is not blocked if a rollout launched the pet or its replacement would have another config,
 * since the release may be the fault or the fix.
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
