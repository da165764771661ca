import type { InstanceId } from '../../core/base/ids.js';
import type { ClusterView } from '../../core/cluster/cluster.js';
import type { DataCopyState, HealthReport } from '../../core/member/instance.js';
import type { ClusterMemberAnswer } from '../cluster/answers.js';

const isFounding = (answers: readonly ClusterMemberAnswer[]): boolean =>
  answers.every(({ member, stage }) => !member.isEstablished && stage !== 'started');

/**
 * While the first member of a new cluster restores an archive, this marks it as copying and the other members as queued, so that
 * their grace periods do not expire. The marks are cleared when all members have answered and none is restoring.
 */
export function addArchiveRestoreToClusterView(
  view: ClusterView | undefined,
  answers: readonly ClusterMemberAnswer[],
): ClusterView | undefined {
  if (view?.kind !== 'unreadable' || !isFounding(answers)) return view;
  const running = answers.filter(({ member }) => !member.isDown);
  if (!running.some(({ isRestoring }) => isRestoring))
    return running.some(({ stage }) => stage === 'silent') ? view : { ...view, copies: {} };
  const stateOf = ({ isRestoring }: ClusterMemberAnswer): DataCopyState =>
    isRestoring ? 'copying' : 'queued';
  return { ...view, copies: Object.fromEntries(running.map((it) => [it.member.id, stateOf(it)])) };
}

/** Adds the founder's failure to the health reports of a new cluster's other members, because they wait for the founder. */
export function addFirstMemberFailureToReports(
  reports: ReadonlyMap<InstanceId, HealthReport>,
  answers: readonly ClusterMemberAnswer[],
): ReadonlyMap<InstanceId, HealthReport> {
  const failed = answers.find(({ stage }) => stage === 'failed');
  if (failed === undefined || !isFounding(answers)) return reports;
  const waiting = answers.filter(({ stage }) => stage === 'starting').map(({ member }) => member.id);
  const reason = `${failed.member.id} has failed: ${failed.detail}`;
  return new Map([...reports].map(([id, it]) => [id, waiting.includes(id) ? { ...it, reason } : it]));
}
