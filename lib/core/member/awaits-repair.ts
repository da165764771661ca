import type { Revision } from '../spec/group-spec.js';
import type { ClassifiedMember } from './classify.js';
import { isStoppingOrStopped, stopCause } from './instance.js';
import { awaitsLargerVolume } from './standing.js';

/**
 * Whether the member is unhealthy and will be replaced when its grace period ends. A member that a user stopped is left alone,
 * unless it was reported unhealthy or belongs to a quorum.
 */
export const awaitsRepair = ({ spec, quorum }: Revision, { bucket, member }: ClassifiedMember): boolean =>
  bucket === 'unhealthy' &&
  spec.repair.enabled &&
  !awaitsLargerVolume(member) &&
  (quorum !== undefined ||
    member.reported !== undefined ||
    !isStoppingOrStopped(member.state) ||
    stopCause(member) !== 'user');
