import type { GroupRecord } from '../../core/group/group-record.js';
import type { InstanceRecord } from '../../core/member/instance.js';
import { runsConvergedRelease } from '../../core/revision/runs-converged.js';
import type { Revision } from '../../core/spec/group-spec.js';
import { hasHealthyTarget, type TargetGroupReadings } from './read-target-groups.js';

/**
 * Whether a freeze keeps this new pet out of service. A user may have frozen the group to keep a release away from traffic, so new
 * pets stay out as long as the service is up without them. That means a healthy target in each target group or, without target
 * groups, another healthy member.
 */
export const isPetBlockedByFreeze = (
  group: GroupRecord,
  { quorum }: Revision,
  pet: InstanceRecord,
  readings: TargetGroupReadings,
): boolean => {
  // A member of a cluster with a leader is never kept out, because any member may become the leader, which is the only healthy
  // target.
  if (quorum?.leader !== undefined || runsConvergedRelease(group, pet)) return false;
  if (readings.size === 0) return group.status.healthy > 0;
  return [...readings.values()].every((it) => it.kind !== 'read' || hasHealthyTarget(it));
};
