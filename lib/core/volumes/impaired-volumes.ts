import type { InstanceId } from '../base/ids.js';
import type { Problem } from '../problem/problem.js';
import { truncatedListText } from '../text/first-of.js';

export const MAX_IMPAIRED_VOLUMES = 20;

/** The members with an impaired volume, as a pass stores them and the sweep compares them. */
export const impairedVolumeMembersToStore = (ids: readonly InstanceId[]): readonly InstanceId[] =>
  [...ids].sort().slice(0, MAX_IMPAIRED_VOLUMES);

/** Returns the problem of members with an impaired volume. No repair follows, because a successor would need the same volume. */
export const impairedVolumeProblem = (ids: readonly InstanceId[] = []): Problem | undefined =>
  ids[0] && {
    name: 'volume impaired',
    why: `a volume of ${truncatedListText(ids, 3)} completes no I/O: EC2's attached EBS status check fails`,
    instance: ids[0],
    cause: { kind: 'volume-impaired', instances: ids.join(' ') },
  };
