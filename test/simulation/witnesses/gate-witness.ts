import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { LedgerOrder } from '../../../lib/core/order.js';
import { isLateWindowOpen, isWindowOpen, LATE_WINDOW } from '../generators/cron.js';
import { allowanceInForce, propertiesOf } from './budget.js';
import { PLANNED_MS } from './evacuation-witness.js';
import type { OrderWitnessParts } from './order-witness.js';

/** A rollout terminates no member in service while one of its alarms is not OK, or outside its window. */
export const checkGates = (
  { stack, table, truth, now, blindMs, check }: OrderWitnessParts,
  group: GroupRecord,
  ends: readonly Extract<LedgerOrder, { kind: 'drain' | 'destroy' }>[],
): void => {
  const properties = propertiesOf(table, group);
  const { Alarms = [], MaintenanceWindows } = Object(Object(properties).Updating);
  const { rollout } = group;
  if (rollout?.status !== 'running' || rollout.isRollback) return;
  if (Alarms.length === 0 && MaintenanceWindows === undefined) return;
  const from = now() - PLANNED_MS;
  const isRaised = (name: string) => !truth.signals.alarm(name).between(from, now()).includes('OK');
  const isOpen = MaintenanceWindows?.[0]?.Cron === LATE_WINDOW.Cron ? isLateWindowOpen : isWindowOpen;
  const isClosed = MaintenanceWindows !== undefined && ![from, now() + 5_000].some(isOpen);
  // A replacement whose successor is already there may finish.
  const hasSurplus = truth.members(stack, group.id).length > allowanceInForce(properties, group, now()).size;
  for (const { instance, context, reason } of ends) {
    if (context !== 'rolling_update' || !truth.isAvailable(instance)) continue;
    if (truth.unchangedFor(instance) > blindMs)
      check(
        'gate',
        hasSurplus || !(isClosed || Alarms.some(isRaised)),
        () =>
          `${stack} "${group.id}": ${instance}, ${reason}, ${isClosed ? 'outside its window' : 'under an alarm'}`,
      );
  }
};
