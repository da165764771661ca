import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { SpotPolicy } from '../../../lib/core/spec/group-spec.js';
import {
  majoritySurvivesSpotLoss,
  splitSizeByMarket,
  spotPriceOfPool,
} from '../../../lib/core/spec/markets.js';

const spot = (onDemandBase: number, sharePercent: number): SpotPolicy => ({
  onDemandBase,
  sharePercent,
  fallback: { kind: 'percent', percent: 100 },
  onRebalance: 'ignore',
});

describe('splitSizeByMarket', () => {
  it.each([
    [0, 100, [0, 1, 2, 3, 4, 5]],
    [2, 100, [0, 0, 0, 1, 2, 3]],
    [0, 70, [0, 0, 1, 2, 2, 3]],
    [1, 50, [0, 0, 0, 1, 1, 2]],
    [0, 0, [0, 0, 0, 0, 0, 0]],
  ])('splits sizes 0 to 5 with a base of %i and %i%%', (base, share, expected) => {
    expect([0, 1, 2, 3, 4, 5].map((size) => splitSizeByMarket(spot(base, share), size).spot)).toEqual(
      expected,
    );
  });

  it('never shrinks one market when a group grows', () => {
    const any = fc.record({
      base: fc.integer({ min: 0, max: 30 }),
      share: fc.integer({ min: 0, max: 100_000 }).map((share) => share / 1000),
      size: fc.integer({ min: 0, max: 10_000 }),
    });
    fc.assert(
      fc.property(any, ({ base, share, size }) => {
        const [before, after] = [
          splitSizeByMarket(spot(base, share), size),
          splitSizeByMarket(spot(base, share), size + 1),
        ];
        expect([after.spot - before.spot, after['on-demand'] - before['on-demand']].sort()).toEqual([0, 1]);
        expect(after['on-demand']).toBeGreaterThanOrEqual(Math.min(base, size + 1));
      }),
    );
  });
});

it('majoritySurvivesSpotLoss counts the members that remain when all Spot instances are gone', () => {
  expect([1, 2].map((base) => majoritySurvivesSpotLoss(spot(base, 100), 3))).toEqual([false, true]);
  expect([2, 3].map((base) => majoritySurvivesSpotLoss(spot(base, 100), 4))).toEqual([false, true]);
});

it("spotPriceOfPool returns a type's highest price when no zone is given", () => {
  const price = (instanceType: string, zone: string, perHour: number) => ({ instanceType, zone, perHour });
  const prices = [price('a.x', '1', 2), price('a.x', '2', 3), price('b.x', '1', 1)];
  expect(spotPriceOfPool(prices, { instanceType: 'a.x' })?.perHour).toBe(3);
  expect(spotPriceOfPool(prices, { instanceType: 'a.x', zone: '1' })?.perHour).toBe(2);
  expect(spotPriceOfPool(prices, { instanceType: 'c.x' })).toBeUndefined();
});
