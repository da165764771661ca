import { ConflictError } from '../../core/base/errors.js';
import type { GroupId, Instant } from '../../core/base/ids.js';
import { justTerminatedMember } from '../../core/cluster/cluster.js';
import { fieldsSafeAfterCommand, fieldsStoredBeforeReobserving } from '../../core/group/fields.js';
import type { GroupChange } from '../../core/group/group-change.js';
import { FAR_FUTURE, type GroupRecord } from '../../core/group/group-record.js';
import { MAX_READ_LAG_MS } from '../../core/member/instance.js';
import type { Plan } from '../../core/plan.js';
import { EXECUTION_DEAD_AFTER_MS, isRolloutRunning, type Rollout } from '../../core/rollout.js';
import { SWEEP_PERIOD_MS } from '../../ports/outbox.js';
import type { Runtime } from '../runtime.js';
import { finishReconcilePass } from './finish.js';
import { reservedLaunchesOfGroup } from './orders/admit-launches.js';
import type { PassState } from './pass-state.js';
import {
  type RolloutExecutionStep,
  requestRolloutExecution,
  scheduleRolloutStateMachine,
} from './rollout/pace-machine.js';
import { undefinedIfAwsCallFails } from './unless-call-fails.js';

/** The delay before rechecking a terminated member that its cluster still lists. By then the cluster sees it as down too. */
const TERMINATED_MEMBER_RECHECK_MS = 10_000;
/** SQS delays a message by at most 15 minutes. */
const LONGEST_DELAY_MS = 900_000;

/**
 * Stores a reconcile pass's results, and releases the group's lease. If another reconcile request has arrived since the observation
 * began, it keeps the lease and returns false, so that the caller observes again. With `last`, it releases the lease anyway, and
 * queues a new request.
 */
export const saveResultsAndReleaseLease = async (
  state: PassState,
  plan: Plan,
  {
    last,
    throttled: wasRefused,
    step,
    observedAt,
  }: {
    readonly observedAt: Instant;
    readonly last: boolean;
    readonly throttled: boolean;
    readonly step?: RolloutExecutionStep | undefined;
  },
): Promise<boolean> => {
  const finished = await finishReconcilePass(state, plan);
  const { group } = state;
  const throttled = wasRefused || state.lacksTurn === true;
  const wait = throttled ? waitAfterThrottle(state.runtime, group.throttles) : 0;
  const paced = scheduleRolloutStateMachine(group, plan, step, state.runtime);
  const change: GroupChange = {
    ...finished.change,
    ...(paced === undefined ? {} : { rollout: paced.rollout }),
    lookAgainAt:
      Math.min(finished.lookAgainAt, executionDeadAt(paced?.rollout), terminatedMemberCheckDueAt(state)) +
      wait,
    throttles: throttled ? group.throttles + 1 : 0,
    ...(state.isHealthFresh ? { askedAt: state.runtime.clock.now() } : {}),
    observedAt,
    lease: undefined,
  };
  try {
    state.group = await state.runtime.store.update(group.id, change, {
      fence: group.fence,
      wake: group.seen,
    });
  } catch (error) {
    if (!(error instanceof ConflictError)) throw error;
    return releaseWoken(state, change, last);
  }
  // A group that waits for the launch rate limit sets its own timer. The periodic sweep would wake all such groups at once, and
  // most would get no slot.
  const waitsToLaunch = state.lacksTurn || reservedLaunchesOfGroup(state).from > state.runtime.clock.now();
  await setTimer(
    state.runtime,
    group.id,
    change.lookAgainAt ?? FAR_FUTURE,
    waitsToLaunch ? LONGEST_DELAY_MS : SWEEP_PERIOD_MS,
  );
  if (paced?.starts) await requestRolloutExecution(state.runtime, state.group, paced.rollout);
  return true;
};

/** When to retry removing listed members whose instance is gone, or will soon be known to be gone. */
const terminatedMemberCheckDueAt = ({
  runtime,
  group,
  terminatedMembers,
  cluster,
  records,
}: PassState): Instant => {
  if (group.watch !== 'watched') return FAR_FUTURE;
  const soon = runtime.clock.now() + TERMINATED_MEMBER_RECHECK_MS;
  if (
    terminatedMembers.length > 0 ||
    justTerminatedMember(cluster, records, runtime.clock.now()) !== undefined
  )
    return soon;
  const unmanaged = cluster?.kind === 'read' ? (group.strangers ?? []) : [];
  return Math.min(FAR_FUTURE, ...unmanaged.map((it) => Math.max(soon, it.absentSince + MAX_READ_LAG_MS)));
};

/** Returns when the rollout's state machine execution counts as dead for lack of a heartbeat, so that a new one must take over. */
const executionDeadAt = (rollout: Rollout | undefined): Instant =>
  isRolloutRunning(rollout) ? rollout.beatBy + EXECUTION_DEAD_AFTER_MS : FAR_FUTURE;

const releaseWoken = async (state: PassState, change: GroupChange, last: boolean): Promise<boolean> => {
  const { store, wakes } = state.runtime;
  const current = await store.read(state.group.id);
  if (current === undefined || current.fence !== state.group.fence)
    throw new ConflictError('the lease was lost');
  if (!last) {
    const partial = { ...fieldsStoredBeforeReobserving(change), seen: current.wake };
    state.group = await store.update(current.id, partial, { fence: current.fence });
    return false;
  }
  await store.update(current.id, fieldsSafeAfterCommand(change), { fence: current.fence });
  await undefinedIfAwsCallFails(state, wakes.send({ group: current.id }));
  return true;
};

/** Releases the lease after any error, and schedules another pass soon. */
export const releaseLeaseAfterError = async (
  runtime: Runtime,
  group: GroupRecord,
  error: unknown,
): Promise<void> => {
  const { clock, log, store } = runtime;
  const why = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  log.warn('pass ended early', { group: group.id, error: why });
  const throttles = error instanceof ConflictError ? 0 : group.throttles + 1;
  const lookAgainAt = clock.now() + waitAfterThrottle(runtime, group.throttles);
  try {
    await store.update(group.id, { lease: undefined, lookAgainAt, throttles }, { fence: group.fence });
    // The group is marked as due again, because this pass has acknowledged its reconcile requests without finishing the
    // observation.
    await store.wake(group.id);
    await setTimer(runtime, group.id, lookAgainAt);
  } catch (failure) {
    log.warn('the lease was not released; it will expire', {
      group: group.id,
      error: String(failure),
    });
  }
};

const FIRST_WAIT_MS = 5_000;
const LONGEST_WAIT_MS = 60_000;

/**
 * Returns the wait after a throttled pass. It grows exponentially, since all groups share the account's rate limit. Jitter of up to
 * the same time again keeps groups that were throttled together from retrying together.
 */
const waitAfterThrottle = ({ random }: Pick<Runtime, 'random'>, before: number): number =>
  Math.round(Math.min(LONGEST_WAIT_MS, FIRST_WAIT_MS * 2 ** Math.min(before, 10)) * (1 + random.fraction()));

/**
 * Queues a delayed reconcile request if the next pass is due within `within`. If the message cannot be sent, the periodic sweep
 * triggers that pass.
 */
const setTimer = async (
  runtime: Runtime,
  group: GroupId,
  due: Instant,
  within = SWEEP_PERIOD_MS,
): Promise<void> => {
  const wait = due - runtime.clock.now();
  if (wait >= within) return;
  await undefinedIfAwsCallFails(
    { runtime },
    runtime.wakes.send({ group, due }, Math.max(0, Math.ceil(wait / 1000))),
  );
};
