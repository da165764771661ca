/** Entries of a member list that no instance will ever serve again (docs/internals/protocol/clusters.md#dead-members). */

import type { InstanceId } from '../base/ids.js';
import type { Cause } from '../problem/cause.js';
import { type Findings, findingOf } from '../problem/lasting-problems.js';
import type { Problem } from '../problem/problem.js';
import { plural } from '../text/plural.js';
import { type ClusterMember, runsOn } from './cluster.js';
import { majorityOf } from './quorum-rule.js';

/** The pending or reported problem. */
export const formerMemberFinding = (findings: Findings): Problem | undefined =>
  findingOf(findings, 'dead voter') ?? findingOf(findings, 'member still listed');

/** Returns the cause of that problem, which has the members' names. */
export const formerMemberCause = (problem: Problem | undefined): Cause<'member-not-removed'> | undefined =>
  problem?.cause?.kind === 'member-not-removed' ? problem.cause : undefined;

export const isNamedBy = (problem: Problem | undefined, { name }: ClusterMember): boolean =>
  formerMemberCause(problem)?.resource.split(' ').includes(name) === true;

/** A voter that does not answer, and is none of these instances. */
export const isStrayVoter = (
  member: ClusterMember,
  instances: readonly { readonly id: InstanceId; readonly privateIp?: string }[],
): boolean => member.votes && !member.reachable && !instances.some((it) => runsOn(it, member));

/** Says how many more voters may fail. A former member has no vote to give, whatever the list says about it. */
export const marginText = (list: readonly ClusterMember[], former: readonly ClusterMember[]): string => {
  const voters = list.filter(({ votes }) => votes);
  const alive = voters.filter((it) => it.reachable && !former.includes(it)).length;
  const spare = alive - majorityOf(voters.length);
  const losses = spare > 0 ? plural(spare, 'more failure') : 'no further failure';
  return `${alive} of ${voters.length} listed voters are alive, so the quorum survives ${losses}`;
};
