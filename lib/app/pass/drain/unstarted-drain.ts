import { type GroupEvent, groupEvent } from '../../../core/group/group-event.js';
import type { DrainOrder } from '../../../core/order.js';
import type { CommandStatusOnNode } from '../../../ports/node-shell.js';
import type { PassState } from '../pass-state.js';
import { renewDrainTimeout } from './drain-clock.js';
import { memberDrainSteps } from './drain-task.js';

/**
 * The pause before a command that did not start is sent again. Each command leaves files on its node, so one that keeps failing is
 * not sent every second.
 */
const RETRY_MS = 15_000;

/**
 * Records that a drain command did not start, because it expired or the SSM agent failed. The first retry is immediate, and gets a
 * full `DrainTimeout` if the command had arrived too late.
 */
export const recordUnstartedDrainCommand = (
  state: PassState,
  { commandId: _, node, ...order }: DrainOrder,
  { reason, unstarted }: Extract<CommandStatusOnNode, { kind: 'failed' }>,
): DrainOrder => ({
  ...(unstarted === 'late' && order.unstarted === undefined ? renewDrainTimeout(state, order) : order),
  unstarted: {
    reason: node === undefined ? reason : `on ${node}, ${reason}`,
    retryAt: state.runtime.clock.now() + (order.unstarted === undefined ? 0 : RETRY_MS),
    ...(unstarted === 'agent' ? { agent: node ?? order.instance } : { expired: true }),
    ...(unstarted === 'clock' && { clock: true }),
  },
});

/** Records why a drain command could not be sent, and schedules a retry. Retries continue until the drain's deadline. */
export const scheduleDrainRetry = (
  { runtime }: PassState,
  order: DrainOrder,
  reason: string,
): DrainOrder => ({
  ...order,
  unstarted: { reason, retryAt: runtime.clock.now() + RETRY_MS },
});

/** The running time after which a retried command counts as started by the node's agent. */
const STARTED_MS = 60_000;

/**
 * Returns the drain request for a command that is still running. Once a retried command has run for a minute, the SSM agent's
 * earlier failure is cleared, so that a timeout is not blamed on the agent.
 */
export const clearAgentErrorOnceDrainRuns = ({ runtime }: PassState, order: DrainOrder): DrainOrder => {
  const { unstarted, ...rest } = order;
  return unstarted?.agent !== undefined && runtime.clock.now() >= unstarted.retryAt + STARTED_MS
    ? rest
    : order;
};

/**
 * Whether a drain step that keeps failing in the member's own SSM agent must be given up, to leave half of `DrainTimeout` to a
 * later step that runs elsewhere.
 */
export const mustSkipToNextDrainStep = (state: PassState, order: DrainOrder): boolean =>
  order.node === undefined &&
  order.deadline - state.runtime.clock.now() <= state.revision.spec.updating.drainTimeoutSeconds * 500 &&
  memberDrainSteps(state, order)
    .slice((order.step ?? 0) + 1)
    .some((step) => step !== undefined && step.on !== 'itself');

/** The event for the first command of a step that did not start. */
export const drainRetryEvents = (
  { runtime, group }: PassState,
  before: DrainOrder,
  after: DrainOrder,
): GroupEvent[] =>
  before.unstarted !== undefined || after.unstarted === undefined
    ? []
    : [
        groupEvent(runtime.clock.now(), 'instance.drain-retried', group.id, after.unstarted.reason, {
          instance: after.instance,
          what: after.id,
        }),
      ];

/**
 * Whether a member is kept although its drain has timed out. A member of a quorum is kept if its command expired before starting,
 * because that command has not checked the quorum. A failed member, or one whose group is being destroyed, is terminated anyway.
 */
export const isMemberKeptAfterDrainTimeout = (
  { revision, group, records }: PassState,
  order: DrainOrder,
): boolean =>
  order.unstarted?.expired === true &&
  revision.quorum !== undefined &&
  group.watch !== 'destroying' &&
  records.some(
    ({ id, everHealthy, health }) => id === order.instance && everHealthy && health !== 'unhealthy',
  );
