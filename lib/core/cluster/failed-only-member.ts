/**
 * The conditions under which the failed member of a one-member cluster is replaced on its own volumes
 * (docs/internals/protocol/clusters.md#clusters-of-one).
 */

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
 * Whether a replacement would start on this member's data with the same config and image. If the config or image differed, the
 * repair would apply a change that still waits for `AllowQuorumLoss` to the only copy of the data. If the cluster's SSM parameter
 * named another cluster ID, the replacement would not use the data.
 */
export const wouldSuccessorResumeUnchanged = (
  facts: ClusterFacts & { readonly identity?: ClusterIdentity | undefined },
  member: InstanceRecord,
): boolean =>
  wasEverHealthy(member) &&
  !terminationLosesData(facts, member) &&
  !differsFromDeclared(member, facts.group) &&
  facts.identity?.conflict === undefined;
