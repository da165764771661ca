import { canLoseMember } from '../../../core/cluster/quorum-rule.js';
import { hasGroupJoinedCluster } from '../../../core/cluster/shared-cluster.js';
import type { Revision } from '../../../core/spec/group-spec.js';
import {
  groupsRunSameClusterSoftware,
  mayGroupBeInMemberList,
  otherVoterGroups,
} from '../../other-groups.js';
import type { Runtime } from '../../runtime.js';
import type { CommitEffects } from '../commit-effects.js';
import { documentAllowsShrink } from '../commit-rules.js';
import type { CommitFindings } from '../findings.js';
import { isGroupOrStackRollback } from '../origin.js';
import { hasClusterData } from './check-cluster-end.js';

/**
 * Requires confirmation before a majority quorum shrinks below three members, because it then survives no failure. A rollback needs
 * none.
 */
export const checkQuorumShrink = async (commit: CommitEffects, runtime: Runtime): Promise<CommitFindings> => {
  const { before, revision, origin } = commit;
  const [from, to] = [before?.quorum, revision.quorum];
  if (from === undefined || to === undefined || to.leader !== undefined) return {};
  if (to.majorityOf >= from.majorityOf || canLoseMember(to) || !hasClusterData(commit)) return {};
  const others = await votersOfOthers(runtime, revision);
  const [were, are] = [from.majorityOf + others, to.majorityOf + others];
  if (!canLoseMember(to, were) || canLoseMember(to, are)) return {};
  const line = `The quorum shrinks from ${were} members to ${are}, and a cluster of fewer than three survives no failure`;
  if (isGroupOrStackRollback(origin) || documentAllowsShrink(origin, revision.spec)) return { says: [line] };
  const needsKey = origin.mark !== undefined || origin.upload !== undefined;
  return {
    says: [line],
    questions: [needsKey ? `${line}; that needs "Allow": ["shrink"] in the document` : line],
  };
};

/**
 * Returns the number of voters that the cluster's other groups declare, counting only groups that have joined it and are not being
 * destroyed.
 */
const votersOfOthers = async (runtime: Runtime, revision: Revision): Promise<number> =>
  (await otherVoterGroups(runtime, revision))
    .filter(
      (it) =>
        it.group.watch !== 'destroying' && hasGroupJoinedCluster(it) && mayGroupBeInMemberList(runtime, it),
    )
    .filter((it) => groupsRunSameClusterSoftware(runtime, revision, it.revision))
    .reduce((sum, it) => sum + (it.revision.quorum?.majorityOf ?? 0), 0);
