import type { GroupId, RolloutId } from '../../core/base/ids.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { isRolloutRunning, type Rollout } from '../../core/rollout.js';
import type { LambdaInvocation, Runtime } from '../runtime.js';
import {
  didRolloutCheckReturnEarly,
  type RolloutExecutionStep,
  rolloutExecutionName,
} from './rollout/pace-machine.js';
import { runPassUnderLease } from './run-pass.js';

export interface RolloutStepInput extends RolloutExecutionStep {
  readonly group: GroupId;
  readonly rollout: RolloutId;
}

/** The state machine's next step. `hand-over`: another execution continues, so this one ends. */
export interface RolloutStepAnswer {
  readonly next: 'wait' | 'check' | 'hand-over' | 'end';
  readonly seconds: number;
  readonly status: string;
  readonly reason: string;
  /** The name of the execution that checks the health of the new instances. */
  readonly checkName: string;
}

/** How long the rollout's state machine waits while another reconcile pass holds the lease, which is released soon. */
const BUSY_SECONDS = 2;
const LATER_SECONDS = 10;
/** The wait after a health check that returned early, for any reason. Repeating it at once would be a busy loop. */
const RUSHED_SECONDS = 10;
/** The longest that a rollout step waits for a throttled pass's back-off. It stays within the margin of the execution's heartbeat. */
const THROTTLED_SECONDS = 30;

/**
 * Runs one step of a rollout's state machine: a reconcile pass over its group, after which it returns what the state machine does
 * next. An execution that a newer one has replaced ends with `hand-over`, and one that finds the lease taken waits.
 */
export const stepRollout = async (
  runtime: Runtime,
  step: RolloutStepInput,
  invocation: LambdaInvocation,
): Promise<RolloutStepAnswer> => {
  const before = await runtime.store.read(step.group);
  const refused = endOf(before, step);
  if (refused !== undefined) return refused;
  const rushed =
    before?.rollout !== undefined && didRolloutCheckReturnEarly(before.rollout, runtime.clock.now());
  const pass = await runPassUnderLease(runtime, { group: step.group }, invocation, step);
  if (pass.outcome === 'busy') return waitStepAnswer(BUSY_SECONDS, before?.rollout);
  const group = pass.outcome === 'done' ? pass.group : await runtime.store.read(step.group);
  const over = endOf(group, step);
  if (over !== undefined) return over;
  const { pace } = pass;
  if (pass.outcome !== 'done' || pace === undefined) return waitStepAnswer(LATER_SECONDS, group?.rollout);
  if (rushed && pace.next === 'check') return waitStepAnswer(RUSHED_SECONDS, group?.rollout);
  if (pace.next === 'wait' && group !== undefined && group.throttles > 0) {
    const backOff = Math.ceil((group.lookAgainAt - runtime.clock.now()) / 1000);
    return waitStepAnswer(Math.max(pace.seconds, Math.min(backOff, THROTTLED_SECONDS)), group.rollout);
  }
  const checkName =
    group?.rollout === undefined
      ? ''
      : `${rolloutExecutionName(runtime.stack, step.group, group.rollout, 'check')}-${step.turn}`;
  return { ...waitStepAnswer(pace.seconds, group?.rollout), next: pace.next, checkName };
};

const waitStepAnswer = (seconds: number, rollout: Rollout | undefined): RolloutStepAnswer => ({
  next: 'wait',
  seconds,
  status: rollout?.status ?? '',
  reason: rollout?.reason ?? '',
  checkName: '',
});

/** Returns the answer that ends this state machine execution, or `undefined` if it continues. */
const endOf = (group: GroupRecord | undefined, step: RolloutStepInput): RolloutStepAnswer | undefined => {
  const rollout = group?.rollout;
  const isOther = rollout === undefined || rollout.id !== step.rollout;
  if (isOther)
    return {
      ...waitStepAnswer(0, undefined),
      next: 'end',
      status: 'superseded',
      reason: 'another rollout took its place',
    };
  if (!isRolloutRunning(rollout)) return { ...waitStepAnswer(0, rollout), next: 'end' };
  return rollout.execution === step.execution
    ? undefined
    : { ...waitStepAnswer(0, rollout), next: 'hand-over' };
};
