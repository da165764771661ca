import type { Revision } from '../spec/group-spec.js';
import type { ClassifiedMember } from './classify.js';
import { isStoppingOrStopped, stopCause } from './instance.js';
import { awaitsLargerVolume } from './standing.js';

/** Whether repair is due at the end of the member's grace. One that a user has stopped is set aside instead, unless it is reported or in a quorum. */
export const awaitsRepair = ({ spec, quorum }: Revision, { bucket, member }: ClassifiedMember): boolean =>
  bucket === 'unhealthy' &&
  spec.repair.enabled &&
  !awaitsLargerVolume(member) &&
  (quorum !== undefined ||
    member.reported !== undefined ||
    !isStoppingOrStopped(member.state) ||
    stopCause(member) !== 'user');
