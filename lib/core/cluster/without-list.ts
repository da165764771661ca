import type { GroupRecord } from '../group/group-record.js';
import {
  type InstanceRecord,
  isLiveMember,
  isStoppingOrStopped,
  wasEverHealthy,
} from '../member/instance.js';
import type { Revision } from '../spec/group-spec.js';
import { petsReturningWithData } from '../volumes/returning.js';
import type { VolumeDescription } from '../volumes/volume.js';
import type { ClusterView } from './cluster.js';

export interface ClusterFacts {
  readonly group: GroupRecord;
  readonly revision: Revision;
  readonly records: readonly InstanceRecord[];
  readonly cluster?: ClusterView | undefined;
  readonly volumes?: readonly VolumeDescription[] | undefined;
}

export const membersWithData = (records: readonly InstanceRecord[]): readonly InstanceRecord[] =>
  records.filter((member) => isLiveMember(member) && wasEverHealthy(member));

/** Whether a termination would delete the member's copy of its cluster's data. Volumes that EC2 does not show count as missing. */
export const terminationLosesData = (
  { group, revision, volumes }: ClusterFacts,
  member: InstanceRecord,
): boolean =>
  wasEverHealthy(member) &&
  (member.logicalId === undefined || !petsReturningWithData(group, revision, volumes).has(member.logicalId));

/**
 * Whether a stopped member that a user asked to terminate may be terminated without a drain, because no member list can be read. It
 * may not while running members report a lost quorum, since starting this member could restore the quorum.
 */
export const mayTerminateWithoutMemberList = (
  { group, revision, records, cluster }: ClusterFacts,
  member: InstanceRecord,
): boolean =>
  revision.quorum !== undefined &&
  cluster?.kind !== 'read' &&
  isStoppingOrStopped(member.state) &&
  group.destroying.some(({ instance, stopped }) => stopped && instance === member.id) &&
  (cluster?.kind !== 'lost' || membersWithData(records).every(({ state }) => isStoppingOrStopped(state)));
