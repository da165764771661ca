import type { InputIssue } from '../../core/base/issue.js';
import type { Runtime } from '../runtime.js';
import { addressConflictIssues } from './check/check-claims.js';
import { clusterPluginIssues } from './check/check-cluster-plugin.js';
import { clusterSizeIssues, type PlannedRevision } from './check/check-cluster-size.js';
import { groupItemSizeIssues } from './commit-change.js';
import type { CommitRequest } from './commit-request.js';
import { fleetLimitIssues } from './growth.js';
import type { CommitProposal } from './propose-commit.js';
import { unconfirmedStrictCommitIssues } from './require-confirmed.js';

type JointCheck = (runtime: Runtime, planned: readonly PlannedRevision[]) => Promise<readonly InputIssue[]>;

/** The checks that judge all groups of a commit together, since one group may shrink to let another grow. */
const JOINT_CHECKS: readonly JointCheck[] = [
  clusterSizeIssues,
  clusterPluginIssues,
  fleetLimitIssues,
  addressConflictIssues,
];

/**
 * Returns the refusals of one group: the issues from `COMMIT_CHECKS`, the open questions of a strict commit, and a lack of space in
 * its item. They apply before every write.
 */
export const groupCommitIssues = (
  runtime: Runtime,
  request: CommitRequest,
  proposal: CommitProposal,
): readonly InputIssue[] => [
  ...proposal.issues,
  ...unconfirmedStrictCommitIssues(request, proposal),
  ...groupItemSizeIssues(runtime, request, proposal),
];

/**
 * Returns the refusals that concern `proposals` together. The `accepted` groups of the same commit count at their new revisions,
 * whether they are written yet or not, and are not judged again.
 *
 * These checks do not apply to an open commit: it promises that all its groups will be written.
 */
export const crossGroupIssues = async (
  runtime: Runtime,
  proposals: readonly CommitProposal[],
  accepted: readonly CommitProposal[] = [],
): Promise<readonly InputIssue[]> => {
  const planned = [...proposals, ...accepted.map(({ revision }) => ({ before: revision, revision }))];
  const issues: InputIssue[] = [];
  for (const check of JOINT_CHECKS) issues.push(...(await check(runtime, planned)));
  return issues;
};
