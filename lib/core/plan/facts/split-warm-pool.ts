import type { InstanceId } from '../../base/ids.js';
import { type ClockOrInstant, instantOf } from '../../base/plan-clock.js';
import type { GroupRecord } from '../../group/group-record.js';
import type { Observation } from '../../group/observation.js';
import { type InstanceRecord, isLiveMember } from '../../member/instance.js';
import { applyMemberEvent } from '../../member/transition.js';
import { type LedgerOrder, type StartOrder, terminatesInstance } from '../../order.js';

/** A group split into its warm pool and the rest. */
export interface WarmPoolSplit {
  /** The group without the orders that concern only the warm pool. */
  readonly group: GroupRecord;
  readonly members: readonly InstanceRecord[];
  readonly warm: readonly InstanceRecord[];
}

/**
 * Separates the warm members, which no other decision counts on or affects. A warm member with an open start order counts as a normal
 * member that is booting.
 */
export const splitWarmPool = (
  group: GroupRecord,
  { members }: Pick<Observation, 'members'>,
  now: ClockOrInstant,
): WarmPoolSplit => {
  const starting = new Map(
    group.orders.flatMap((order): [InstanceId, StartOrder][] =>
      order.kind === 'start' ? [[order.instance, order]] : [],
    ),
  );
  const orderFor = (member: InstanceRecord): StartOrder | undefined =>
    member.warm === undefined || !isLiveMember(member) ? undefined : starting.get(member.id);
  const warm = members.filter((member) => member.warm !== undefined && orderFor(member) === undefined);
  if (warm.length === 0 && !group.orders.some(isWarmPoolOrder)) return { group, members, warm };
  const ids = new Set(warm.map(({ id }) => id));
  return {
    group: {
      ...group,
      orders: group.orders.filter(
        (order) => !isWarmPoolOrder(order) && !(terminatesInstance(order) && ids.has(order.instance)),
      ),
    },
    members: members
      .filter(({ id }) => !ids.has(id))
      .map((member) => {
        const order = orderFor(member);
        return order === undefined
          ? member
          : applyMemberEvent(member, { kind: 'warm-started', order }, instantOf(now));
      }),
    warm,
  };
};

export const isWarmPoolOrder = (order: LedgerOrder): boolean =>
  order.kind === 'start' || (order.kind === 'launch' && order.warm === true);
