import type { LogicalId } from '../base/ids.js';
import type { GroupRecord } from '../group/group-record.js';
import { type InstanceRecord, wasEverHealthy } from '../member/instance.js';
import type { Revision } from '../spec/group-spec.js';

/** A group whose members vote in their cluster. */
export interface VoterGroup {
  readonly group: GroupRecord;
  readonly revision: Revision;
  /** The records of the group's members; empty for an unwatched group. */
  readonly records: readonly InstanceRecord[];
}

/** The number of the group's members whose data is on volumes, even if the group is unwatched. */
export const countMembersOnVolumes = ({ group: { volumes = [] }, revision }: VoterGroup): number => {
  const { allocation } = revision.spec;
  const hasData = (id: LogicalId) =>
    volumes.some(
      ({ slot, name, blank }) => slot === id && !blank && revision.volumes?.some((it) => it.name === name),
    );
  return allocation.kind === 'logicalIds' ? allocation.logicalIds.filter(hasData).length : 0;
};

/** Whether the group has had a healthy member. A group that only waits to join has not. */
export const hasGroupJoinedCluster = (voters: VoterGroup): boolean =>
  voters.group.steady !== undefined ||
  voters.records.some(wasEverHealthy) ||
  countMembersOnVolumes(voters) > 0;
