import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type LoadScalingInput, sizeByLoad } from '../../../lib/core/scaling/follow-load.js';
import { hasLoadChanged } from '../../../lib/core/scaling/load-changed.js';
import { nextScaleInAt, type ScalingState } from '../../../lib/core/scaling/scaled.js';
import { MINUTE, NOON } from '../../support/planner/planner-samples.js';

const JOBS = { queue: 'https://sqs.eu-west-1.amazonaws.com/123456789012/jobs', perInstance: 100 };
const MAILS = { queue: 'https://sqs.eu-west-1.amazonaws.com/123456789012/mails', perInstance: 10 };

const input = (change: Partial<LoadScalingInput> = {}): LoadScalingInput => ({
  track: [JOBS],
  scaleInAfterSeconds: 900,
  totals: [0],
  limits: { min: 1, max: 20 },
  declared: 2,
  now: NOON,
  ...change,
});

const at = (size: number, change: Partial<ScalingState> = {}): ScalingState => ({
  size,
  since: NOON - 60 * MINUTE,
  because: 'test',
  ...change,
});

/** Sizes from minute to minute, for totals of one source. */
const sizes = (
  totals: readonly (number | undefined)[],
  before = at(1),
  change: Partial<LoadScalingInput> = {},
) => {
  let scaled = before;
  return totals.map((total, minute) => {
    scaled = sizeByLoad(scaled, input({ totals: [total], now: NOON + minute * MINUTE, ...change }));
    return scaled.size;
  });
};

describe('sizeByLoad', () => {
  it('begins with the declared size, within the limits', () => {
    expect(sizeByLoad(undefined, input({ totals: [undefined] })).size).toBe(2);
    expect(sizeByLoad(undefined, input({ declared: 50, totals: [undefined] })).size).toBe(20);
  });

  it('grows at once to the size that the messages need', () => {
    const grown = sizeByLoad(at(2), input({ totals: [1201] }));
    expect(grown).toMatchObject({ size: 13, since: NOON, because: '1201 messages in jobs, 100 an instance' });
    expect(sizeByLoad(at(0), input({ totals: [1], limits: { min: 0, max: 5 } })).size).toBe(1);
  });

  it('follows the source that needs the most, even when another cannot be read', () => {
    expect(sizeByLoad(at(2), input({ track: [JOBS, MAILS], totals: [300, 75] })).size).toBe(8);
    expect(sizeByLoad(at(2), input({ track: [JOBS, MAILS], totals: [undefined, 75] })).size).toBe(8);
  });

  it('scales in after a full period of lower load, to the peak of that period', () => {
    const calm = [...Array.from({ length: 5 }, () => 500), ...Array.from({ length: 12 }, () => 100)];
    const found = sizes(calm, at(10));
    expect(found.slice(0, 15)).toEqual(Array.from({ length: 15 }, () => 10));
    // 500 messages fit into five; a tenth is kept free.
    expect(found[15]).toBe(6);
  });

  it('falls back to a larger size when a load has been unknown for ten minutes, never to a smaller one', () => {
    const unknown = Array(12).fill(undefined);
    expect(sizes(unknown, at(0), { fallback: 8, limits: { min: 0, max: 20 } }).slice(8)).toEqual([
      0, 0, 8, 8,
    ]);
    expect(new Set(sizes(unknown, at(10), { fallback: 8 }))).toEqual(new Set([10]));
    const seldom = [...Array(9).fill(undefined), 100, ...Array(9).fill(undefined)];
    expect(new Set(sizes(seldom, at(2), { fallback: 8 }))).toEqual(new Set([2]));
  });

  it('restarts the scale-in period when all instances are needed again or a source cannot be read', () => {
    const silent = Array.from({ length: 40 }, (_, minute) => (minute % 14 === 13 ? undefined : 0));
    expect(new Set(sizes(silent, at(10)))).toEqual(new Set([10]));
    const busy = Array.from({ length: 40 }, (_, minute) => (minute % 14 === 13 ? 1000 : 0));
    expect(new Set(sizes(busy, at(10)))).toEqual(new Set([10]));
  });

  it('does not scale in while it is held, and reports no outage', () => {
    expect(new Set(sizes(Array(60).fill(0), at(10), { held: 'no instance is healthy' }))).toEqual(
      new Set([10]),
    );
  });

  it('applies the current limits at once, whatever the load', () => {
    expect(sizeByLoad(at(10), input({ totals: [undefined], limits: { min: 0, max: 3 } })).size).toBe(3);
    expect(sizeByLoad(at(1), input({ totals: [0], limits: { min: 4, max: 9 } })).size).toBe(4);
  });

  it('removes a single instance of many only after a much longer time of lower load', () => {
    const found = sizes(Array(1442).fill(800), at(10));
    expect([found[1439], found[1440]]).toEqual([10, 9]);
  });

  it('returns to its previous size when the load comes back soon, and then scales in more slowly', () => {
    const wave = [...Array(16).fill(500), 850, ...Array(200).fill(700), ...Array(16).fill(500)];
    const found = sizes(wave, at(10));
    expect([found[14], found[15], found[16], found[216], found.at(-1)]).toEqual([10, 6, 10, 10, 6]);
    const later = [...Array(16).fill(500), ...Array(1441).fill(540), 850];
    expect(sizes(later, at(10)).at(-1)).toBe(9);
  });

  it('grows by a fifth at least while the load keeps climbing', () => {
    expect(sizes([10_000, 10_100, 11_000, 11_100], at(90), { limits: { min: 1, max: 120 } })).toEqual([
      108, 108, 120, 120,
    ]);
  });

  it('closely follows a load with large changes, such as a daily cycle', () => {
    const load = Array.from({ length: 3 * 1440 }, (_, minute) =>
      Math.round(3000 - 2000 * Math.cos((2 * Math.PI * minute) / 1440)),
    );
    const found = sizes(load, at(10), { limits: { min: 1, max: 100 } });
    const sum = (values: readonly number[]) => values.slice(1440).reduce((all, one) => all + one, 0);
    expect(sum(found) / (sum(load) / 100)).toBeLessThan(1.1);
    expect(found.every((size, minute) => size * 100 >= (load[minute] ?? 0))).toBe(true);
  });

  const WAVES: Readonly<Record<string, (turn: number) => number>> = {
    smoothly: (turn) => Math.sin(2 * Math.PI * turn),
    'at once': (turn) => (turn % 1 < 0.5 ? 1 : -1),
    'rising and falling back': (turn) => 2 * (turn % 1) - 1,
    'in short peaks': (turn) => (turn % 1 < 0.05 ? 1 : -1),
  };

  it.each(Object.entries(WAVES))(
    'changes the size at most four times in a day of load that swings by a fifth, %s',
    (_, wave) => {
      const periods = [5, 20, 45, 90, 180, 360, 420, 600];
      const thresholds = [1, 3, 7, 10, 20, 33, 50, 100];
      for (const threshold of thresholds) {
        for (const period of periods) {
          const day = Array.from({ length: 1440 }, (__, minute) =>
            Math.round(100 * threshold * (1 + 0.2 * wave(minute / period))),
          );
          const found = sizes(day, at(threshold), { limits: { min: 1, max: 200 } });
          const changes = found.filter((size, index) => size !== (found[index - 1] ?? threshold));
          expect(changes.length, `around ${threshold}, each ${period} minutes: ${changes}`).toBeLessThan(5);
        }
      }
    },
  );

  it('never leaves the limits, and scales in only after a full period of known, lower load', () => {
    const total = fc.option(fc.nat({ max: 3000 }), { nil: undefined });
    fc.assert(
      fc.property(fc.array(total, { minLength: 1, maxLength: 60 }), fc.nat({ max: 25 }), (totals, size) => {
        const found = sizes(totals, at(size));
        found.forEach((now, minute) => {
          expect(now >= 1 && now <= 20).toBe(true);
          const before = minute === 0 ? Math.min(20, Math.max(1, size)) : (found[minute - 1] ?? 0);
          if (now >= before) return;
          const window = totals.slice(minute - 15, minute + 1);
          expect(minute).toBeGreaterThanOrEqual(15);
          for (const held of window) expect(held !== undefined && held <= now * 100).toBe(true);
        });
      }),
    );
  });
});

describe('a load that the sweep reads', () => {
  const followed = { track: [JOBS], scaleInAfterSeconds: 900, limits: { min: 1, max: 20 } };
  const isNews = (scaled: ScalingState, total: number | undefined): boolean =>
    hasLoadChanged({ ...followed, scaled }, { totals: [total] }, NOON);

  it('wakes the group when more instances are needed, or when fewer may suffice', () => {
    expect([900, 901, 1000, 1001].map((total) => isNews(at(10), total))).toEqual([false, false, false, true]);
    expect([811, 810, 0].map((total) => isNews(at(10), total))).toEqual([false, true, true]);
    expect(isNews(at(10), undefined)).toBe(false);
  });

  it('does not wake the group when the limits allow no change', () => {
    expect(isNews(at(20), 1_000_000)).toBe(false);
    expect(isNews(at(1), 0)).toBe(false);
  });

  it('wakes a group that is about to scale in when the need rises or becomes unknown', () => {
    const since = NOON - MINUTE;
    const below = at(10, { below: { since, need: 5 }, less: { since, need: 5 } });
    expect([0, 450, 451, undefined].map((total) => isNews(below, total))).toEqual([false, false, true, true]);
    expect(nextScaleInAt(below, 900)).toBe(since + 15 * MINUTE);
  });
});
