import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { expiredSnapshots } from '../../../lib/core/volumes/snapshots.js';
import {
  broken,
  expiryViolations,
  histories,
  type Known,
  POLICY,
  sampleHistories,
} from '../../simulation/snapshots/expiry.js';

describe('expiredSnapshots', () => {
  it("never deletes another's snapshot, or a pet's newest good one, whatever a listing omits", () => {
    fc.assert(
      fc.property(histories, ({ all, listed }) => {
        const ids = expiredSnapshots(POLICY, 'a', listed.toReversed()).map(({ id }) => id);
        expect(broken(all, ids)).toEqual([]);
      }),
    );
    expect(expiryViolations()).toEqual([]);
  });

  it('deletes old snapshots, failed ones, and the last of a disk that lived for less than an hour', () => {
    const deleted = sampleHistories().flatMap(
      ({ listed }) => expiredSnapshots(POLICY, 'a', listed) as readonly Known[],
    );
    const kinds = deleted.map(({ state, origin, isLoopDisk }) =>
      state === 'error' ? state : isLoopDisk ? 'loop' : origin,
    );
    expect([...new Set(kinds)].sort()).toEqual(['error', 'loop', 'replacement', 'scheduled']);
  });
});
