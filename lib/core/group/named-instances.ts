import type { InstanceId } from '../base/ids.js';
import type { GroupChange } from './group-change.js';
import type { GroupRecord } from './group-record.js';

type Named = Pick<GroupRecord, 'destroying' | 'shrunkFor'>;

/**
 * Returns the instances whose destroy request has already decremented the group's size. An instance decrements it at most once,
 * however often a user asks.
 */
export const instancesThatLoweredSize = ({ destroying, shrunkFor = [] }: Named): ReadonlySet<InstanceId> =>
  new Set([...shrunkFor, ...destroying.filter(({ shrunk }) => shrunk).map(({ instance }) => instance)]);

/**
 * Drops the destroy requests of instances that are gone or have an order. An instance that has lowered the size is remembered until
 * it is gone.
 */
export const destroyRequestsAfterOrders = (
  group: Named,
  present: ReadonlySet<InstanceId>,
  ordered: ReadonlySet<InstanceId>,
): GroupChange => {
  const destroying = group.destroying.filter(
    ({ instance, absent }) => present.has(instance) && (absent || !ordered.has(instance)),
  );
  const waiting = instancesThatLoweredSize({ destroying });
  const shrunkFor = [...instancesThatLoweredSize(group)].filter((id) => present.has(id) && !waiting.has(id));
  return { destroying, shrunkFor: shrunkFor.length === 0 ? undefined : shrunkFor };
};
