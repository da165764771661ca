import type { GroupId } from '../../core/base/ids.js';
import { undefinedIfAwsCallFails } from '../pass/unless-call-fails.js';
import type { Runtime } from '../runtime.js';

/** Whether the read by tags omits a member's volume, so that a pass has to report it. Nothing else reads the volumes of an idle group. */
export const isMemberVolumeMissing = async (runtime: Runtime, id: GroupId): Promise<boolean> => {
  const attached = (await runtime.store.read(id))?.status.volumes ?? [];
  if (attached.length === 0) return false;
  // The next check repeats a read that fails.
  const seen = await undefinedIfAwsCallFails({ runtime }, runtime.volumes.kept(id));
  return seen !== undefined && attached.some((volume) => !seen.some((it) => it.id === volume));
};
