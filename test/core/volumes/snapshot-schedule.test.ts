import { describe, expect, it } from 'vitest';
import { snapshotsOverdueAt } from '../../../lib/core/volumes/snapshot-schedule.js';

const HOUR = 3_600_000;
const policy = { everySeconds: 21_600, keep: 28 };
const pending = [{ at: 72 * HOUR, reason: 'scheduled', ids: ['snap-1'] }] as const;

describe('snapshotsOverdueAt', () => {
  it('lets a first set be pending for a day, also if it became due before an upgrade was rolled back', () => {
    expect(snapshotsOverdueAt(policy, { since: HOUR, pending })).toBe(96 * HOUR);
  });

  it('allows one hour if no first set is pending, or if one has failed', () => {
    expect(snapshotsOverdueAt(policy, { since: HOUR })).toBe(2 * HOUR);
    expect(
      snapshotsOverdueAt(policy, {
        since: HOUR,
        pending,
        failed: { kind: 'refused', reason: 'error', since: HOUR },
      }),
    ).toBe(2 * HOUR);
  });
});
