import type { Instant } from '../../../core/base/ids.js';
import { interruptionAt } from '../../../core/member/hooks.js';
import type { DrainOrder } from '../../../core/order.js';
import type { PassState } from '../pass-state.js';

/**
 * The longest normal delay between two phases of a drain. A longer one is taken as a freeze or an outage, and extends the drain's
 * deadline.
 */
const MAX_DRAIN_GAP_MS = 10_000;

/** Moves the deadline of a drain that begins late, so that it still has all its time (docs/internals/protocol/rollouts.md#deadlines). */
export const extendDeadlineIfDrainIsLate = (state: PassState, order: DrainOrder): DrainOrder => {
  const now = state.runtime.clock.now();
  const { begunAt, deregisteredAt, refusal, hook, commandId, step, attempted } = order;
  const hasBegun = [begunAt, deregisteredAt, refusal, hook?.at, commandId, step, attempted].some(
    (it) => it !== undefined,
  );
  return hasBegun || now - order.at <= MAX_DRAIN_GAP_MS ? order : restartDrainTimer(state, order);
};

/** Restarts a drain's clock, so that it has its full time from now on. */
export const restartDrainTimer = (state: PassState, order: DrainOrder): DrainOrder => {
  const now = state.runtime.clock.now();
  return {
    ...withExtendedDeadline(state, order, order.deadline + now - (order.begunAt ?? order.at)),
    begunAt: now,
  };
};

/**
 * Marks a drain step as attempted, and extends the deadline so that the first step has the full `DrainTimeout` from now. A later
 * step gets the extension only if the deadline has already passed.
 */
export const markDrainStepAttempted = (state: PassState, order: DrainOrder): DrainOrder => {
  if (order.attempted) return order;
  const now = state.runtime.clock.now();
  const full = now + state.revision.spec.updating.drainTimeoutSeconds * 1000;
  const isShort = order.step === undefined ? full - order.deadline > MAX_DRAIN_GAP_MS : now >= order.deadline;
  return { ...(isShort ? withExtendedDeadline(state, order, full) : order), attempted: true };
};

/**
 * Extends a drain's deadline to a full `DrainTimeout` from now, for a command that is sent again because the first arrived too
 * late.
 */
export const renewDrainTimeout = (state: PassState, order: DrainOrder): DrainOrder =>
  withExtendedDeadline(
    state,
    order,
    state.runtime.clock.now() + state.revision.spec.updating.drainTimeoutSeconds * 1000,
  );

/** Extends a drain's deadline, but not beyond the time at which EC2 interrupts a Spot instance. */
const withExtendedDeadline = ({ records }: PassState, order: DrainOrder, deadline: Instant): DrainOrder => {
  const taken = interruptionAt(records.find(({ id }) => id === order.instance)) ?? deadline;
  return { ...order, deadline: Math.max(order.deadline, Math.min(deadline, taken)) };
};
