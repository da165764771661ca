import type { Instant } from '../../../core/base/ids.js';
import { failedRecoveryProblem } from '../../../core/cluster/recovery.js';
import { unfinishedDataCopy } from '../../../core/member/copy.js';
import { isLiveMember } from '../../../core/member/instance.js';
import { findingByName } from '../../../core/problem/lasting-problems.js';
import type { Problem } from '../../../core/problem/problem.js';
import {
  dataCopyProblems,
  FAILOVER_PROBLEMS,
  failoverProblem,
  twoLeadersProblem,
} from '../../../core/state/leader-problems.js';
import { targetGroupName } from '../../../core/text/target-group-name.js';
import { hasHealthyTarget, readTargetGroups } from '../../health/read-target-groups.js';
import type { PassState } from '../pass-state.js';
import { unconfirmedLeaderProblem } from './failed-beside-leader.js';
import { staleDataWaitProblem } from './stale-problems.js';

/** The problems of a cluster's leader and replicas, and of a recovery that was to give it a leader. */
export const leaderAndReplicaProblems = async (
  state: PassState,
  now: Instant,
): Promise<readonly (Problem | undefined)[]> => [
  twoLeadersProblem(state.cluster, state.revision),
  failedRecoveryProblem(state.group.refounding, state.cluster),
  await unconfirmedLeaderProblem(state),
  ...failoverProblems(state),
  staleDataWaitProblem(state, now),
  ...dataCopyProblems(state.records, state.revision, now).map((it) => withSharedCause(state, it)),
  await noHealthyTarget(state),
];

/** Returns the problems that would prevent a failover. A pass without a health check keeps the last finding. */
const failoverProblems = ({ cluster, group, records }: PassState): readonly (Problem | undefined)[] => {
  if (!records.some(isLiveMember)) return [];
  return cluster
    ? [failoverProblem(cluster)]
    : FAILOVER_PROBLEMS.map((name) => findingByName(group.status, name));
};

/**
 * Changes the cause of a `copy slow` problem to `one-copy` if several replicas have fallen behind, and only the leader has current
 * data. Replacing one replica would not help then.
 */
const withSharedCause = ({ group, records }: PassState, problem: Problem): Problem => {
  const since = group.status.current?.aloneSince;
  const behind = records.filter(
    (it) => isLiveMember(it) && it.everHealthy && unfinishedDataCopy(it) !== undefined,
  );
  return problem.name === 'copy slow' && since !== undefined && behind.length > 1
    ? { ...problem, cause: { kind: 'one-copy', since } }
    : problem;
};

/**
 * Reports a target group without a healthy target. Target groups do not decide the health of a cluster with a leader, so nothing
 * else shows that clients cannot reach it.
 */
const noHealthyTarget = async ({
  runtime,
  revision,
  cluster,
  group,
}: PassState): Promise<Problem | undefined> => {
  if (revision.quorum?.leader === undefined) return undefined;
  const known = findingByName(group.status, 'no healthy target');
  if (cluster?.kind !== 'read') return known;
  const readings = [...(await readTargetGroups(runtime.targetGroups, revision.targetGroups ?? []))];
  const [resource, reading] = readings.find(([, it]) => hasHealthyTarget(it) === false) ?? [];
  if (resource === undefined)
    return readings.some(([, { kind }]) => kind === 'unreadable') ? known : undefined;
  const isMissing = reading?.kind === 'missing';
  return {
    name: 'no healthy target',
    why: `target group ${targetGroupName(resource)} ${isMissing ? 'does not exist' : 'has no healthy target, although the cluster has a leader'}`,
    cause: { kind: isMissing ? 'target-group-missing' : 'no-healthy-target', resource },
  };
};
