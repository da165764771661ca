import type { InstanceId } from '../../../core/base/ids.js';
import { isLiveMember } from '../../../core/member/instance.js';
import { impairedVolumeMembersToStore } from '../../../core/volumes/impaired-volumes.js';
import type { PassState } from '../pass-state.js';
import { undefinedIfAwsCallFails } from '../unless-call-fails.js';

/** Returns the running, tagged members, which the sweep finds too. */
const runningIds = ({ records }: PassState): readonly InstanceId[] =>
  records.flatMap((it) => (isLiveMember(it) && it.state === 'running' && !it.untagged ? it.id : []));

/** Reads EC2's check of the members' volumes. If the read fails, the pass goes on, and the next sweep asks again. */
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
