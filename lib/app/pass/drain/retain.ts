import type { GroupChange } from '../../../core/group/group-change.js';
import { type GroupEvent, groupEvent } from '../../../core/group/group-event.js';
import { FAR_FUTURE } from '../../../core/group/group-record.js';
import { destroyRequestsAfterOrders } from '../../../core/group/named-instances.js';
import { interruptionAt } from '../../../core/member/hooks.js';
import { isLiveMember } from '../../../core/member/instance.js';
import {
  drainsThatMayRetain,
  MAX_RETAINED_INSTANCES,
  retainedMembersOf,
} from '../../../core/member/retained.js';
import type { SetAsideEntry } from '../../../core/member/set-aside.js';
import { isUnusedStandIn } from '../../../core/member/stand-in.js';
import type { DrainOrder } from '../../../core/order.js';
import type { PassState } from '../pass-state.js';

/**
 * Whether the instance may be kept running for inspection (retained) after its `BeforeEnd` hook has failed. It may not during a
 * Spot interruption or a destroy of its group, which cannot wait for a user.
 */
const mayRetain = ({ group, revision, records }: PassState, { instance }: DrainOrder): boolean => {
  const member = records.find(({ id }) => id === instance);
  return (
    revision.spec.hooks?.beforeEnd?.retains === true &&
    group.watch !== 'destroying' &&
    member !== undefined &&
    isLiveMember(member) &&
    !isUnusedStandIn(member) &&
    interruptionAt(member) === undefined
  );
};

/**
 * Marks a drain whose `BeforeEnd` hook has just failed, so that its instance is kept instead of terminated. If too many instances
 * are kept already, the drain's reason says so instead.
 */
export const markForRetentionAfterFailedHook = (state: PassState, order: DrainOrder): DrainOrder => {
  if (!mayRetain(state, order)) return order;
  const ahead = drainsThatMayRetain(state.group.orders).findIndex(({ id }) => id === order.id);
  return retainedMembersOf(state.group).length + ahead < MAX_RETAINED_INSTANCES
    ? { ...order, retains: `BeforeEnd ${order.hook?.over}` }
    : {
        ...order,
        reason: `${order.reason}; not retained, because the limit is ${MAX_RETAINED_INSTANCES} instances`,
      };
};

/** Whether a drained instance is kept out of service (retained) instead of terminated, because its `BeforeEnd` hook failed. */
export const drainEndsInRetention = (state: PassState, order: DrainOrder): boolean =>
  order.retains !== undefined && mayRetain(state, order);

export const instanceRetainedEvent = (state: PassState, { instance, id, reason }: DrainOrder): GroupEvent =>
  groupEvent(
    state.runtime.clock.now(),
    'instance.retained',
    state.group.id,
    `${reason}; it stays out of service until you terminate it`,
    { instance, what: id },
  );

/**
 * Returns the change that puts these retained instances in standby indefinitely. It also drops users' earlier requests to replace
 * them, which would terminate them after all.
 */
export const changeToRetainInstances = (
  { group, records, runtime }: PassState,
  orders: readonly DrainOrder[],
): GroupChange => {
  if (orders.length === 0) return {};
  const now = runtime.clock.now();
  const ids = new Set(orders.map(({ instance }) => instance));
  const entries = orders.map(
    ({ instance, retains = '' }): SetAsideEntry => ({
      instance,
      as: 'standby',
      retained: true,
      reason: retains,
      at: now,
      since: now,
      until: FAR_FUTURE,
    }),
  );
  const present = new Set(records.filter(({ goneAt }) => goneAt === undefined).map(({ id }) => id));
  return {
    aside: [...(group.aside ?? []).filter(({ instance }) => !ids.has(instance)), ...entries],
    ...destroyRequestsAfterOrders(group, present, ids),
  };
};
