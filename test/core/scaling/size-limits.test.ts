import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { clampToSizeLimits, scheduledSizeLimits } from '../../../lib/core/scaling/size-limits.js';

const group = { min: 2, max: 20 };

describe('scheduledSizeLimits', () => {
  it('are the group’s while no schedule is open', () => {
    expect(scheduledSizeLimits(group, [])).toEqual({ min: 2, max: 20 });
  });

  it('are an open schedule’s, and the group’s where the schedule sets none', () => {
    expect(scheduledSizeLimits(group, [{ min: 6 }])).toEqual({ min: 6, max: 20 });
    expect(scheduledSizeLimits(group, [{ max: 4 }])).toEqual({ min: 2, max: 4 });
  });

  it('turn a group off with a Max of 0, although its Min is higher', () => {
    expect(scheduledSizeLimits(group, [{ max: 0 }])).toEqual({ min: 0, max: 0 });
  });

  it('are the highest of each when several are open', () => {
    expect(scheduledSizeLimits(group, [{ max: 0 }, { min: 6 }])).toEqual({ min: 6, max: 20 });
    expect(scheduledSizeLimits(group, [{ min: 3, max: 9 }, { max: 5 }])).toEqual({ min: 3, max: 9 });
  });

  it('never have a Min above the Max, or allow a size outside them', () => {
    const size = fc.nat({ max: 30 });
    const limits = fc.tuple(size, size).map(([a, b]) => ({ min: Math.min(a, b), max: Math.max(a, b) }));
    const schedule = fc.oneof(
      limits,
      size.map((max) => ({ max })),
    );
    fc.assert(
      fc.property(limits, fc.array(schedule, { maxLength: 4 }), size, (own, open, wanted) => {
        const { min, max } = scheduledSizeLimits(own, open);
        expect(min).toBeLessThanOrEqual(max);
        const kept = clampToSizeLimits(wanted, { min, max });
        expect(kept >= min && kept <= max).toBe(true);
      }),
    );
  });
});
