import type { CommittedRevision, GroupRecord } from '../group/group-record.js';
import { type InstanceRecord, isLiveMember } from '../member/instance.js';
import { differsFromDeclared } from '../member/outdated.js';
import type { Problem } from '../problem/problem.js';
import { isRolloutSuspended } from '../rollout.js';
import type { Revision } from '../spec/group-spec.js';
import { isOfDestroyedGroup } from './history.js';

/** The revision that all healthy members of a cluster run. */
export interface ClusterRunningRevision {
  readonly entry: CommittedRevision;
  readonly isDeclared: boolean;
  readonly isRunBy: (member: InstanceRecord) => boolean;
}

/**
 * Returns the revision that all healthy members of a cluster run. Software may refuse its older version once the last old member
 * has left, as etcd does. The revision that the members run is then the only one that can join. It is absent unless the rollout is
 * suspended, and for other groups, where a shared outage would spread a release
 * (docs/internals/protocol/clusters.md#one-way-upgrades).
 */
export const revisionOfHealthyMembers = (
  group: GroupRecord,
  { quorum }: Revision,
  records: readonly InstanceRecord[],
): ClusterRunningRevision | undefined => {
  if (quorum === undefined || !isRolloutSuspended(group.rollout)) return undefined;
  const healthy = records.filter((it) => isLiveMember(it) && it.everHealthy && it.health === 'healthy');
  const [oldest] = healthy.sort((a, b) => a.launchedAt - b.launchedAt);
  if (oldest === undefined) return undefined;
  const { configHash, launchedAt } = oldest;
  const isDeclared = !differsFromDeclared(oldest, group);
  const isRunBy = (it: InstanceRecord) =>
    it.configHash === configHash && differsFromDeclared(it, group) !== isDeclared;
  // After an image `Refresh`, two revisions have the same config hash, so the member's launch time decides between them. EC2 rounds
  // that time down to the second.
  const before = isDeclared || configHash !== group.configHash ? Number.POSITIVE_INFINITY : launchedAt + 1000;
  const entry = group.history.find((it) => it.configHash === configHash && it.at < before);
  if (entry === undefined || isOfDestroyedGroup(group, entry.number) || !healthy.every(isRunBy))
    return undefined;
  return { entry, isDeclared, isRunBy };
};

/**
 * Returns the revision that the operator is advised to keep after a cluster's replacement has failed, and the command that keeps
 * it. No advice is needed if the members still run the revision from before the rollout, since its rollback keeps them.
 */
export const revisionToKeep = (
  group: GroupRecord,
  revision: Revision,
  records: readonly InstanceRecord[],
): Problem['toKeep'] => {
  const { backoff, fallbackBackoff, rollout, steady } = group;
  const running = revisionOfHealthyMembers(group, revision, records);
  // Keep earlier advice too: the launch back-off ends when the group converges, but the older version still cannot join the
  // cluster.
  const hasFailed = backoff.instance !== undefined || fallbackBackoff?.failures || group.status.toKeep;
  if (running === undefined || steady === undefined || !hasFailed) return undefined;
  const { number, configHash } = running.entry;
  if (running.isDeclared) return { revision: number, by: 'resume' };
  return rollout?.isRollback || configHash !== steady.configHash
    ? { revision: number, by: 'rollback' }
    : undefined;
};
