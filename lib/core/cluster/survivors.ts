import type { InstanceId } from '../base/ids.js';
import type { InstanceRecord } from '../member/instance.js';
import { dataRecencyOfPet } from '../volumes/newest-data.js';
import type { VolumeRecord } from '../volumes/volume.js';

/**
 * The roles that a member can report for its data. `learner`: the member was still copying the data, and never voted. `stale`: it
 * waits with old data. `none`: it has no usable data of this cluster.
 */
export const MEMBER_DATA_ROLES = ['voter', 'learner', 'stale', 'none'] as const;

/** A member's report on its copy of the data, given while it has no quorum. */
export interface MemberDataReport {
  readonly role: (typeof MEMBER_DATA_ROLES)[number];
  /**
   * The position of the member's data; higher is newer. `text` is in the software's terms, such as `seqno=31`. Absent where the
   * software gives no position.
   */
  readonly position?: { readonly value: number; readonly text: string };
}

type Reports = ReadonlyMap<InstanceId, MemberDataReport>;

const votersIn = (reports: Reports) =>
  [...reports].filter(([, { role }]) => role === 'voter').sort(([one], [other]) => (one < other ? -1 : 1));

/** The voter with the newest data. None is recommended if a voter gives no position, because its data may be newer. */
export const recommendedSurvivor = (reports: Reports): InstanceId | undefined => {
  const voters = votersIn(reports);
  const positions = voters.flatMap(([id, { position }]) => (position ? [{ id, ...position }] : []));
  return positions.length < voters.length ? undefined : positions.sort((a, b) => b.value - a.value)[0]?.id;
};

/** Returns the member with stale data whose data was up to date most recently; `undefined` if any member reports itself as a voter. */
export const leastStaleMember = (
  reports: Reports,
  records: readonly InstanceRecord[],
  volumes: readonly VolumeRecord[],
): InstanceRecord | undefined =>
  (votersIn(reports).length > 0 ? [] : records)
    .filter(({ id }) => reports.get(id)?.role === 'stale')
    .sort(
      (a, b) =>
        dataRecencyOfPet(volumes, b.logicalId) - dataRecencyOfPet(volumes, a.logicalId) ||
        (a.id < b.id ? -1 : 1),
    )[0];

/**
 * Returns why recovering the cluster from this member would discard data; `undefined` if the member is a valid choice, or no better
 * one runs. In a leader-based cluster, a user may choose a member with stale data.
 */
export const whyUnfitAsSurvivor = (
  survivor: InstanceId,
  reports: Reports,
  hasLeader = false,
): string | undefined => {
  const role = reports.get(survivor)?.role ?? 'voter';
  const voters = votersIn(reports).map(([id]) => id);
  if (role === 'voter' || (role === 'stale' && hasLeader)) return undefined;
  const stale = [...reports].flatMap(([id, data]) => (data.role === 'stale' ? id : [])).sort();
  if (voters.length === 0)
    return role === 'none' && stale.length > 0
      ? `${survivor} has no usable data: recover from a member with old data (${stale.join(', ')})`
      : undefined;
  const lack = role === 'learner' ? 'has never voted, so its data may be incomplete' : 'has no usable data';
  return `${survivor} ${lack}: recover from a voter (${voters.join(', ')}), or stop the voters first if their data is damaged`;
};
