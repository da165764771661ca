/** A failed host beside a leader (docs/internals/protocol/clusters.md#a-failed-host-beside-a-leader). */

import type { InstanceId, Instant } from '../base/ids.js';
import type { GroupRecord } from '../group/group-record.js';
import { failingSince } from '../member/apply-health.js';
import type { InstanceRecord } from '../member/instance.js';
import type { Revision } from '../spec/group-spec.js';
import { volumesWithNewestData } from '../volumes/newest-data.js';

/** After this long without a confirmed leader, a silent member may have led meanwhile, and have the only copy of those writes. */
const DATA_CURRENT_FOR_MS = 5 * 60_000;

/** The members whose failed host may break a tie: the leader holds a lease, and they were healthy minutes ago on the newest data. */
export const tieBreakingMembers = (
  group: Pick<GroupRecord, 'volumes'>,
  revision: Revision,
  records: readonly InstanceRecord[],
  now: Instant,
): readonly InstanceId[] => {
  if (!revision.quorum?.leader?.holdsLease) return [];
  const newest = volumesWithNewestData(group, revision);
  return records
    .filter(({ everHealthy, logicalId }) => everHealthy && newest.some(({ slot }) => slot === logicalId))
    .filter((it) => it.health === 'healthy' || now < failingSince(it) + DATA_CURRENT_FOR_MS)
    .map(({ id }) => id);
};
