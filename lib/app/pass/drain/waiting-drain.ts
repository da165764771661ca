/** Handles a drain that waits for the member's work to move (docs/internals/protocol/members.md#drains-that-wait). */

import type { InstanceId } from '../../../core/base/ids.js';
import { groupEvent } from '../../../core/group/group-event.js';
import { interruptionAt } from '../../../core/member/hooks.js';
import type { DrainOrder } from '../../../core/order.js';
import { lastHoldfastMessage } from '../../../core/text/last-line.js';
import type { DrainDeadline, NodeCommand, NodeTask } from '../../../ports/flavor.js';
import { publishEvents } from '../../publish-events.js';
import type { PassState } from '../pass-state.js';
import { renewDrainTimeout } from './drain-clock.js';
import { memberDrainSteps } from './drain-task.js';

const mayWait = ({ group, records }: PassState, { instance }: DrainOrder): boolean => {
  const member = records.find(({ id }) => id === instance);
  return group.watch !== 'destroying' && member?.state === 'running' && interruptionAt(member) === undefined;
};

/**
 * Whether a drain command that waits for the member's work to move must be replaced by one that does not wait, as after a Spot
 * interruption notice.
 */
export const mustDrainStopWaiting = (state: PassState, order: DrainOrder): boolean =>
  order.waits === true && !mayWait(state, order);

/** Returns the time that the current step has. A step leaves half of the time to the steps after it. */
const timeOf = (state: PassState, order: DrainOrder): DrainDeadline => {
  const now = state.runtime.clock.now();
  const timeoutSeconds = state.revision.spec.updating.drainTimeoutSeconds;
  const isLast = (order.step ?? 0) + 1 >= memberDrainSteps(state, order).length;
  const forOthers = isLast ? 0 : Math.min(timeoutSeconds * 1000, order.deadline - now) / 2;
  return { now, until: order.deadline - forOthers, timeoutSeconds };
};

/**
 * Whether the error says that the SSM document of a command does not exist. The message is matched too, because a plugin built with
 * an older kit lacks newer documents, and its error may have no code.
 */
const lacksDocument = (error: unknown): error is Error =>
  error instanceof Error && /^InvalidDocument:|no node document/.test(error.message);

/**
 * Sends the command of the current drain step. It uses the variant that waits for the member's work to move, if the flavor has one
 * and the member can wait.
 */
export const sendDrainCommand = async (
  state: PassState,
  { waits: _, ...order }: DrainOrder,
  task: NodeTask,
  node: InstanceId,
): Promise<DrainOrder> => {
  const send = async (command: NodeCommand): Promise<DrainOrder> => {
    // The command must not be delivered after the drain's deadline, because the member may have returned to service by then.
    const secondsLeft = Math.ceil((order.deadline - state.runtime.clock.now()) / 1000);
    const timeoutSeconds = Math.max(1, Math.min(command.timeoutSeconds, secondsLeft));
    return { ...order, commandId: await state.runtime.shell.start([node], { ...command, timeoutSeconds }) };
  };
  if (task.waiting === undefined || !mayWait(state, order)) return send(task.command);
  try {
    return { ...(await send(task.waiting(timeOf(state, order)))), waits: true };
  } catch (error) {
    if (!lacksDocument(error)) throw error;
    await publishForcedDrain(state, order, `drained without waiting: ${error.message}`);
    return send(task.command);
  }
};

/**
 * The minimum time that a drain should have left when its script asks to be sent again. The script asks only while 90 s or more
 * remain, so less than this means that a freeze or an outage came between.
 */
const MIN_DRAIN_TIME_MS = 45_000;

export const renewDrainTimeoutIfNearlyOver = (state: PassState, order: DrainOrder): DrainOrder =>
  order.deadline - state.runtime.clock.now() < MIN_DRAIN_TIME_MS ? renewDrainTimeout(state, order) : order;

/** Publishes the work that a successful drain could not move first, if there was any. */
export const reportInterruptedWork = async (
  state: PassState,
  order: DrainOrder,
  stderr: string,
): Promise<void> => {
  const message = lastHoldfastMessage(stderr);
  if (message !== '') await publishForcedDrain(state, order, message);
};

const publishForcedDrain = ({ runtime, group }: PassState, { instance, id }: DrainOrder, reason: string) =>
  publishEvents(runtime, [
    groupEvent(runtime.clock.now(), 'instance.drain-forced', group.id, reason, { instance, what: id }),
  ]);
