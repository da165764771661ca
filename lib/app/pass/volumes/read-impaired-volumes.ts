import type { InstanceId } from '../../../core/base/ids.js';
import { isLiveMember } from '../../../core/member/instance.js';
import { impairedVolumeMembersToStore } from '../../../core/volumes/impaired-volumes.js';
import type { PassState } from '../pass-state.js';
import { undefinedIfAwsCallFails } from '../unless-call-fails.js';

/** Returns the running members that have Holdfast's tags. These are the members that the periodic sweep sees too. */
const runningIds = ({ records }: PassState): readonly InstanceId[] =>
  records.flatMap((it) => (isLiveMember(it) && it.state === 'running' && !it.untagged ? it.id : []));

/**
 * Reads EC2's status check of the EBS volumes attached to the members. A failed read is ignored, because the next periodic sweep
 * asks again.
 */
export const readImpairedVolumes = async (state: PassState): Promise<void> => {
  if (state.group.status.volumes === undefined) return;
  const found = await undefinedIfAwsCallFails(
    state,
    state.runtime.instances.withImpairedVolumes(runningIds(state)),
  );
  if (found !== undefined) state.impairedVolumes = impairedVolumeMembersToStore([...found]);
};

/** Returns the members whose volumes the last read showed as impaired, without members that no longer run. */
export const membersWithImpairedVolumes = (state: PassState): readonly InstanceId[] =>
  (state.impairedVolumes ?? state.group.status.impairedVolumes ?? []).filter((id) =>
    runningIds(state).includes(id),
  );
