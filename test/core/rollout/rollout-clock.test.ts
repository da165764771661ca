import { describe, expect, it } from 'vitest';
import {
  extendDeadlineByImposedWaits,
  isRolloutPastDeadline,
} from '../../../lib/core/rollout/rollout-clock.js';
import { HOUR, MINUTE, NOON, rolloutOf } from '../../support/planner/planner-samples.js';

describe('the deadline of a rollout', () => {
  const begun = rolloutOf({ resumedAt: NOON - 4 * MINUTE, beatBy: NOON });

  it('does not pass during a hold, and keeps the time that was left', () => {
    const held = extendDeadlineByImposedWaits(begun, true, NOON);
    expect(extendDeadlineByImposedWaits(held, true, NOON + HOUR)).toBe(held);
    expect(isRolloutPastDeadline(held, 600, NOON + HOUR)).toBe(false);
    const released = extendDeadlineByImposedWaits(held, false, NOON + HOUR);
    expect(isRolloutPastDeadline(released, 600, NOON + HOUR + 6 * MINUTE - 1)).toBe(false);
    expect(isRolloutPastDeadline(released, 600, NOON + HOUR + 6 * MINUTE)).toBe(true);
  });

  it('moves once by an outage of the control plane, and not by a dead execution', () => {
    expect(extendDeadlineByImposedWaits(begun, false, NOON + 3 * MINUTE)).toBe(begun);
    const back = extendDeadlineByImposedWaits(begun, false, NOON + HOUR);
    expect(back.resumedAt).toBe(NOON + 56 * MINUTE);
    expect(extendDeadlineByImposedWaits(back, false, NOON + HOUR + 1)).toBe(back);
  });

  it('ignores a hold from before the last resume', () => {
    const resumed = { ...begun, heldSince: NOON - HOUR, resumedAt: NOON };
    expect(extendDeadlineByImposedWaits(resumed, false, NOON + MINUTE).resumedAt).toBe(NOON + MINUTE);
  });
});
