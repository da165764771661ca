import type { Instant } from '../../../core/base/ids.js';
import { formerMemberListedProblem, isUnknownDeadVoter } from '../../../core/cluster/former-members.js';
import { freezeInForce } from '../../../core/group/freeze.js';
import { FAR_FUTURE } from '../../../core/group/group-record.js';
import type { GroupStatus } from '../../../core/group/group-status.js';
import { isLiveMember, isPendingOrRunning } from '../../../core/member/instance.js';
import type { PassState } from '../pass-state.js';

/**
 * The delay before a cluster in trouble is checked again. It is shorter than the time between two sweeps, so that the pass sends
 * its own timer.
 */
export const CLUSTER_RECHECK_MS = 55_000;
/** The delay before a recheck of a state that may last for good, such as the stopped manager of another group. */
const SLOW_RECHECK_MS = 5 * 60_000;

/**
 * Returns when a cluster in trouble gets its next pass. Its digest wakes it only once, and the next step depends on facts that the digest
 * lacks, such as status checks and the time.
 */
export const clusterRecheckDueAt = (state: PassState, status: GroupStatus, now: Instant): Instant => {
  const { group, revision, records, cluster, unchecked } = state;
  if (group.watch !== 'watched') return FAR_FUTURE;
  // A failed call must not add to throttling. The sweep wakes a quorum when its own calls work, but does not compare the list of workers.
  if (formerMemberListedProblem(status) !== undefined)
    return now + (unchecked ? SLOW_RECHECK_MS : CLUSTER_RECHECK_MS);
  if (revision.quorum === undefined || unchecked !== undefined) return FAR_FUTURE;
  const present = records.filter(isLiveMember);
  if (cluster?.kind !== 'read') {
    const awaitsList = cluster !== undefined && present.some(({ state }) => isPendingOrRunning(state));
    // The outage of a cluster without a running member is confirmed by time alone.
    const awaitsReport = status.pending?.some(({ name }) => name === 'cluster down');
    return awaitsList || awaitsReport ? now + CLUSTER_RECHECK_MS : FAR_FUTURE;
  }
  if (cluster.hasUnbound && freezeInForce(group, now) === undefined) return now + CLUSTER_RECHECK_MS;
  return cluster.members.some((it) => isUnknownDeadVoter(it, present)) ? now + SLOW_RECHECK_MS : FAR_FUTURE;
};
