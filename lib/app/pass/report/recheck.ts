import type { Instant } from '../../../core/base/ids.js';
import { formerMemberListedProblem, isUnknownDeadVoter } from '../../../core/cluster/former-members.js';
import { freezeInForce } from '../../../core/group/freeze.js';
import { FAR_FUTURE } from '../../../core/group/group-record.js';
import type { GroupStatus } from '../../../core/group/group-status.js';
import { isLiveMember, isPendingOrRunning } from '../../../core/member/instance.js';
import type { PassState } from '../pass-state.js';

/**
 * The delay before an unhealthy cluster is checked again. It is shorter than the interval of the periodic sweep, so the reconcile
 * pass schedules its own timer.
 */
export const CLUSTER_RECHECK_MS = 55_000;
/** The delay before a recheck of a state that may last for good, such as the stopped manager of another group. */
const SLOW_RECHECK_MS = 5 * 60_000;

/**
 * Returns when an unhealthy cluster gets its next reconcile pass. The periodic sweep triggers one only when the cluster's reported
 * state changes, but the next step also depends on status checks and on time.
 */
export const clusterRecheckDueAt = (state: PassState, status: GroupStatus, now: Instant): Instant => {
  const { group, revision, records, cluster, unchecked } = state;
  if (group.watch !== 'watched') return FAR_FUTURE;
  // After a failed call the recheck is slower, to avoid adding to throttling. It is still needed, because the periodic sweep
  // detects changes of a quorum, but not of the list of workers.
  if (formerMemberListedProblem(status) !== undefined)
    return now + (unchecked ? SLOW_RECHECK_MS : CLUSTER_RECHECK_MS);
  if (revision.quorum === undefined || unchecked !== undefined) return FAR_FUTURE;
  const present = records.filter(isLiveMember);
  if (cluster?.kind !== 'read') {
    const awaitsList = cluster !== undefined && present.some(({ state }) => isPendingOrRunning(state));
    // A recheck is needed while `cluster down` waits to be reported, because without a running member only the passing of time
    // confirms the outage.
    const awaitsReport = status.pending?.some(({ name }) => name === 'cluster down');
    return awaitsList || awaitsReport ? now + CLUSTER_RECHECK_MS : FAR_FUTURE;
  }
  if (cluster.hasUnbound && freezeInForce(group, now) === undefined) return now + CLUSTER_RECHECK_MS;
  return cluster.members.some((it) => isUnknownDeadVoter(it, present)) ? now + SLOW_RECHECK_MS : FAR_FUTURE;
};
