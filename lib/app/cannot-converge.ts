import { resumeWithoutCanaryCommand } from '../core/cluster/way-back.js';
import { containsMessage } from '../core/text/repeats.js';
import type { GroupView } from './api-types.js';

/** Why waiting for a group to converge is futile, as the name and message of an error. */
export interface ConvergenceFailure {
  readonly name: 'Refused' | 'UpdateFailed';
  readonly message: string;
}

/** Why a group cannot converge without user action; `undefined` while it still can. */
export const whyCannotConverge = (
  group: GroupView,
  acceptsRollback = false,
): ConvergenceFailure | undefined => {
  const { ID, Watch, Rollout, Revision, Converged } = group;
  if (Watch !== 'watched') {
    return {
      name: 'Refused',
      message: `group "${ID}" is ${Watch}, so nothing makes it converge; commit or watch it`,
    };
  }
  // A rollout to an older revision is not treated as a failure, because a rollout to the declared revision is about to replace it.
  if (Rollout === undefined || Rollout.To !== Revision || Rollout.AwaitsApproval) return undefined;
  if (acceptsRollback && Rollout.Status === 'rolled-back') return undefined;
  const verdict = ROLLOUT_FAILURE_TEXTS[Rollout.Status];
  if (verdict === undefined || (Converged && Rollout.Status !== 'rolled-back')) return undefined;
  const { From, To, FailedRevision, Replaced, Total, Reason, Failure } = Rollout;
  const cause = Failure === undefined || containsMessage(Reason, Failure.Cause) ? '' : `${Failure.Cause}; `;
  const progress = FailedRevision === undefined ? ` (${Replaced} of ${Total} done)` : '';
  const message = `the update of group "${ID}" from revision ${From} to ${FailedRevision ?? To} ${verdict}: ${cause}${Reason}${progress}${skipCanaryHintText(group)}`;
  return { name: 'UpdateFailed', message };
};

/**
 * Returns the hint to resume a failed update without a canary, for appending to the update's error message. The hint is empty
 * unless the group is a cluster that is down.
 */
export const skipCanaryHintText = ({ ID, Rollout, State, Declared }: GroupView): string => {
  if (Rollout === undefined || Declared < 2) return '';
  const command = `holdfast ${resumeWithoutCanaryCommand(ID)}`;
  const problems = State.Problems;
  const isOffered = problems.some(({ Next }) => Next.some(({ Command }) => Command === command));
  const wasDown =
    problems.some(({ Name }) => Name === 'quorum lost' || Name === 'cluster down') &&
    Date.parse(State.Since ?? '') < Date.parse(Rollout.StartedAt) &&
    (Rollout.FailedRevision !== undefined || !Rollout.IsRollback);
  return isOffered || wasDown
    ? `. The cluster is down. If this update is its fix, run "${command}"; if a rollback has withdrawn the update, deploy it again and run that meanwhile`
    : '';
};

/**
 * Returns a message if a converged group has not shown that its spec works: all its healthy members were adopted, and none has
 * passed the `HealthCheck`. They may still be booting, so `isFinal` is true only once the group's status reports the problem.
 */
export const unverifiedAdoptionProblem = ({
  ID,
  Converged,
  Instances,
  State,
}: GroupView): { readonly message: string; readonly isFinal: boolean } | undefined => {
  const healthy = Instances.filter(({ Bucket }) => Bucket === 'healthy');
  if (!Converged || healthy.length === 0 || !healthy.every((it) => it.AdoptedAsIs && it.CheckWaived))
    return undefined;
  return {
    message: `each member of group "${ID}" was adopted and has never passed the HealthCheck (${healthy[0]?.Reason}); make them pass it, or replace them`,
    isFinal: State.Problems.some(({ Name }) => Name === 'check never passed'),
  };
};

/** Rollout statuses that need user action. A successful rollback by a user has the status `succeeded`, not `rolled-back`. */
const ROLLOUT_FAILURE_TEXTS: Readonly<Record<string, string>> = {
  paused: 'failed and is paused',
  stopped: 'is stopped',
  failed: 'failed',
  'rolled-back': 'failed',
};
