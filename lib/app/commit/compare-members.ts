import type { InstanceId, LogicalId } from '../../core/base/ids.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { type InstanceRecord, isLiveMember } from '../../core/member/instance.js';
import type { DeclaredConfig } from '../../core/member/outdated.js';
import { isAdoptedAsIs, isOutdated } from '../../core/member/outdated.js';
import type { LaunchOrder } from '../../core/order.js';
import { declaredSize } from '../../core/spec/group-spec.js';
import type { InstanceAdoption } from './adoption.js';

/** A group's members, including those that the commit adopts, compared with the declared config. */
export interface MemberComparison {
  readonly count: number;
  /** The number of members that a rolling update replaces. */
  readonly outdated: number;
  readonly upToDate: number;
  /** Members with another config that are not replaced, because they were or are being adopted. */
  readonly asAdopted: readonly InstanceId[];
  readonly adopts: boolean;
  /** The members and the pending launches, which together count towards the group's size. */
  readonly filled: MembersAndPendingLaunches;
  /** The members and pending launches that are expected once a reconcile pass has processed the previous commit. */
  readonly expected: MembersAndPendingLaunches;
}

export interface MembersAndPendingLaunches {
  readonly count: number;
  /** The logical IDs that are taken; absent while they are unknown. */
  readonly slots?: ReadonlySet<LogicalId>;
}

export const compareMembersToConfig = (
  record: GroupRecord | undefined,
  records: readonly InstanceRecord[],
  adoption: InstanceAdoption,
  declared: DeclaredConfig,
): MemberComparison => {
  const members = records.filter(isLiveMember);
  const outdated = members.filter((member) => isOutdated(member, declared)).length;
  const alreadyAdopted = members.filter((member) => isAdoptedAsIs(member, declared)).map(({ id }) => id);
  const asAdopted = [...alreadyAdopted, ...adoption.others].sort();
  const count = members.length + adoption.ids.length - (adoption.warm ?? 0);
  const launches = (record?.orders ?? []).filter(
    (order): order is LaunchOrder => order.kind === 'launch' && !order.warm,
  );
  const slots = [...members.map((member) => member.logicalId), ...launches.map((order) => order.slot)];
  const filled: MembersAndPendingLaunches = {
    count: count + launches.reduce((sum, order) => sum + order.count, 0),
    ...(adoption.ids.length > 0 ? {} : { slots: new Set(slots.filter((slot) => slot !== undefined)) }),
  };
  return {
    count,
    outdated,
    upToDate: count - outdated - asAdopted.length,
    asAdopted,
    adopts: adoption.ids.length > (adoption.warm ?? 0),
    filled,
    expected:
      record === undefined || record.status.revision === record.revision
        ? filled
        : afterNextPass(record, filled),
  };
};

/**
 * Returns the members and pending launches that will exist after the next reconcile pass. The pass launches up to the declared size
 * or, during a rollout, only up to the earlier allocation (`basis`), because a group grows after its rollout.
 */
const afterNextPass = (
  { basis, declared }: GroupRecord,
  { count, slots }: MembersAndPendingLaunches,
): MembersAndPendingLaunches => {
  if (basis === undefined) return { count: Math.max(count, declared) };
  const grown = { count: Math.max(count, declaredSize(basis)) };
  if (basis.kind === 'size' || slots === undefined) return grown;
  return { ...grown, slots: new Set([...slots, ...basis.logicalIds]) };
};
