import { contentHash } from '../../../core/base/content-hash.js';
import { groupEvent } from '../../../core/group/group-event.js';
import type { GroupRecord } from '../../../core/group/group-record.js';
import type { Plan } from '../../../core/plan.js';
import { EXECUTION_DEAD_AFTER_MS, isRolloutRunning, type Rollout } from '../../../core/rollout.js';
import { MAX_CHECK_LOOP_MS } from '../../health/check-health.js';
import { publishEvents } from '../../publish-events.js';
import type { Runtime } from '../../runtime.js';

/** The state machine step that requested this pass. */
export interface RolloutExecutionStep {
  readonly execution: number;
  /** Counts the steps of this execution, from 1. */
  readonly turn: number;
}

/**
 * The number of steps after which a new Step Functions execution takes over a rollout. Each step adds up to about 25 of the 25,000
 * history events that an execution may have.
 */
export const MAX_EXECUTION_STEPS = 700;

/** The margin in the heartbeat deadline for a state machine execution to start, to hand over or to wait. */
const MARGIN_MS = 30_000;
/** If new instances need health checks, a state machine execution that will sleep for longer than this is replaced by a new one. */
const ASLEEP_MS = 60_000;

export interface RolloutExecutionDecision {
  readonly rollout: Rollout;
  /** A new state machine execution, numbered `rollout.execution`, must be started once the rollout is written. */
  readonly starts: boolean;
}

/**
 * Decides when the next heartbeat of the rollout's state machine is due, and whether a new execution must take over. That is needed
 * if none was started, or if the last one is dead, has used up its steps, or sleeps while new instances need health checks.
 */
export const scheduleRolloutStateMachine = (
  group: GroupRecord,
  plan: Plan,
  step: RolloutExecutionStep | undefined,
  { clock, mostTurns }: Pick<Runtime, 'clock' | 'mostTurns'>,
): RolloutExecutionDecision | undefined => {
  const now = clock.now();
  const { rollout, pace } = plan;
  if (rollout === undefined || pace === undefined) return undefined;
  if (!isRolloutRunning(rollout)) return { rollout, starts: false };
  const lasts = pace.seconds * 1000 + (pace.next === 'check' ? MAX_CHECK_LOOP_MS : 0);
  const instructed = { ...rollout, told: pace.next, beatBy: now + lasts + MARGIN_MS };
  if (step !== undefined && step.execution === rollout.execution && step.turn < mostTurns)
    return { rollout: instructed, starts: false };
  const isHandedOver = step !== undefined && step.execution === rollout.execution;
  const isDead = now >= rollout.beatBy + EXECUTION_DEAD_AFTER_MS;
  const sleepsOn =
    pace.next === 'check' && group.rollout?.told === 'wait' && rollout.beatBy - MARGIN_MS - now > ASLEEP_MS;
  if (!isHandedOver && rollout.execution > 0 && !isDead && !sleepsOn) return { rollout, starts: false };
  const { told: _, ...rest } = rollout;
  return {
    rollout: { ...rest, execution: rollout.execution + 1, beatBy: now + MARGIN_MS },
    starts: true,
  };
};

/** Whether the state machine returned from its health check too early to have checked any instance. */
export const didRolloutCheckReturnEarly = ({ told, beatBy }: Rollout, now: number): boolean =>
  told === 'check' && now < beatBy - MARGIN_MS - MAX_CHECK_LOOP_MS;

/**
 * Returns a deterministic name, so that the same execution is never started twice. Names are unique for 90 days, and have at most
 * 80 characters.
 */
export const rolloutExecutionName = (stack: string, group: string, rollout: Rollout, about = ''): string =>
  `${contentHash([stack, group, rollout.id, about]).slice(0, 48)}-${rollout.execution}`;

/**
 * Requests the start of the rollout's state machine execution. If it never starts, it counts as dead two minutes after it was due,
 * and another is requested.
 */
export const requestRolloutExecution = async (
  runtime: Runtime,
  group: GroupRecord,
  rollout: Rollout,
): Promise<void> => {
  const name = rolloutExecutionName(runtime.stack, group.id, rollout);
  if (rollout.execution > 1) await publishHandOver(runtime, group, rollout);
  try {
    await runtime.executions.start({
      group: group.id,
      rollout: rollout.id,
      execution: rollout.execution,
      name,
    });
  } catch (error) {
    runtime.log.warn('the execution of a rollout was not requested; this will be retried', {
      group: group.id,
      error: error instanceof Error ? error.message : String(error),
    });
  }
};

const publishHandOver = async (
  { clock, store, bus }: Pick<Runtime, 'clock' | 'store' | 'bus'>,
  group: GroupRecord,
  { number, execution }: Rollout,
): Promise<void> => {
  const words = `execution ${execution} goes on`;
  const event = groupEvent(clock.now(), 'rollout.handed-over', group.id, words, {
    what: `rollout-${number}`,
  });
  await publishEvents({ store, bus }, [event]);
};
