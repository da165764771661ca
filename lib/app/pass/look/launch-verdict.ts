import type { LaunchCheckVerdict } from '../../../core/group/launch-check.js';
import { launchCheckAfterVerdict } from '../../../core/group/launch-check.js';
import type { Plan } from '../../../core/plan.js';
import { revisionForLaunchDryRun } from '../../../core/revision/checked-revision.js';
import type { WaitingWork } from '../../../core/wait.js';
import { checkReplacementLaunches } from '../../launch-check/check-places.js';
import type { PassState } from '../pass-state.js';
import { hasTimeBeforeDeadline, saveGroupRecord } from '../pass-state.js';
import { loadLastConvergedRevision } from './observation-of.js';

/** The time that a launch check must leave for the launches and terminations of the same reconcile pass. */
const ORDERS_MS = 30_000;

export const saveLaunchCheckResult = async (
  state: PassState,
  verdict: LaunchCheckVerdict,
  isAwaited: boolean,
): Promise<void> => {
  const launchCheck = launchCheckAfterVerdict(
    state.group.launchCheck,
    verdict,
    isAwaited,
    state.runtime.clock.now(),
  );
  if (launchCheck !== state.group.launchCheck) await saveGroupRecord(state, { launchCheck }, false);
};

/**
 * Whether planned work is waiting for a launch check that this pass should run. A rollout repeats a refused check at each step,
 * because a confirmed refusal fails it. For other work, the periodic sweep repeats the check.
 */
const needsCheck = ({ reason, work }: WaitingWork): boolean =>
  reason === 'launch-check' || (reason === 'launch-refused' && work.cause === 'rollout');

/**
 * Runs the launch check that planned work is waiting for, at most once per reconcile pass, and only after the pass's repairs.
 * @returns whether it ran.
 */
export const runAwaitedLaunchCheck = async (
  state: PassState,
  { waits, actions, divergence }: Plan,
): Promise<boolean> => {
  const awaited = state.launchChecked ? undefined : waits.find(needsCheck);
  if (awaited === undefined) return false;
  if ((divergence > 0 && actions.length > 0) || !hasTimeBeforeDeadline(state, ORDERS_MS)) return false;
  const revision = revisionForLaunchDryRun(
    state.group,
    state.revision,
    await loadLastConvergedRevision(state),
  );
  const slot = state.records.find(({ id }) => id === awaited.work.instances?.[0])?.logicalId;
  await saveLaunchCheckResult(
    state,
    await checkReplacementLaunches(state, revision, state.invocation.deadline - ORDERS_MS, slot),
    true,
  );
  state.launchChecked = true;
  return true;
};
