import type { Instant } from '../base/ids.js';
import type { DataCopy, DataCopyState, InstanceRecord } from './instance.js';

/** Returns the record of a member's data copy after a member list has shown this state. */
export const dataCopyAfterCheck = (
  { copy, health }: InstanceRecord,
  state: DataCopyState | undefined,
  now: Instant,
): DataCopy | undefined => {
  if (state === 'queued') return { since: copy?.since ?? now, queued: true };
  if (state === 'copying') return { since: copy === undefined || copy.queued ? now : copy.since };
  return copy === undefined || health === 'healthy' ? undefined : { ...copy, endedAt: copy.endedAt ?? now };
};

/** Returns the member's data copy if it runs or is queued. A user's report of bad health overrules it. */
export const unfinishedDataCopy = ({
  copy,
  reported,
  health,
  state,
}: InstanceRecord): DataCopy | undefined =>
  copy?.endedAt === undefined && reported === undefined && health !== 'healthy' && state === 'running'
    ? copy
    : undefined;

/**
 * Returns the earliest end of the grace period of a member that copies its cluster's data; 0 if it has not copied. The period
 * begins when the copy ends.
 */
export const graceEndAfterCopy = (member: InstanceRecord, graceMs: number, now: Instant): Instant => {
  const from = unfinishedDataCopy(member) === undefined ? member.copy?.endedAt : now;
  return from === undefined ? 0 : from + graceMs;
};

const HOUR_SECONDS = 3_600;

/** When a copy has lasted unusually long: after an hour, or after `Repair.Grace` if that is longer. */
export const dataCopyOverdueAt = ({ since }: DataCopy, graceSeconds: number): Instant =>
  since + Math.max(HOUR_SECONDS, graceSeconds) * 1000;
