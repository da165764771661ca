import type { Instant } from '../base/ids.js';
import type { InstanceRecord } from '../member/instance.js';
import { bootingSince, inServiceStateOf, wasStartedAgain } from '../member/standing.js';

/** The number of instances in service, each from its minute on; oldest first. Minutes count from 1970. */
export type InServiceLog = readonly { readonly from: number; readonly count: number }[];

export const epochMinuteOf = (time: Instant): number => Math.floor(time / 60_000);

const MAX_SERVICE_LOG_ENTRIES = 30;

/** Returns the number of instances in service in a minute; `undefined` before the log begins. */
export const inServiceCountAt = (log: InServiceLog, minute: number): number | undefined =>
  log.findLast(({ from }) => from <= minute)?.count;

/**
 * Returns the log with the current number of instances in service appended, and with the minutes before `needed` dropped. Each
 * minute gets the count at its midpoint.
 */
export const appendInServiceCount = (
  log: InServiceLog,
  count: number,
  now: Instant,
  needed: number,
): InServiceLog => {
  const from = Math.round(now / 60_000);
  const recent = log.filter((entry, index) => entry.from < from && (log[index + 1]?.from ?? from) > needed);
  return recent.at(-1)?.count === count
    ? recent
    : [...recent, { from, count }].slice(-MAX_SERVICE_LOG_ENTRIES);
};

/** Counts the members in service. A member whose health is unknown counts: most likely it still takes load. */
export const countMembersInService = (members: readonly InstanceRecord[], now: Instant): number =>
  members.filter((member) => inServiceStateOf(member, now) !== 'no').length;

/**
 * The longest time from launch to healthy that counts as a boot. A member that took longer is assumed to have recovered from a
 * failure.
 */
export const MAX_BOOT_SECONDS = 1_800;
const BOOTS_MEASURED = 9;

/** The median time from launch to service of the newest members. A change by less than a quarter keeps the known time. */
export const medianBootSeconds = (
  members: readonly InstanceRecord[],
  known: number | undefined,
  now: Instant,
): number | undefined => {
  const times = members
    .filter((member) => inServiceStateOf(member, now) === 'yes' && !wasStartedAgain(member))
    .map((member) => ({ at: bootingSince(member), took: (member.healthSince - bootingSince(member)) / 1000 }))
    .filter(({ took }) => took > 0 && took <= MAX_BOOT_SECONDS)
    .sort((a, b) => b.at - a.at || b.took - a.took)
    .slice(0, BOOTS_MEASURED)
    .map(({ took }) => Math.round(took))
    .sort((a, b) => a - b);
  const median = times[Math.floor(times.length / 2)];
  return median === undefined || (known !== undefined && Math.abs(median - known) < known / 4)
    ? known
    : median;
};
