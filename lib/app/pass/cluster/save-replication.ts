import {
  addRedundancyHistory,
  haveCurrentMembersChanged,
  type MembersWithCurrentData,
} from '../../../core/cluster/current-members.js';
import { isLiveMember } from '../../../core/member/instance.js';
import { declaredSize } from '../../../core/spec/group-spec.js';
import {
  dataRecencyOf,
  markVolumesWithNewestData,
  nameOfVolumeHoldingFolder,
} from '../../../core/volumes/newest-data.js';
import { applyMemberEvents, type PassState, publishPassEvent, saveGroupRecord } from '../pass-state.js';

/**
 * Stores which members and volumes have the current data, and which members are still copying it, according to the member list just
 * read. This is written before any member is admitted or terminated, so that a crash cannot leave a lost copy recorded as current.
 */
export const saveReplicationState = async (state: PassState): Promise<void> => {
  const { cluster, group } = state;
  if (cluster?.kind === 'lost' && cluster.allEnded && group.status.current !== undefined) {
    // With all original members gone, the stored set of members with current data is cleared, because a recovery will create a new
    // cluster.
    const { current: _, ...status } = group.status;
    await saveGroupRecord(state, { status }, false);
  }
  if (cluster === undefined || cluster.kind === 'lost') return;
  if (cluster.kind === 'read' && cluster.current !== undefined) await saveCurrent(state, cluster.current);
  const copies = cluster.kind === 'read' ? (cluster.copies ?? {}) : cluster.copies;
  if (copies === undefined) return;
  await applyMemberEvents(
    state,
    (record) => isLiveMember(record) && { kind: 'copy-listed', state: copies[record.id] },
  );
};

const saveCurrent = async (state: PassState, listed: MembersWithCurrentData): Promise<void> => {
  const { group, revision, records, runtime } = state;
  const { status, volumes: known = [], watch } = group;
  const now = runtime.clock.now();
  const hadSeveral =
    known.filter((it) => dataRecencyOf(it) > 0 && it.name === dataVolumeName(state)).length > 1 ||
    records.filter((it) => isLiveMember(it) && it.everHealthy).length > 1;
  const declared = declaredSize(revision.spec.allocation);
  const current = addRedundancyHistory(status.current, listed, { declared, hadSeveral }, now);
  const isManaged = watch === 'watched' || watch === 'destroying';
  const volumes = isManaged ? markVolumesWithNewestData(known, volumesOf(state, current), now) : undefined;
  const isSame =
    !haveCurrentMembersChanged(current, status.current) && current.aloneSince === status.current?.aloneSince;
  if (isSame && volumes === undefined) return;
  await publishLeaderChange(state, current);
  await saveGroupRecord(state, { status: { ...status, current }, ...(volumes && { volumes }) }, false);
};

/** Publishes a change of leader, unless the group is being destroyed: a destroy terminates the leader too, which is no failover. */
const publishLeaderChange = async (
  state: PassState,
  { leader, members }: MembersWithCurrentData,
): Promise<void> => {
  const former = state.group.status.current?.leader;
  if (state.group.watch !== 'watched' || former === undefined || leader === undefined || leader === former)
    return;
  await publishPassEvent(state, 'cluster.leader-changed', `the leader is ${leader}, and was ${former}`, {
    instance: members[leader],
  });
};

const dataVolumeName = ({ runtime, revision }: PassState): string | undefined => {
  const { plugin, properties } = revision.spec.flavor;
  return nameOfVolumeHoldingFolder(revision, runtime.flavors.find(plugin)?.dataFolder?.(properties) ?? '');
};

/** The volumes on which these members keep their data. */
const volumesOf = (state: PassState, { members }: MembersWithCurrentData) => {
  const attached = state.records.flatMap(({ id, logicalId = '', disks }) =>
    members[logicalId] === id && disks?.since !== undefined ? (disks.volumes ?? []) : [],
  );
  return (state.group.volumes ?? [])
    .filter(({ id, name }) => attached.includes(id) && name === dataVolumeName(state))
    .map(({ id }) => id);
};
