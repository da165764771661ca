import type { Instant } from '../../core/base/ids.js';
import type { MaintenanceWindow } from '../../core/spec/group-spec.js';
import { maintenanceWindowState } from './maintenance.js';
import { utcOffsetFunctionForZone } from './zone-offset.js';

/**
 * Returns a plan line that says when the maintenance window next opens or closes, in the window's time zone and in UTC; `undefined`
 * without windows.
 */
export const explainMaintenanceWindow = (
  windows: readonly MaintenanceWindow[],
  now: Instant,
): string | undefined => {
  const state = maintenanceWindowState(windows, now);
  if (state === undefined) return undefined;
  const { open, changesAt } = state;
  if (changesAt === undefined) {
    return `Maintenance window ${open ? 'is always open' : 'does not open within a year'}`;
  }
  const turning = windows.find((window) => maintenanceWindowState([window], now)?.changesAt === changesAt);
  const at = timesOf(changesAt, turning?.timeZone ?? 'UTC');
  return open ? `Maintenance window is open until ${at}` : `Maintenance window opens next ${at}`;
};

const timesOf = (at: Instant, timeZone: string): string => {
  const utc = minuteOf(at);
  const local = minuteOf(at + utcOffsetFunctionForZone(timeZone)(at));
  if (local === utc) return `${utc} UTC`;
  const [day = '', time = ''] = utc.split(' ');
  return `${local} ${timeZone} (${local.startsWith(day) ? time : utc} UTC)`;
};

/** Formats a time to the minute, such as `2026-11-22 13:56`. */
const minuteOf = (at: Instant): string => new Date(at).toISOString().slice(0, 16).replace('T', ' ');
