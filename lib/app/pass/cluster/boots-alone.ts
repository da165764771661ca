import type { ClusterView } from '../../../core/cluster/cluster.js';
import { isFailedSuccessor } from '../../../core/cluster/lone-member.js';
import { hasJoined } from '../../../core/cluster/shared-cluster.js';
import { type InstanceRecord, isPresent } from '../../../core/member/instance.js';
import { bootDeadline } from '../../../core/member/standing.js';
import { hasAnswered } from '../../../core/member/unreached.js';
import { currentRollback } from '../../../core/revision/rollback-target.js';
import { isRolling } from '../../../core/rollout.js';
import type { Revision } from '../../../core/spec/group-spec.js';
import { runs } from '../../health/ask-health.js';
import { oldMembers } from '../../health/ended-cluster.js';
import { otherVoterGroups } from '../../other-groups.js';
import type { Runtime } from '../../runtime.js';
import type { PassState } from '../pass-state.js';

/**
 * Whether a rollout still checks the only voter of a cluster. Its member list then protects no other voter, so a pass does not read it.
 */
export const bootsAlone = async (
  runtime: Runtime,
  revision: Revision,
  others: readonly InstanceRecord[],
  proving: readonly InstanceRecord[],
): Promise<boolean> => {
  const { majorityOf, leader } = revision.quorum ?? {};
  if (majorityOf !== 1 || leader !== undefined || !proving.some(runs) || others.some(runs)) return false;
  // Without a list, a repair would give up a member that still loads its data, and its successor would start over.
  const { onFailure, healthTimeoutSeconds: graceSeconds } = revision.spec.updating;
  const isOverdue = (it: InstanceRecord) =>
    runtime.clock.now() >= bootDeadline(it, { graceSeconds, proving: true });
  const isKept = (it: InstanceRecord) => onFailure !== 'rollback' || !isFailedSuccessor(revision, it);
  if (proving.some((it) => runs(it) && isOverdue(it) && isKept(it))) return false;
  // A silent node may be serving clients, and so may one whose check could not run.
  const isUnheard = (it: InstanceRecord) => !hasAnswered(it) || it.checks?.failedCall !== undefined;
  if (proving.some((it) => runs(it) && isFailedSuccessor(revision, it) && isUnheard(it))) return false;
  return hasOwnCluster(runtime, revision);
};

/**
 * Marks the only voter that a rollback may replace without a member list, which its dead server can never give. A silent node may be
 * serving clients, and so may one whose check is at fault.
 */
export const withWithdrawn = async ({
  runtime,
  group,
  revision,
  records,
  cluster,
  identity,
}: PassState): Promise<ClusterView | undefined> => {
  if (cluster === undefined || cluster.kind === 'read' || currentRollback(group) === undefined)
    return cluster;
  if (identity?.conflict || (cluster.kind === 'lost' ? cluster.isClaimed : cluster.mayServe)) return cluster;
  const [only, ...others] = records.filter(isPresent);
  if (only === undefined || others.length > 0 || !isFailedSuccessor(revision, only) || !hasAnswered(only))
    return cluster;
  // Only a running rollout keeps `checks` current.
  const isOnTrial = isRolling(group.rollout) && only.proving === group.rollout.id;
  if (isOnTrial && only.checks?.failedCall !== undefined) return cluster;
  return (await hasOwnCluster(runtime, revision)) ? { ...cluster, withdrawn: only.id } : cluster;
};

/** No voter is outside the group. The table decides, because a list shows no other voters while the quorum is lost. */
const hasOwnCluster = async (runtime: Runtime, revision: Revision): Promise<boolean> => {
  if (oldMembers(runtime, revision.spec).length > 0) return false;
  const groups = await otherVoterGroups(runtime, revision);
  return !groups.some((it) => it.group.watch !== 'watched' || hasJoined(it) || it.records.some(isPresent));
};
