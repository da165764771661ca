import {
  ConflictError,
  isTransientError,
  ThrottledError,
  UnusableInstanceListError,
} from '../../core/base/errors.js';
import type { GroupId } from '../../core/base/ids.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import type { Plan } from '../../core/plan.js';
import type { StateMachineStep } from '../../core/rollout.js';
import type { WakeRequest } from '../../ports/outbox.js';
import { refreshGroupImages } from '../commit/refresh-group.js';
import { runtimeForGroup } from '../instance-plugins/runtime-for.js';
import { runPeriodicLaunchCheck } from '../launch-check/changed-verdict.js';
import { isMemberVolumeMissing } from '../launch-check/misses-volume.js';
import { loadRevision } from '../load-revision.js';
import type { LambdaInvocation, Runtime } from '../runtime.js';
import { adoptChosenInstances } from './adopt.js';
import { copyFleetSettings, reloadRevision, retryOnUserCommand } from './follow-commands.js';
import { saveLaunchCheckResult } from './look/launch-verdict.js';
import { observeGroup } from './look/look-at-group.js';
import { markGroupNotObserved } from './not-observed.js';
import { resumePendingOrders } from './orders/settle-orders.js';
import type { PassState } from './pass-state.js';
import { planAndApplyActions } from './plan-and-act.js';
import { releaseLeaseAfterError, saveResultsAndReleaseLease } from './release.js';
import { reportThrottledPass } from './report/report-problems.js';
import type { RolloutExecutionStep } from './rollout/pace-machine.js';

/**
 * How a reconcile pass ended. `busy`: another pass holds the lease; `dropped`: the request is out of date; `lost`: a write
 * conflict; `later`: a transient error.
 */
export type ReconcilePassOutcome = 'done' | 'busy' | 'dropped' | 'lost' | 'later';

/** The margin by which a lease outlasts its holder's Lambda deadline, so that the lease never expires while the holder runs. */
const LEASE_MARGIN_MS = 10_000;
/** The maximum number of observations in one reconcile pass, which observes again whenever a new request arrives meanwhile. */
const MAX_OBSERVATIONS = 3;
const CHECK_AGAIN_SECONDS = 90;

/** How a pass ended and what it left behind. */
export interface ReconcilePassResult {
  readonly outcome: ReconcilePassOutcome;
  /** The group as the pass last wrote it; absent when the pass did not finish. */
  readonly group?: GroupRecord;
  /** The next step of the rollout's state machine. */
  readonly pace?: StateMachineStep;
  /** Image aliases are due to be resolved again, which can lead to a commit. */
  readonly refreshes?: true;
}

export const runReconcilePass = async (
  runtime: Runtime,
  wake: WakeRequest,
  invocation: LambdaInvocation,
): Promise<ReconcilePassOutcome> => {
  const { outcome, refreshes } = await runPassUnderLease(runtime, wake, invocation);
  const hasTime = runtime.clock.now() + REFRESH_MS < invocation.deadline;
  if (refreshes && hasTime) await refreshGroupImages(runtime, wake.group);
  return outcome;
};

/**
 * The longest time that an image refresh's commit takes. With less time left, the refresh waits for the next reconcile pass, a
 * minute later.
 */
const REFRESH_MS = 30_000;

/**
 * Runs one observe-decide-act cycle over one group, under its lease. It is level-triggered: the request (`wake`) only says that
 * something may have changed. `step` is set if a rollout's state machine requested the pass.
 */
export const runPassUnderLease = async (
  runtime: Runtime,
  wake: WakeRequest,
  invocation: LambdaInvocation,
  step?: RolloutExecutionStep,
): Promise<ReconcilePassResult> => {
  if (wake.due !== undefined && !(await isStillDue(runtime, wake.group, wake.due)))
    return { outcome: 'dropped' };
  const verdict =
    wake.checksLaunch && (await runPeriodicLaunchCheck(runtime, wake.group, invocation.deadline));
  if (wake.checksLaunch && verdict === undefined && !(await isMemberVolumeMissing(runtime, wake.group)))
    return { outcome: 'dropped' };
  if (await isOvertaken(runtime, wake)) return { outcome: 'dropped' };
  const lease = { holder: invocation.id, until: invocation.deadline + LEASE_MARGIN_MS };
  const group = await runtime.store.takeLease(wake.group, lease, runtime.clock.now());
  if (group === undefined) {
    // The request is queued again, because the pass that holds the lease knows neither the launch check's result nor that scheduled
    // events must be read.
    if (verdict !== undefined || wake.readsScheduled) await runtime.wakes.send(wake, CHECK_AGAIN_SECONDS);
    return { outcome: 'busy' };
  }
  runtime.failures.concerns(group.id);
  try {
    const fleet = await runtime.store.fleet();
    const state = await stateOf(runtime, await copyFleetSettings(runtime, group, fleet), invocation);
    state.shortages = fleet.shortages;
    state.quotaRefusals = fleet.quotaRefusals;
    if (verdict !== undefined) await saveLaunchCheckResult(state, verdict, false);
    const plan = await observeAndAct(state, wake, step).catch(async (error: unknown) => {
      if (error instanceof UnusableInstanceListError) await markGroupNotObserved(state, error);
      if (error instanceof ThrottledError) await reportThrottledPass(state, error);
      throw error;
    });
    return {
      outcome: 'done',
      group: state.group,
      ...(plan?.pace === undefined ? {} : { pace: plan.pace }),
      ...(plan?.refreshes ? { refreshes: true } : {}),
    };
  } catch (error) {
    await releaseLeaseAfterError(runtime, group, error);
    if (error instanceof ConflictError) return { outcome: 'lost' };
    if (!isTransientError(error)) throw error;
    // Only a failed AWS call counts as a failure of this Lambda function. An unresponsive plugin and Holdfast's own rate limits are
    // reported as problems of the group.
    if (runtime.failures.callOf(error)) runtime.failures.report(error, { step: 'pass', isFatal: true });
    return { outcome: 'later' };
  }
};

const stateOf = async (
  runtime: Runtime,
  group: GroupRecord,
  invocation: LambdaInvocation,
): Promise<PassState> => {
  const revision = await loadRevision(runtime, group);
  return {
    runtime: runtimeForGroup(runtime, revision.spec),
    invocation,
    group,
    revision,
    records: [],
    foreign: [],
    listed: [],
    alarms: undefined,
    load: [],
    impaired: group.impaired,
    isHealthFresh: false,
    cluster: undefined,
    identity: group.status.identity,
    terminatedMembers: [],
  };
};

/** The age from which a reconcile request is first checked for whether it is still needed, at the cost of one read. */
const BACKLOG_MS = 30_000;
/**
 * How long after a request's cause an observation must have begun to cover it, because clocks differ, and EC2's reads lag behind
 * its events.
 */
const SETTLED_MS = 10_000;

/**
 * Whether a reconcile request is obsolete, because a pass has observed the group since its cause. During a queue backlog, each
 * sweep and event adds another request for the same change, and running them all would prolong the backlog.
 */
const isOvertaken = async (
  { store, clock }: Runtime,
  { group, happenedAt }: WakeRequest,
): Promise<boolean> => {
  if (happenedAt === undefined || clock.now() < happenedAt + BACKLOG_MS) return false;
  const { observedAt = 0, lease, wake, seen } = (await store.read(group)) ?? {};
  return lease === undefined && wake === seen && observedAt >= happenedAt + SETTLED_MS;
};

const isStillDue = async (runtime: Runtime, id: GroupId, due: number): Promise<boolean> =>
  (await runtime.store.read(id))?.lookAgainAt === due;

/**
 * Runs steps 2 to 6 of a reconcile pass (docs/internals/protocol/orders.md#one-pass), and repeats them if another request has
 * arrived meanwhile. The caller must hold the lease.
 */
const observeAndAct = async (
  state: PassState,
  wake: WakeRequest,
  step?: RolloutExecutionStep,
): Promise<Plan | undefined> => {
  for (let observation = 1; observation <= MAX_OBSERVATIONS; observation += 1) {
    const observedAt = state.runtime.clock.now();
    await reloadRevision(state);
    await retryOnUserCommand(state, () => adoptChosenInstances(state));
    await observeGroup(state, observation === 1 ? wake : { group: wake.group }, step !== undefined);
    const { throttled } = await retryOnUserCommand(state, () => resumePendingOrders(state));
    const plan = await planAndApplyActions(state, throttled);
    if (
      await saveResultsAndReleaseLease(state, plan, {
        last: observation === MAX_OBSERVATIONS,
        throttled,
        step,
        observedAt,
      })
    )
      return plan;
  }
  return undefined;
};
