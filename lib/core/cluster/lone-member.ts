import { type InstanceRecord, wasEverHealthy } from '../member/instance.js';
import { disruptionBudgetOf } from '../spec/amount.js';
import { declaredSize, type Revision } from '../spec/group-spec.js';

/**
 * How a cluster of one keeps its data through a replacement: a successor joins first, or the cluster grows to three members, from which
 * it may be able to shrink again (docs/internals/protocol/clusters.md#clusters-of-one).
 */
export type OnlyMemberReplacementMethod = 'surge' | 'three-and-back' | 'three' | 'none' | 'destroy';

export const onlyMemberReplacementMethod = ({ quorum, spec }: Revision): OnlyMemberReplacementMethod => {
  if (declaredSize(spec.allocation) === 0) return 'destroy';
  if (quorum?.boundToFounder) return 'none';
  if (quorum?.staysListed) return 'three';
  return spec.allocation.kind === 'size' ? 'surge' : 'three-and-back';
};

/** Whether the document lets a successor join before the only member leaves. */
export const successorJoinsFirst = (revision: Revision): boolean =>
  onlyMemberReplacementMethod(revision) === 'surge' && disruptionBudgetOf(revision.spec, 1).ceiling > 1;

/**
 * Whether the only member of a cluster was launched by a rollout, was never healthy, and has been outdated by a later commit. The
 * outage that the user accepted with `AllowQuorumLoss` lasts until this member is replaced, even though a rollback removes that
 * setting.
 */
export const isFailedSuccessor = ({ quorum, spec }: Revision, member: InstanceRecord): boolean =>
  quorum?.majorityOf === 1 &&
  member.proving !== undefined &&
  !wasEverHealthy(member) &&
  member.configHash !== spec.configHash;

export const ONLY_MEMBER_REPLACEMENT_ADVICE: Readonly<Record<OnlyMemberReplacementMethod, string>> = {
  surge: 'set Updating.MaxSurge to 1, so that its successor joins first',
  'three-and-back': 'declare three members, including this one, and one again when the group has converged',
  three: 'declare three members, including this one',
  destroy: 'declare one member again, or destroy the group to delete the data',
  none: 'change the instance in place, or move to a new cluster that has an Endpoint',
};
