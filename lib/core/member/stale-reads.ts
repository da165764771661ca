import type { Instant } from '../base/ids.js';
import {
  type InstanceDescription,
  type InstanceRecord,
  type InstanceState,
  isLiveState,
  isPendingOrRunning,
  isStoppingOrStopped,
  MAX_READ_LAG_MS,
} from './instance.js';
import { bootingSince, runningSince } from './standing.js';

/** The tolerance for comparing launch times, because clocks differ and EC2 reports whole seconds. */
const SKEW_MS = 10_000;

/** A member is gone when two reads this far apart do not show it (docs/internals/protocol/health.md#why-gone-is-proved). */
export const ABSENT_TO_GONE_MS = 60_000;

/** Returns the time from which a read that does not show the member proves that it is gone. */
export const absenceProvesGoneAt = (
  { launchedAt }: Pick<InstanceRecord, 'launchedAt'>,
  absentSince: Instant,
): Instant => Math.max(absentSince + ABSENT_TO_GONE_MS, launchedAt + MAX_READ_LAG_MS);

/** Whether the member was stopped and started between two reads: LaunchTime is that of the last start (EC2 API Reference, Instance). */
export const wasRestartedBetweenReads = (
  member: Pick<InstanceRecord, 'launchedAt'>,
  launchTime: Instant,
): boolean => launchTime > runningSince(member) + SKEW_MS;

const rank = (state: InstanceState): number => (isLiveState(state) ? 0 : state === 'shutting-down' ? 1 : 2);

/** Whether EC2's description of the instance predates a start that is already recorded, and is therefore stale. */
export const isReadBeforeLastStart = (
  record: InstanceRecord,
  { state, launchedAt }: InstanceDescription,
): boolean => {
  // A warm-pool member may have been running before its start was requested. So the time of that request only proves a read stale
  // if the read shows the member stopped.
  const ordered = record.drawn && isStoppingOrStopped(state) ? bootingSince(record) : 0;
  const lastStart = Math.max(record.lastStartAt ?? 0, record.stopSeen?.launchedAt ?? 0, ordered);
  return isLiveState(state) && launchedAt < lastStart - SKEW_MS;
};

/** Whether a read shows an earlier state than the record has (docs/internals/protocol/health.md#observation). */
export const isStaleRead = (
  record: InstanceRecord,
  { state, launchedAt }: InstanceDescription,
  now: Instant,
): boolean => {
  // A plugin reports no start time to order its reads by, and may list an instance as running after it was ending.
  if (record.provider !== undefined) return state === 'pending' && record.state === 'running';
  if (!isLiveState(state) || !isLiveState(record.state)) return rank(state) < rank(record.state);
  if (state === 'pending' && record.state === 'running') return true;
  // A stopped instance runs again only through a start, which changes its LaunchTime. A read of `running` with the old LaunchTime
  // is therefore stale, until the stop is older than any read can lag.
  const stop = record.stopSeen;
  if (stop === undefined || launchedAt > stop.launchedAt) return false;
  if (isStoppingOrStopped(state)) return state === 'stopping' && record.state === 'stopped';
  return isStoppingOrStopped(record.state) && now < stop.at + MAX_READ_LAG_MS;
};

/**
 * Whether an EC2 event reports a state that a pass has to act on. The termination of a pet frees its logical ID; that of cattle
 * needs no pass.
 */
export const isActionableStateChange = (
  record: InstanceRecord,
  state: InstanceState | undefined,
): boolean => {
  if (record.goneAt !== undefined) return false;
  if (state === undefined) return true;
  // No pass is needed when a rollout's new member reaches `running`, because the rollout's health checks already track it.
  if (state === 'running' && record.proving !== undefined && record.state === 'pending') return false;
  if (!isLiveState(state) && isLiveState(record.state)) return true;
  if (!isLiveState(state)) return rank(state) > rank(record.state) && record.logicalId !== undefined;
  return (
    record.state !== state ||
    (isPendingOrRunning(state) && record.told !== undefined && !isPendingOrRunning(record.told.state))
  );
};

/** When a read first showed the member stopped, shutting down or gone. */
export const stoppedAt = ({ stopSeen, endingSince, goneAt }: InstanceRecord): Instant | undefined =>
  stopSeen?.at ?? endingSince ?? goneAt;
