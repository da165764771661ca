import { canLoseMember } from '../../../core/cluster/quorum-rule.js';
import type { CommitEffects } from '../commit-effects.js';
import { allowsShrink } from '../commit-rules.js';
import type { Findings } from '../findings.js';
import { undoesCommit } from '../origin.js';
import { hasClusterData } from './check-cluster-end.js';

/** Asks before a majority quorum shrinks below three members, because it then survives no failure. A rollback passes. */
export const checkQuorumShrink = (commit: CommitEffects): Findings => {
  const { before, revision, origin } = commit;
  const [from, to] = [before?.quorum, revision.quorum];
  if (from === undefined || to === undefined || to.leader !== undefined) return {};
  if (!canLoseMember({ majorityOf: from.majorityOf }) || canLoseMember(to) || !hasClusterData(commit))
    return {};
  const line = `The quorum shrinks from ${from.majorityOf} members to ${to.majorityOf}, and a cluster of fewer than three survives no failure`;
  if (undoesCommit(origin) || allowsShrink(origin, revision.spec)) return { says: [line] };
  const needsKey = origin.mark !== undefined || origin.upload !== undefined;
  return {
    says: [line],
    questions: [needsKey ? `${line}; that needs "Allow": ["shrink"] in the document` : line],
  };
};
