import { activeEvacuations } from '../../../lib/core/group/evacuation.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { LaunchOrder } from '../../../lib/core/order.js';
import type { TrueInstanceState } from '../../../lib/local/ec2/index.js';
import { propertiesOf } from './budget.js';
import type { Checks } from './checks.js';
import type { OrderWitnessParts } from './order-witness.js';
import { SKEW_MS } from './trouble.js';

/** An order may be written this long after it was planned, because a pass lasts up to a minute. */
export const PLANNED_MS = 60_000 + SKEW_MS;

/** The zones that are certainly evacuated for a group. */
const closedTo = ({ evacuations }: GroupRecord, now: number): ReadonlySet<string> =>
  new Set(activeEvacuations(evacuations, now + SKEW_MS).map(({ zone }) => zone));

/** Nothing is ordered into a zone that its group leaves. */
export const checkZones = (
  group: GroupRecord,
  added: readonly LaunchOrder[],
  now: number,
  { check }: Checks,
): void => {
  const closed = closedTo(group, now);
  if (closed.size === 0) return;
  for (const { zone = '', reason } of added)
    check(
      'evacuated',
      !closed.has(zone),
      () => `"${group.id}": ordered into ${zone}, which is evacuated: ${reason}`,
    );
};

/** The members whose stand-ins are launched before they are terminated. */
export const isLeavingZone = (group: GroupRecord, now: number) => {
  const closed = new Set(activeEvacuations(group.evacuations, now - PLANNED_MS).map(({ zone }) => zone));
  return ({ zone }: Pick<TrueInstanceState, 'zone'>): boolean => closed.has(zone);
};

/**
 * Whether a member of cattle has to wait for its stand-in before it is terminated: its zone is evacuated, and its group has a subnet
 * in a zone that is not. A cluster's member leaves first.
 */
export const isMoving = (
  { truth, table, now }: OrderWitnessParts,
  group: GroupRecord,
  { id, zone }: TrueInstanceState,
): boolean => {
  if (!closedTo(group, now()).has(zone) || truth.clusterOf(id) !== undefined) return false;
  const { Subnets, RunInstancesInput } = Object(propertiesOf(table, group)).Instance.Properties;
  const subnets: readonly string[] = Subnets ?? [RunInstancesInput.SubnetId];
  const isClosed = isLeavingZone(group, now());
  return subnets.some((subnet) => !isClosed({ zone: truth.zoneOfSubnet(subnet) ?? zone }));
};
