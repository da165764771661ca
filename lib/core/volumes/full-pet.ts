import type { GroupRecord } from '../group/group-record.js';
import { type DiskFault, isFullVolume } from '../member/disk-fault.js';
import type { InstanceRecord } from '../member/instance.js';
import type { Revision } from '../spec/group-spec.js';

interface PetFacts {
  readonly group: Pick<GroupRecord, 'steady'>;
  readonly revision: Pick<Revision, 'spec'>;
}

/**
 * Raises a pet's report of a full volume to `full`, which holds its repair, once a successor would fail in the same way. Some volumes are
 * always full, so only a failure within `Repair.Grace` of the launch shows that the software needs the space. A pet is not held if its
 * successor would have another config: the release may be at fault, or may bring the fix.
 */
export const petDiskFault = (
  fault: DiskFault | undefined,
  { health, healthSince, launchedAt, everHealthy, diskFault: before, configHash }: InstanceRecord,
  { group: { steady }, revision: { spec } }: PetFacts,
): DiskFault | undefined => {
  if (!fault?.isPetVolumeFull || health === 'healthy') return fault;
  const isSettled = configHash === spec.configHash && (steady?.configHash ?? configHash) === configHash;
  const isEarly = !everHealthy || healthSince - launchedAt < spec.repair.graceSeconds * 1000;
  const hasFailedEarly = isFullVolume(before) || (health === 'unhealthy' && isEarly);
  return isSettled && hasFailedEarly ? { ...fault, state: 'full' } : fault;
};
