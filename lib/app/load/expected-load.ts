import { isTransientError } from '../../core/base/errors.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { expectedLoad } from '../../core/scaling/pattern/expected-load.js';
import { unpackLoadProfile } from '../../core/scaling/pattern/stored-profile.js';
import type { MetricPoints } from '../../core/scaling/read-points.js';
import type { Runtime } from '../runtime.js';

/**
 * Returns the load that the group's learned patterns predict, in instances, for `count` minutes from the minute `from`. Returns
 * `undefined` while the group uses no pattern.
 */
export const readExpectedLoad = async (
  { store }: Pick<Runtime, 'store'>,
  { id, status }: GroupRecord,
  from: number,
  count: number,
): Promise<MetricPoints | undefined> => {
  const { outlooks = [] } = status.learned ?? {};
  if (!outlooks.some(({ used }) => used)) return undefined;
  try {
    const stored = await Promise.all(outlooks.map(({ key }) => store.profile(id, key)));
    const histories = stored.flatMap((profile) => unpackLoadProfile(profile)?.history ?? []);
    return histories.length === 0 ? undefined : expectedLoad(histories, from, count);
  } catch (error) {
    // A transient error is ignored, so that the rest of the size history is still shown.
    if (isTransientError(error)) return undefined;
    throw error;
  }
};
