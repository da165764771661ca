import { type ClockOrInstant, readStateAndSetTimer } from '../base/plan-clock.js';
import { plural } from '../text/plural.js';
import { temporaryBlocker, type WorkBlocker } from '../wait.js';
import { freezeInForce } from './freeze.js';
import type { GroupRecord } from './group-record.js';
import type { MaintenanceWindowState } from './observation.js';

export const closedWindowBlocker = (
  window: MaintenanceWindowState | undefined,
  now: ClockOrInstant,
): WorkBlocker | undefined =>
  readStateAndSetTimer(window, now)?.open === false
    ? temporaryBlocker('window', 'its maintenance window is closed', { until: window?.changesAt })
    : undefined;

/**
 * Returns why a plan may take no action at all: the group is frozen, or an adoption is pending. An instance that awaits adoption
 * could turn out to be any of the members that seem to be missing.
 */
export const blockerOfAllActions = (group: GroupRecord, now: ClockOrInstant): WorkBlocker | undefined => {
  const freeze = freezeInForce(group, now);
  if (freeze !== undefined)
    return temporaryBlocker('freeze', `frozen: ${freeze.reason}`, {
      until: freeze.until,
      cause: { kind: 'frozen' },
    });
  const { length } = group.adopting;
  return length === 0
    ? undefined
    : temporaryBlocker('adoption', `it waits for EC2 to show ${plural(length, 'instance')} that it adopts`);
};
