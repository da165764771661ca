/** Derives a group's alarms from the problems that `status` shows (docs/internals/protocol/health.md#alarms). */

import type { Instant } from '../base/ids.js';
import { isObserveOnly } from '../group/freeze.js';
import type { GroupRecord } from '../group/group-record.js';
import { divergenceAlarmStartTime, type GroupStatus } from '../group/group-status.js';
import { findingByName } from '../problem/lasting-problems.js';
import { alarmOfProblem, type ProblemAlarm, type ProblemName } from '../problem/problem.js';
import {
  type GroupStateInput,
  groupNoticesOf,
  groupState,
  groupStateInputFromRecord,
} from './group-state.js';

/**
 * Returns the CloudWatch alarms that a group's problems raise. While its instance plugin cannot be read, the earlier problems are
 * not shown, but their alarms still count.
 */
export const groupAlarmsOf = (facts: GroupStateInput, now: Instant): readonly ProblemAlarm[] => {
  const { status } = facts;
  const shown = [...groupState(facts, now).problems, ...groupNoticesOf(facts, now)];
  const hidden =
    status.unobserved && groupAlarmsOf({ ...facts, status: { ...status, unobserved: undefined } }, now);
  return [...shown.flatMap((it) => alarmOfProblem(it) ?? []), ...(hidden ?? [])];
};

/**
 * Whether the group has a problem that raises `GroupsDivergent`, but no start time is stored for that alarm yet. Only a reconcile
 * pass stores one.
 */
export const lacksAlarmStartTime = (facts: GroupStateInput, now: Instant): boolean =>
  divergenceAlarmStartTime(facts.status) === undefined &&
  !isObserveOnly(facts) &&
  groupAlarmsOf(facts, now).includes('GroupsDivergent');

const TIMED: readonly ProblemName[] = ['shard unavailable', 'dead voter', 'volume stuck'];

/**
 * Returns the status with `alarmingSince`, the time from which the group counts towards `GroupsDivergent`. That time is kept when
 * one problem follows another, or follows a divergence.
 */
export const addAlarmStartTime = (group: GroupRecord, status: GroupStatus, now: Instant): GroupStatus => {
  const facts = groupStateInputFromRecord({ ...group, status }, group.orders.length, undefined);
  if (isObserveOnly(group) || !groupAlarmsOf(facts, now).includes('GroupsDivergent')) return status;
  // Count flapping from its first failure. Counted from when it was reported, it could raise the alarm long after its last failure.
  const flapsSince = findingByName(status, 'flapping')?.cause?.since ?? now;
  const alarmingSince = Math.min(
    divergenceAlarmStartTime(group.status) ?? now,
    status.divergentSince ?? now,
    flapsSince,
    // These problems are reported only after they have lasted a while, so count from their start. Otherwise the alarm would wait
    // for them a second time.
    ...(status.problems ?? []).flatMap(({ name, cause }) => (TIMED.includes(name) && cause?.since) || []),
  );
  // Store no `alarmingSince` if it equals the start of the divergence, which is stored already and becomes a problem by time alone.
  // A churning group always stores it, because a missing value is read as the start of the churn.
  const isImplied = status.churn?.since === undefined && alarmingSince === divergenceAlarmStartTime(status);
  return isImplied ? status : { ...status, alarmingSince };
};

const raisesRolloutAlarm = ({ rollout }: Pick<GroupStatus, 'rollout'>): boolean =>
  rollout?.problem !== undefined && alarmOfProblem(rollout.problem) === 'RolloutsStuck';

/**
 * Returns the status with the time since which the rollout has raised its alarm. The sweep uses that time to find the group that
 * raised the alarm first. An existing problem that was stored without a time gets none, so that upgrading Holdfast sends no
 * notification.
 */
export const addRolloutAlarmStartTime = <Part extends Pick<GroupStatus, 'rollout'>>(
  before: Pick<GroupStatus, 'rollout'>,
  part: Part,
  now: Instant,
): Part => {
  const alarmingSince = raisesRolloutAlarm(before) ? before.rollout?.alarmingSince : now;
  return alarmingSince !== undefined && raisesRolloutAlarm(part)
    ? { ...part, rollout: { ...part.rollout, alarmingSince } }
    : part;
};
