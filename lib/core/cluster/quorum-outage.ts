import type { GroupRecord } from '../group/group-record.js';
import { findingByName } from '../problem/lasting-problems.js';

/**
 * Returns why the group's cluster had no quorum at the last reconcile pass; `undefined` if no outage is known. Work that a user's
 * command requests waits until the quorum returns.
 */
export const quorumOutageReason = (
  group: Pick<GroupRecord, 'watch' | 'status'> | undefined,
): string | undefined => {
  if (group?.watch !== 'watched') return undefined;
  const { status } = group;
  if (status.quorumLost !== undefined) return `quorum is lost (${status.quorumLost})`;
  if (findingByName(status, 'cluster stopped')) return 'cluster is stopped';
  const down = findingByName(status, 'cluster down');
  if (down !== undefined && !down.isUnconfirmed) return 'servers give no member list';
  return status.noQuorumSince === undefined ? undefined : 'members report no quorum';
};

export const STARTS_WHEN_QUORUM_RETURNS_TEXT = 'starts as soon as the quorum returns';

export const updateAwaitsQuorumText = (group: string, outage: string): string =>
  `Its ${outage}: the update ${STARTS_WHEN_QUORUM_RETURNS_TEXT}. To stop it, run holdfast group stop-update ${group}`;
