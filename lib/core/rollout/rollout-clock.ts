import type { Instant } from '../base/ids.js';
import { type ClockOrInstant, hasReached } from '../base/plan-clock.js';
import type { Rollout } from '../rollout.js';

/**
 * If the state machine's next step is this overdue, the control plane was down. A running one replaces a dead execution after two
 * minutes.
 */
const OUTAGE_MS = 300_000;

/**
 * Stops a rollout's clock while a freeze, a closed window or a snapshot holds it, and afterwards moves its deadline by that time. An outage of
 * the control plane moves it too (docs/internals/protocol/rollouts.md#deadlines).
 */
export const extendDeadlineByImposedWaits = (rollout: Rollout, isHeldNow: boolean, now: Instant): Rollout => {
  const { heldSince, ...rest } = rollout;
  const { resumedAt, beatBy, heldUntil = 0 } = rollout;
  const due = Math.max(beatBy, resumedAt, heldUntil);
  const since = heldSince ?? (hasReached(now, due + OUTAGE_MS + 1) ? due : undefined);
  if (isHeldNow) return heldSince === undefined ? { ...rollout, heldSince: since ?? now } : rollout;
  if (since === undefined) return rollout;
  const waited = Math.max(0, now - Math.max(since, resumedAt));
  return { ...rest, resumedAt: resumedAt + waited, heldUntil: now, progressedAt: now };
};

export const isRolloutPastDeadline = (
  { resumedAt, heldSince }: Rollout,
  deadlineSeconds: number,
  now: ClockOrInstant,
): boolean => hasReached(heldSince ?? now, resumedAt + deadlineSeconds * 1000);
