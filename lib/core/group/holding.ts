import { type ClockOrInstant, readTimedState } from '../base/plan-clock.js';
import { plural } from '../text/plural.js';
import { deferredBlocker, type WorkBlocker } from '../wait.js';
import { freezeInForce } from './freeze.js';
import type { GroupRecord } from './group-record.js';
import type { MaintenanceWindowState } from './observation.js';

export const closedWindowBlocker = (
  window: MaintenanceWindowState | undefined,
  now: ClockOrInstant,
): WorkBlocker | undefined =>
  readTimedState(window, now)?.open === false
    ? deferredBlocker('window', 'its maintenance window is closed', { until: window?.changesAt })
    : undefined;

/** Returns why a plan may not act at all: a freeze, or an adoption. An instance that awaits adoption may hold any place. */
export const wholePlanBlocker = (group: GroupRecord, now: ClockOrInstant): WorkBlocker | undefined => {
  const freeze = freezeInForce(group, now);
  if (freeze !== undefined)
    return deferredBlocker('freeze', `frozen: ${freeze.reason}`, {
      until: freeze.until,
      cause: { kind: 'frozen' },
    });
  const { length } = group.adopting;
  return length === 0
    ? undefined
    : deferredBlocker('adoption', `it waits for EC2 to show ${plural(length, 'instance')} that it adopts`);
};
