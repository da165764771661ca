import {
  ONLY_MEMBER_REPLACEMENT_ADVICE,
  onlyMemberReplacementMethod,
  successorJoinsFirst,
} from '../../../core/cluster/lone-member.js';
import { canLoseMember } from '../../../core/cluster/quorum-rule.js';
import { membersWithData } from '../../../core/cluster/without-list.js';
import { petsWithData } from '../../../core/volumes/returning.js';
import { clusterAddressesToJoin } from '../../health/ended-cluster.js';
import type { Runtime } from '../../runtime.js';
import type { CommitEffects } from '../commit-effects.js';

/** Plan lines for the replacements and the shrink that a cluster of one or two members cannot make as declared. */
export const explainSmallQuorum = (commit: CommitEffects, runtime: Runtime): readonly string[] => {
  const { quorum, spec } = commit.revision;
  if (quorum === undefined || canLoseMember(quorum)) return [];
  if (onlyMemberReplacementMethod(commit.revision) === 'destroy')
    return membersWithData(commit.records).length === 0 || commit.origin.namesLastCopy
      ? []
      : [
          `One member stays while it has the last copy of the cluster's data: ${ONLY_MEMBER_REPLACEMENT_ADVICE.destroy}`,
        ];
  const rolls = commit.members.outdated > 0 && spec.updating.strategy === 'rolling';
  const isLast = hasOnlyOneDataCopy(commit) && clusterAddressesToJoin(runtime, spec).length === 0;
  const needsKey = rolls && !isLast && !spec.updating.allowQuorumLoss;
  const stopsAtTwo =
    quorum.staysListed && quorum.majorityOf === 1 && membersWithData(commit.records).length > 1;
  return [
    needsKey &&
      `A quorum of ${quorum.majorityOf} cannot lose a member: it rolls only with Updating.AllowQuorumLoss`,
    isLast && (rolls || isMoved(commit) || expiresByLifetime(commit)) && lastCopyLine(commit),
    stopsAtTwo &&
      'The shrink stops at two members, unless Leave removes its member from the member list and Updating.AllowQuorumLoss is set',
  ].filter((line) => typeof line === 'string');
};

/** Whether the group declares a cluster of one, whose data would not outlive its instance. */
export const hasOnlyOneDataCopy = ({ record, revision, before, records }: CommitEffects): boolean => {
  if (revision.quorum?.majorityOf !== 1 || (before && !before.quorum)) return false;
  if (record?.watch !== 'watched' || membersWithData(records).length === 0) return !revision.volumes?.length;
  return petsWithData(record, revision).size === 0;
};

/**
 * Whether the commit gives the only member another logical ID. A cluster with a leader does not count, because it launches the new
 * address first.
 */
const isMoved = ({
  revision: {
    quorum,
    spec: { allocation },
  },
  records,
}: CommitEffects): boolean => {
  const members = membersWithData(records);
  if (quorum?.leader || allocation.kind === 'size' || members.length === 0) return false;
  return members.every(({ logicalId }) => logicalId !== allocation.logicalIds[0]);
};

const expiresByLifetime = ({ revision, changed }: CommitEffects): boolean =>
  changed && revision.spec.lifetimeSeconds !== undefined;

const lastCopyLine = ({ revision }: CommitEffects): string =>
  successorJoinsFirst(revision)
    ? 'The only member is terminated after its successor has joined the cluster'
    : `The only member is not replaced while it has the last copy of the cluster's data: ${ONLY_MEMBER_REPLACEMENT_ADVICE[onlyMemberReplacementMethod(revision)]}`;
