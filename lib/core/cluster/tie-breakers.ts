/**
 * Decides when a member on a failed host may be ignored in confirming a cluster's leader
 * (docs/internals/protocol/clusters.md#a-failed-host-beside-a-leader).
 */

import type { InstanceId, Instant } from '../base/ids.js';
import type { GroupRecord } from '../group/group-record.js';
import { failingSince } from '../member/apply-health.js';
import type { InstanceRecord } from '../member/instance.js';
import type { Revision } from '../spec/group-spec.js';
import { volumesWithNewestData } from '../volumes/newest-data.js';

/** After this long without a confirmed leader, a silent member may have led meanwhile, and have the only copy of those writes. */
const DATA_CURRENT_FOR_MS = 5 * 60_000;

/**
 * Returns the members that may be ignored in confirming the leader if their host has failed. This needs a leader that holds an
 * external lease, and members that had the newest data and were healthy within the last five minutes.
 */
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
