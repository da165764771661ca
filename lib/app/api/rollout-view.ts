import type { RevisionFacts } from '../../core/revision/revision-standing.js';
import { trackRecordOfRevision } from '../../core/revision/revision-standing.js';
import { canarySize } from '../../core/rollout/advance-rollout.js';
import { type Rollout, type RolloutFailure, rolloutFailureOf, waitsForApproval } from '../../core/rollout.js';
import type { GroupSpec } from '../../core/spec/group-spec.js';
import type { RevisionView, RolloutView } from '../api-types.js';
import { isoTimestamp } from './iso.js';

export const rolloutView = (
  rollout: Rollout,
  updating: GroupSpec['updating'],
  acknowledged?: number,
): RolloutView => ({
  Status: rollout.status,
  From: rollout.from,
  To: rollout.to,
  Replaced: rollout.replaced,
  Total: rollout.total,
  Reason: rollout.reason,
  Phase: rollout.phase,
  Failures: rollout.failures,
  ...(rollout.failed.length === 0 ? {} : { LastFailed: rollout.failed.at(-1) }),
  ...rolloutFailureView(rolloutFailureOf(rollout)),
  ...(rollout.waitsFor === '' ? {} : { WaitsFor: rollout.waitsFor }),
  ...(rollout.until === undefined ? {} : { Until: isoTimestamp(rollout.until) }),
  StartedAt: isoTimestamp(rollout.startedAt),
  ...(rollout.endedAt === undefined ? {} : { EndedAt: isoTimestamp(rollout.endedAt) }),
  AwaitsApproval: waitsForApproval(rollout),
  ...(rollout.failedRevision === undefined ? {} : { FailedRevision: rollout.failedRevision }),
  ...(acknowledged === rollout.number && { Acknowledged: true }),
  IsRollback: rollout.isRollback,
  Execution: rollout.execution,
  ...stepsOf(rollout, updating),
  Checkpoints: updating.checkpoints.map(({ atPercent, wait }, index) => ({
    AtPercent: atPercent,
    Wait: wait.kind === 'approval' ? wait.kind : wait.seconds,
    Passed: rollout.status === 'succeeded' || index < rollout.checkpoints,
  })),
});

const stepsOf = (
  rollout: Rollout,
  updating: GroupSpec['updating'],
): Pick<RolloutView, 'CanarySize' | 'CanaryBakeSeconds' | 'BakeSeconds' | 'Opportunistic'> => {
  if (rollout.opportunistic)
    return { CanarySize: 1, CanaryBakeSeconds: 0, BakeSeconds: 0, Opportunistic: true };
  const isAutomatic = rollout.failedRevision !== undefined;
  return {
    CanarySize: isAutomatic ? 0 : canarySize(rollout, { spec: { updating }, size: rollout.total }),
    CanaryBakeSeconds: rollout.isRollback ? 0 : (updating.canary?.bakeSeconds ?? 0),
    BakeSeconds: rollout.isRollback ? 0 : updating.bakeSeconds,
  };
};

export const rolloutFailureView = (failure: RolloutFailure | undefined): Pick<RolloutView, 'Failure'> => {
  if (failure === undefined) return {};
  const { revision: Revision, why: Cause, instance: Instance, drain: Drain } = failure;
  return {
    Failure: { Revision, Cause, ...(Instance === undefined ? {} : { Instance }), ...(Drain && { Drain }) },
  };
};

/** Converts a rollout's outcome to the form that `Group.History` shows beside the rollout's target revision. */
export const rolloutOutcomeView = (rollout: Rollout): NonNullable<RevisionView['Rollout']> => ({
  Status: rollout.status,
  Reason: rollout.reason,
  From: rollout.from,
  Replaced: rollout.replaced,
  Total: rollout.total,
  StartedAt: isoTimestamp(rollout.startedAt),
  ...(rollout.endedAt === undefined ? {} : { EndedAt: isoTimestamp(rollout.endedAt) }),
});

export const untriedRevisionView = (group: RevisionFacts, revision: number): Pick<RevisionView, 'Untried'> =>
  trackRecordOfRevision(group, revision).evidence === 'untried' ? { Untried: true } : {};
