import type { InstanceId } from '../base/ids.js';
import { type LedgerOrder, terminatingInstances } from '../order.js';
import { type InstanceRecord, isLiveMember } from './instance.js';

export type StandInRole = 'stand-in' | 'spare';

/** The number of healthy instances in each role. */
export type StandInCounts = Readonly<Partial<Record<StandInRole, number>>>;

const isHealthy = ({ health }: InstanceRecord): boolean => health === 'healthy';

/**
 * Labels each extra instance for display: `stand-in` if it covers for a member that is not healthy, and `spare` if it is no longer
 * needed. Extra instances are not linked to particular members, so the healthy and oldest ones count as needed.
 */
export const standInRoles = (
  records: readonly InstanceRecord[],
  orders: readonly LedgerOrder[],
): ReadonlyMap<InstanceId, StandInRole> => {
  const leaving = terminatingInstances(orders);
  const marked = records.filter((it) => (it.standIn ?? it.hasStandIn) !== undefined && isLiveMember(it));
  const needed = marked.filter((it) => it.hasStandIn !== undefined && !isHealthy(it)).length;
  return new Map(
    marked
      .filter(({ id, standIn }) => standIn !== undefined && !leaving.has(id))
      .sort(
        (a, b) =>
          Number(isHealthy(b)) - Number(isHealthy(a)) ||
          a.launchedAt - b.launchedAt ||
          (a.id < b.id ? -1 : 1),
      )
      .map(({ id }, index) => [id, index < needed ? 'stand-in' : 'spare']),
  );
};

export const countStandIns = (
  records: readonly InstanceRecord[],
  orders: readonly LedgerOrder[],
): StandInCounts | undefined => {
  const roles = standInRoles(records, orders);
  let counts: StandInCounts | undefined;
  for (const record of records) {
    const role = roles.get(record.id);
    if (role !== undefined && isHealthy(record)) counts = { ...counts, [role]: (counts?.[role] ?? 0) + 1 };
  }
  return counts;
};
