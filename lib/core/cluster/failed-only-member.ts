/** When a group's only member is repaired like a pet (docs/internals/protocol/clusters.md#clusters-of-one). */

import { type InstanceRecord, isLiveMember, wasEverHealthy } from '../member/instance.js';
import { differsFromDeclared } from '../member/outdated.js';
import type { ClusterIdentity } from './identity.js';
import { type ClusterFacts, terminationLosesData } from './without-list.js';

/** The only present member of a quorum's group. The group may declare more, as while it grows. */
export const onlyQuorumMember = ({ revision, records }: ClusterFacts): InstanceRecord | undefined => {
  const [only, ...others] = records.filter(isLiveMember);
  return revision.quorum !== undefined && others.length === 0 ? only : undefined;
};

/**
 * Whether a successor would resume the member's data with the same config and image. Otherwise a release or a refresh that waits for
 * `AllowQuorumLoss` would reach the only volume. With another ID in the cluster's parameter, the successor would set the data aside.
 */
export const wouldSuccessorResumeUnchanged = (
  facts: ClusterFacts & { readonly identity?: ClusterIdentity | undefined },
  member: InstanceRecord,
): boolean =>
  wasEverHealthy(member) &&
  !terminationLosesData(facts, member) &&
  !differsFromDeclared(member, facts.group) &&
  facts.identity?.conflict === undefined;
