import type { Instant } from './ids.js';

/**
 * The clock that the planner uses. It remembers the earliest future time that was compared with it, and the next reconcile pass is
 * scheduled for then, so no time-based rule can lack a timer. Compare only where the answer matters, because each future time costs
 * a pass (docs/internals/protocol/replacement.md#waits-and-timers).
 */
export interface PlanClock {
  /** The current time, for timestamps, ages in texts and the length of polls. Never compare it, because that would set no timer. */
  readonly instant: Instant;
  /** Whether `time` has come. If not, the plan is due again at that time. */
  readonly reached: (time: Instant) => boolean;
  /** Asks for a new observation after this long. */
  readonly poll: (milliseconds: number) => void;
  /** Returns the earliest future time that was passed to `reached`; infinite without one. */
  readonly next: () => Instant;
}

/**
 * The current time, either as the planner's clock, which schedules a pass for each future time compared with it, or as a plain
 * timestamp.
 */
export type ClockOrInstant = PlanClock | Instant;

export const planClock = (instant: Instant): PlanClock => {
  let next = Number.POSITIVE_INFINITY;
  const reached = (time: Instant): boolean => {
    if (time <= instant) return true;
    if (time < next) next = time;
    return false;
  };
  return { instant, reached, poll: (milliseconds) => void reached(instant + milliseconds), next: () => next };
};

export const hasReached = (now: ClockOrInstant, time: Instant): boolean =>
  typeof now === 'number' ? time <= now : now.reached(time);

export const instantOf = (now: ClockOrInstant): Instant => (typeof now === 'number' ? now : now.instant);

/**
 * Returns the current time without setting a timer, for a comparison whose outcome can neither start work nor change a problem. Say
 * why at each use.
 */
export const nowWithoutTimer = instantOf;

/**
 * If a precomputed state, such as a maintenance window, has already changed when the plan reads it, the next pass runs after this
 * delay.
 */
const RECOMPUTE_MS = 1_000;

/**
 * Returns a precomputed state unchanged, such as a maintenance window or a schedule, and schedules a pass for the time of its next
 * change.
 */
export const readStateAndSetTimer = <State extends { readonly changesAt?: Instant }>(
  state: State | undefined,
  now: ClockOrInstant,
): State | undefined => {
  if (state?.changesAt !== undefined && hasReached(now, state.changesAt))
    hasReached(now, instantOf(now) + RECOMPUTE_MS);
  return state;
};
