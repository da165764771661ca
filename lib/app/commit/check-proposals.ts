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
 * Returns the errors that refuse one group's commit: those from `COMMIT_CHECKS`, unconfirmed consequences under `--strict`, and a
 * lack of space in the group's DynamoDB item. They are checked before every write.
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
 * Returns the errors that arise from several groups together, such as an exceeded fleet limit. The `accepted` groups of the same
 * commit count with their new revisions, written or not, and are not checked again. Callers skip these checks for a commit that is
 * already recorded as accepted, because all its groups must then be written.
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
