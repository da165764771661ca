import { describe, expect, it } from 'vitest';
import { shiftHistoryToNewClock } from '../../../../lib/core/scaling/pattern/clock-change.js';
import {
  appendLoadHistory,
  loadHistoryOf,
  loadRootAt,
  loadsFromRoots,
  packLoadRoots,
  unpackLoadRoots,
} from '../../../../lib/core/scaling/pattern/history.js';
import { roundUpInstances } from '../../../../lib/core/scaling/whole-instances.js';

const history = (through: number, ...roots: number[]) => ({ through, roots: Float32Array.from(roots) });

describe('a history', () => {
  it('needs the same instances after it was stored, and keeps its gaps', () => {
    const loads = [3, undefined, 0, 4, 17, 9_999];
    const { roots } = loadHistoryOf((minute) => loads[minute], 0, 5, true);
    const read = loadsFromRoots(unpackLoadRoots(packLoadRoots(roots)));
    expect(read.map((load) => load && roundUpInstances(load))).toEqual(loads);
  });

  it('begins with the first load', () => {
    expect(loadHistoryOf((minute) => [undefined, 0, 4, 0][minute], 0, 3, true)).toEqual(history(3, 2, 0));
  });

  it('appends only the minutes that it lacks, and leaves those in between unknown', () => {
    expect(appendLoadHistory(history(10, 1, 2), history(12, 9, 3, 4))).toEqual(history(12, 1, 2, 3, 4));
    expect(appendLoadHistory(history(10, 1, 2), history(13, 5))).toEqual(
      history(13, 1, 2, Number.NaN, Number.NaN, 5),
    );
    expect(appendLoadHistory(history(10, 1, 2), history(9, 7))).toEqual(history(10, 1, 2));
  });

  it('keeps 22 days', () => {
    const long = { through: 40_000, roots: new Float32Array(40_000).fill(1) };
    expect(appendLoadHistory(history(0), long).roots).toHaveLength(31_680);
    expect(appendLoadHistory(long, history(40_001, 2)).roots).toHaveLength(31_680);
  });

  it.each([-60, 60])('moves the minutes before a clock change by %i', (by) => {
    const before = { through: 999, roots: Float32Array.from({ length: 1_000 }, (_, minute) => minute) };
    const after = shiftHistoryToNewClock(before, { at: 500, by });
    expect([loadRootAt(after, 100 + by), loadRootAt(after, 700)]).toEqual([100, 700]);
  });
});
