import type { Instant } from '../base/ids.js';
import type { GroupRecord } from '../group/group-record.js';
import type { GroupStatus } from '../group/group-status.js';
import type { Cause } from '../problem/cause.js';
import type { Problem } from '../problem/problem.js';
import { causeOfProblem } from '../problem/problem.js';
import { isRevisionWithdrawn } from '../revision/revision-standing.js';
import {
  currentRollback,
  rollbackTarget,
  withdrawnRevisionStillLaunched,
} from '../revision/rollback-target.js';
import { addNewerDataToProblem } from '../rollout/newer-data.js';
import {
  isPausedForCapacity,
  isRolloutRunning,
  isRolloutSuspended,
  type Rollout,
  type RolloutFailureCause,
  rolloutFailureOf,
  rolloutFaultText,
  waitsForApproval,
} from '../rollout.js';
import { containsMessage } from '../text/repeats.js';
import { progressIfUnchanged, type RolloutProgress } from './rollout-progress.js';

/** The part of a group's status that describes its rollout. It is empty after a success, a later commit or an acknowledgement. */
export const rolloutStatusFields = (
  group: GroupRecord,
  rollout: Rollout | undefined,
  progress: RolloutProgress | undefined,
  now: Instant,
): Pick<GroupStatus, 'rollout' | 'rolledBack'> => {
  if (rollout === undefined || (rollout.endedAt !== undefined && rollout.to !== group.revision)) return {};
  if (rollout.startedAt < (group.createdAgain?.at ?? 0)) return {};
  const { status, endedAt = now } = rollout;
  if (status === 'rolled-back' && group.acknowledged === rollout.number) return {};
  if (status === 'rolled-back')
    return { rolledBack: { at: endedAt, details: withUnrestoredSize(group, failureDetails(rollout)) } };
  if (!isRolloutRunning(rollout) && !isRolloutSuspended(rollout)) return {};
  const found = isRolloutRunning(rollout)
    ? stuckProblem(rollout, progress)
    : suspendedRolloutProblem(rollout);
  if (found === undefined) return { rollout: { status, stuck: false, why: progressText(rollout) } };
  const stuck = status !== 'stopped' && found.name !== 'awaiting approval';
  const back = 'why' in rollbackTarget(group) ? {} : { canRollBack: true as const };
  // Verified members show that the rollback's target works only if the withdrawn release had replaced every member, since they must
  // then be new.
  const given = causeOfProblem(found);
  const targetWorks =
    given.kind === 'rollout-failed' &&
    rollout.isRollback &&
    rollout.replaced > 0 &&
    isRevisionWithdrawn(group, rollout.from);
  const cause = targetWorks && { cause: { ...given, targetWorks } };
  const why = isRolloutSuspended(rollout) ? withFallback(group, found.why) : found.why;
  const problem = addNewerDataToProblem({ ...found, why, ...back, ...cause }, group, rollout);
  return { rollout: { status, stuck, problem } };
};

/**
 * Appends a note if missing members are still launched from a withdrawn release. A user who has rolled a release back does not
 * expect new instances of it.
 */
const withFallback = (group: GroupRecord, why: string): string => {
  const number = currentRollback(group) ? undefined : withdrawnRevisionStillLaunched(group);
  return number === undefined
    ? why
    : `${why}; revision ${number} was withdrawn by a rollback, but still fills empty places`;
};

const progressText = ({ to, replaced, total }: Rollout): string =>
  `revision ${to}: ${replaced} of ${total} done`;

interface Culprit extends Pick<Problem, 'instance'> {
  readonly cause?: Cause<'rollout-failed' | 'rolled-back'>;
}

const failureDetails = (rollout: Rollout): Culprit & Pick<Problem, 'why'> => {
  const failure = rolloutFailureOf(rollout) ?? { revision: rollout.to, why: rollout.reason };
  return { why: `${rolloutFaultText(failure)}: ${failure.why}`, ...failedInstanceDetails(rollout, failure) };
};

/**
 * Appends a note if the rollback kept a different size than the restored revision had. The failed release may have caused that
 * size, as with a wrong scaling target, and nothing lowers it automatically.
 */
const withUnrestoredSize = (
  { history, declared }: GroupRecord,
  details: ReturnType<typeof failureDetails>,
) => {
  const count = history[0]?.targetSize;
  if (count === undefined) return details;
  return {
    ...details,
    why: `${details.why}; the rollback kept the size at ${declared}, and the restored revision had ${count}`,
    cause: { ...details.cause, kind: 'rolled-back' as const, count },
  };
};

const failedInstanceDetails = (
  { status }: Rollout,
  { instance, agent, drain }: RolloutFailureCause,
): Culprit => ({
  ...(instance && { instance }),
  ...((agent || drain) && {
    cause: {
      kind: status === 'rolled-back' ? 'rolled-back' : 'rollout-failed',
      ...(agent ? { agent } : { stuckOn: 'drain' }),
    },
  }),
});

const stuckProblem = (rollout: Rollout, progress: RolloutProgress | undefined): Problem | undefined => {
  const { stuckSince: since, obstacle } = progressIfUnchanged(progress, rollout) ?? {};
  if (since === undefined) return undefined;
  // If no obstacle is known, the rollout can only be missing its Step Functions execution, so name the calls that start one.
  const { why, ...facts } = obstacle ?? { why: undefined, calls: 'events:PutEvents states:StartExecution' };
  const waits = rollout.waitsFor || rollout.reason;
  return {
    name: 'rollout stuck',
    why: `${progressText(rollout)}; ${waits}${why === undefined || containsMessage(waits, why) ? '' : `; last attempt: ${why}`}`,
    cause: { kind: 'rollout-stuck', ...facts, since },
  };
};

const suspendedRolloutProblem = (rollout: Rollout): Problem => {
  const { status, reason, failures } = rollout;
  // Use the last failure only if failures are counted. A rollback and a resume reset the count, so an older failure is not the
  // cause of this stop.
  const lastFailure = failures > 0 ? rollout.lastFailure : undefined;
  const progress = progressText(rollout);
  if (waitsForApproval(rollout))
    return {
      name: 'awaiting approval',
      why: progress,
      cause: { kind: 'awaiting-approval', revision: rollout.to },
    };
  if (rollout.failedRevision !== undefined && status !== 'stopped')
    return {
      name: 'rollout failed',
      ...(lastFailure && failedInstanceDetails(rollout, lastFailure)),
      why: [reason, ...(lastFailure ? [lastFailure.why] : [])].join('; '),
    };
  if (rolloutFailureOf(rollout) !== undefined) return { name: 'rollout failed', ...failureDetails(rollout) };
  return {
    name: 'rollout stopped',
    why: `${progress}; ${reason}`,
    ...(isPausedForCapacity(rollout) && { cause: { kind: 'rollout-without-capacity' } }),
  };
};
