/** Entries of a member list that no instance will ever serve again (docs/internals/protocol/clusters.md#dead-members). */

import type { InstanceId } from '../base/ids.js';
import type { Cause } from '../problem/cause.js';
import { findingByName, type StatusFindings } from '../problem/lasting-problems.js';
import type { Problem } from '../problem/problem.js';
import { plural } from '../text/plural.js';
import { type ListedClusterMember, memberRunsOnInstance } from './cluster.js';
import { majoritySize } from './quorum-rule.js';

/** Returns the problem, pending or already reported, that a terminated member is still in the cluster's member list. */
export const formerMemberListedProblem = (findings: StatusFindings): Problem | undefined =>
  findingByName(findings, 'dead voter') ?? findingByName(findings, 'member still listed');

/** Returns the problem's cause if that is `member-not-removed`. The cause holds the names of the members that are still listed. */
export const formerMemberCause = (problem: Problem | undefined): Cause<'member-not-removed'> | undefined =>
  problem?.cause?.kind === 'member-not-removed' ? problem.cause : undefined;

export const problemNamesMember = (problem: Problem | undefined, { name }: ListedClusterMember): boolean =>
  formerMemberCause(problem)?.resource.split(' ').includes(name) === true;

/** Whether the member is a voter that does not answer, and runs on none of these instances. */
export const isUnknownDeadVoter = (
  member: ListedClusterMember,
  instances: readonly { readonly id: InstanceId; readonly privateIp?: string }[],
): boolean => member.votes && !member.reachable && !instances.some((it) => memberRunsOnInstance(it, member));

/**
 * Returns a sentence that says how many more voters may fail before the quorum is lost. The `former` members count as dead, even if
 * the list shows them as reachable.
 */
export const quorumMarginText = (
  list: readonly ListedClusterMember[],
  former: readonly ListedClusterMember[],
): string => {
  const voters = list.filter(({ votes }) => votes);
  const alive = voters.filter((it) => it.reachable && !former.includes(it)).length;
  const spare = alive - majoritySize(voters.length);
  const losses = spare > 0 ? plural(spare, 'more failure') : 'no further failure';
  return `${alive} of ${voters.length} listed voters are alive, so the quorum survives ${losses}`;
};
