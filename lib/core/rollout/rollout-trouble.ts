import type { Instant } from '../base/ids.js';
import type { ClockOrInstant } from '../base/plan-clock.js';
import type { OutageRevision } from '../cluster/way-back.js';
import type { Observation } from '../group/observation.js';
import { automaticRollbackTarget, type RevisionHistory } from '../revision/rollback-target.js';
import type { Rollout, RolloutFailureCause } from '../rollout.js';
import type { GroupSpec, Revision } from '../spec/group-spec.js';
import type { RolloutObstacle } from '../state/rollout-progress.js';
import { isRolloutPastDeadline } from './rollout-clock.js';

/** Why a rollout cannot go on as it is: `hold` for now, or `fail`. */
export interface RolloutHoldOrFailure {
  readonly kind: 'hold' | 'fail';
  readonly why: string;
  /** The failure that exceeded `MaxFailures`. */
  readonly cause?: RolloutFailureCause;
}

/**
 * Why a rollout must hold or fail now. A rollback ignores alarms, since it leaves the config that raised them. An alarm that is
 * missing, unreadable or without data holds the rollout, since it is not known to be OK.
 */
export const whyRolloutMustHoldOrFail = (
  rollout: Rollout,
  { updating }: Pick<GroupSpec, 'updating'>,
  observed: Pick<Observation, 'alarms'>,
  now: ClockOrInstant,
): RolloutHoldOrFailure | undefined => {
  const { deadlineSeconds, maxFailures } = updating;
  if (rollout.failures > maxFailures && (updating.onFailure !== 'continue' || rollout.isRollback)) {
    const failures = `${rollout.failures} failure${rollout.failures === 1 ? '' : 's'}`;
    const last = rollout.failed.at(-1) ?? 'a refused launch';
    const cause = rollout.lastFailure === undefined ? {} : { cause: rollout.lastFailure };
    return { kind: 'fail', why: `${failures}, MaxFailures is ${maxFailures} (last: ${last})`, ...cause };
  }
  if (rollout.opportunistic) return undefined;
  if (deadlineSeconds !== undefined && isRolloutPastDeadline(rollout, deadlineSeconds, now))
    return { kind: 'fail', why: `not done within its deadline of ${deadlineSeconds} s` };
  const alarm = rolloutAlarmObstacle(rollout, updating.alarms, observed.alarms);
  return alarm && { kind: alarm.stuckOn === 'alarm-firing' ? 'fail' : 'hold', why: alarm.why };
};

/** The first of the rollout's alarms that is not known to be OK. */
export const rolloutAlarmObstacle = (
  { status, isRollback, opportunistic }: Rollout,
  names: readonly string[],
  states: Observation['alarms'] = 'unreadable',
): (RolloutObstacle & Pick<RolloutHoldOrFailure, 'why'>) | undefined => {
  if (status === 'rolling-back' || isRollback || opportunistic) return undefined;
  if (names.length === 0) return undefined;
  if (states === 'unreadable')
    return {
      stuckOn: 'alarms-unreadable',
      calls: 'cloudwatch:DescribeAlarms',
      why: 'its alarms cannot be read',
    };
  const raised = names.find((name) => states.get(name) === 'ALARM');
  if (raised !== undefined)
    return { stuckOn: 'alarm-firing', resource: raised, why: `alarm "${raised}" is in ALARM` };
  const unsure = names.find((name) => states.get(name) !== 'OK');
  if (unsure === undefined) return undefined;
  return states.get(unsure) !== undefined
    ? { stuckOn: 'alarm-without-data', resource: unsure, why: `alarm "${unsure}" has no data` }
    : { stuckOn: 'alarm-missing', resource: unsure, why: `alarm "${unsure}" does not exist` };
};

export interface RolloutFailureOutcome {
  readonly rollout: Rollout;
  /** Set if the group is to be rolled back, by committing its last converged revision again. */
  readonly rollBack?: { readonly reason: string };
}

interface History extends RevisionHistory {
  /** The revision under which the cluster was down. It is set only once an instance of the declared revision has been healthy. */
  readonly downRevision?: OutageRevision | undefined;
}

/** Whether a user has confirmed the declared config as the fix of an outage that a rollback would bring back. */
const returnsToOutage = (group: History): boolean => {
  const { downRevision: down, history, configHash } = group;
  if (!down?.isConfirmed || down.configHash !== configHash) return false;
  return (
    history.find(({ number }) => number === down.revision)?.configHash ===
    automaticRollbackTarget(group)?.configHash
  );
};

/** Applies `OnFailure` to a failed rollout. A failed rollback is never rolled back. */
export const failRollout = (
  before: Rollout,
  { updating }: Pick<GroupSpec, 'updating'>,
  group: History,
  fallback: Revision | undefined,
  { why, cause = { why } }: RolloutHoldOrFailure,
  now: Instant,
): RolloutFailureOutcome => {
  // After an automatic rollback, `failure` stays that of the revision which was rolled back.
  const rollout =
    before.failedRevision === undefined ? { ...before, failure: { ...cause, revision: before.to } } : before;
  const still = { ...rollout, waitsFor: '', progressedAt: now };
  if (rollout.status === 'rolling-back')
    return { rollout: { ...still, status: 'failed', reason: `the rollback failed: ${why}`, endedAt: now } };
  const paused = (reason: string): RolloutFailureOutcome => ({
    rollout: { ...still, status: 'paused', reason },
  });
  if (rollout.isRollback || updating.onFailure === 'pause') return paused(why);
  if (updating.onFailure === 'continue')
    return { rollout: { ...still, status: 'failed', reason: why, endedAt: now } };
  const { steady, configHash } = group;
  if (steady === undefined || automaticRollbackTarget(group) === undefined)
    return paused(`${why}; no revision has converged that could be rolled back to`);
  if (returnsToOutage(group))
    return paused(`${why}; it is not rolled back, because the cluster was down with the revision before it`);
  if (fallback !== undefined) return { rollout, rollBack: { reason: why } };
  return steady.configHash === configHash
    ? paused(`${why}; the last revision that converged has the same config`)
    : paused(`${why}; revision ${steady.number}, the last that converged, can no longer be read`);
};
