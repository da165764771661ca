import type { Instant } from '../../../core/base/ids.js';
import { interruptionAt } from '../../../core/member/hooks.js';
import type { DrainOrder } from '../../../core/order.js';
import type { PassState } from '../pass-state.js';

/** The longest normal gap between two parts of a drain. A longer gap was a freeze or an outage. */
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

/** Gives the drain its full time from now on. */
export const restartDrainTimer = (state: PassState, order: DrainOrder): DrainOrder => {
  const now = state.runtime.clock.now();
  return {
    ...withExtendedDeadline(state, order, order.deadline + now - (order.begunAt ?? order.at)),
    begunAt: now,
  };
};

/** Gives the flavor's drain `DrainTimeout` from its first attempt. A later step gets that only if no time is left for it. */
export const markDrainStepAttempted = (state: PassState, order: DrainOrder): DrainOrder => {
  if (order.attempted) return order;
  const now = state.runtime.clock.now();
  const full = now + state.revision.spec.updating.drainTimeoutSeconds * 1000;
  const isShort = order.step === undefined ? full - order.deadline > MAX_DRAIN_GAP_MS : now >= order.deadline;
  return { ...(isShort ? withExtendedDeadline(state, order, full) : order), attempted: true };
};

/** Gives a step `DrainTimeout` again, for the command that replaces a late one. */
export const renewDrainTimeout = (state: PassState, order: DrainOrder): DrainOrder =>
  withExtendedDeadline(
    state,
    order,
    state.runtime.clock.now() + state.revision.spec.updating.drainTimeoutSeconds * 1000,
  );

/** Extends the order's deadline, but not beyond a Spot interruption, which waits for no drain. */
const withExtendedDeadline = ({ records }: PassState, order: DrainOrder, deadline: Instant): DrainOrder => {
  const taken = interruptionAt(records.find(({ id }) => id === order.instance)) ?? deadline;
  return { ...order, deadline: Math.max(order.deadline, Math.min(deadline, taken)) };
};
