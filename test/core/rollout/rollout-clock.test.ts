import { describe, expect, it } from 'vitest';
import { isPastDeadline, withoutImposedWaits } from '../../../lib/core/rollout/rollout-clock.js';
import { HOUR, MINUTE, NOON, rolloutOf } from '../../support/planner/planner-samples.js';

describe('the deadline of a rollout', () => {
  const begun = rolloutOf({ resumedAt: NOON - 4 * MINUTE, beatBy: NOON });

  it('does not pass during a hold, and keeps the time that was left', () => {
    const held = withoutImposedWaits(begun, true, NOON);
    expect(withoutImposedWaits(held, true, NOON + HOUR)).toBe(held);
    expect(isPastDeadline(held, 600, NOON + HOUR)).toBe(false);
    const released = withoutImposedWaits(held, false, NOON + HOUR);
    expect(isPastDeadline(released, 600, NOON + HOUR + 6 * MINUTE - 1)).toBe(false);
    expect(isPastDeadline(released, 600, NOON + HOUR + 6 * MINUTE)).toBe(true);
  });

  it('moves once by an outage of the control plane, and not by a dead execution', () => {
    expect(withoutImposedWaits(begun, false, NOON + 3 * MINUTE)).toBe(begun);
    const back = withoutImposedWaits(begun, false, NOON + HOUR);
    expect(back.resumedAt).toBe(NOON + 56 * MINUTE);
    expect(withoutImposedWaits(back, false, NOON + HOUR + 1)).toBe(back);
  });

  it('ignores a hold from before the last resume', () => {
    const resumed = { ...begun, heldSince: NOON - HOUR, resumedAt: NOON };
    expect(withoutImposedWaits(resumed, false, NOON + MINUTE).resumedAt).toBe(NOON + MINUTE);
  });
});
