import type { GroupId } from '../../core/base/ids.js';
import { undefinedIfAwsCallFails } from '../pass/unless-call-fails.js';
import type { Runtime } from '../runtime.js';

/**
 * Whether EC2's listing by tags omits a volume that a member should have, so that a reconcile pass has to report it. Nothing else
 * reads the volumes of an idle group.
 */
export const isMemberVolumeMissing = async (runtime: Runtime, id: GroupId): Promise<boolean> => {
  const attached = (await runtime.store.read(id))?.status.volumes ?? [];
  if (attached.length === 0) return false;
  // A failed read is ignored, because the next periodic check repeats it.
  const seen = await undefinedIfAwsCallFails(
    { runtime },
    runtime.volumes.kept(id, undefined, { ids: attached, areEnough: true }),
  );
  return seen !== undefined && attached.some((volume) => !seen.some((it) => it.id === volume));
};
