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

/** The alarms of a group's problems. A plugin that cannot be read hides the earlier problems, but does not end them. */
export const groupAlarmsOf = (facts: GroupStateInput, now: Instant): readonly ProblemAlarm[] => {
  const { status } = facts;
  const shown = [...groupState(facts, now).problems, ...groupNoticesOf(facts, now)];
  const hidden =
    status.unobserved && groupAlarmsOf({ ...facts, status: { ...status, unobserved: undefined } }, now);
  return [...shown.flatMap((it) => alarmOfProblem(it) ?? []), ...(hidden ?? [])];
};

/** Whether a stored problem raises an alarm, but has no clock yet. Only a pass starts the clock. */
export const lacksAlarmStartTime = (facts: GroupStateInput, now: Instant): boolean =>
  divergenceAlarmStartTime(facts.status) === undefined &&
  !isObserveOnly(facts) &&
  groupAlarmsOf(facts, now).includes('GroupsDivergent');

const TIMED: readonly ProblemName[] = ['shard unavailable', 'dead voter', 'volume stuck'];

/** Adds `alarmingSince` to the group's next status. The clock keeps running when one problem follows another, or follows a divergence. */
export const addAlarmStartTime = (group: GroupRecord, status: GroupStatus, now: Instant): GroupStatus => {
  const facts = groupStateInputFromRecord({ ...group, status }, group.orders.length, undefined);
  if (isObserveOnly(group) || !groupAlarmsOf(facts, now).includes('GroupsDivergent')) return status;
  // Counted from its report, flapping could raise the alarm long after its last failure.
  const flapsSince = findingByName(status, 'flapping')?.cause?.since ?? now;
  const alarmingSince = Math.min(
    divergenceAlarmStartTime(group.status) ?? now,
    status.divergentSince ?? now,
    flapsSince,
    // These were timed before their report, and the alarm does not wait for them twice.
    ...(status.problems ?? []).flatMap(({ name, cause }) => (TIMED.includes(name) && cause?.since) || []),
  );
  // Time alone turns a divergence into a problem, and no pass needs to store that.
  return alarmingSince === divergenceAlarmStartTime(status) ? status : { ...status, alarmingSince };
};

const raisesRolloutAlarm = ({ rollout }: Pick<GroupStatus, 'rollout'>): boolean =>
  rollout?.problem !== undefined && alarmOfProblem(rollout.problem) === 'RolloutsStuck';

/**
 * Adds the time since which the rollout has raised its alarm. The sweep uses it to find the group that has raised that alarm first.
 * A problem that is stored without one gets no time, so that an upgrade sends no message.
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
