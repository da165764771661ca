import { resolveAmount } from './amount.js';
import type { LaunchPool, PurchaseMarket, SpotPolicy } from './group-spec.js';

/** An instance count per market. */
export type CountsByMarket = Readonly<Record<PurchaseMarket, number>>;

/** The Spot price of an instance type in a zone, in dollars, and its vCPU count. */
export interface SpotPrice {
  readonly instanceType: string;
  readonly zone: string;
  readonly perHour: number;
  readonly vcpus?: number;
}

/**
 * Splits a size between the markets: the on-demand base first, then the Spot share of the rest, rounded in favour of on-demand.
 * One more instance adds to one market and takes from none, so a change of size replaces no member.
 */
export const splitSizeByMarket = (
  { onDemandBase, sharePercent }: SpotPolicy,
  size: number,
): CountsByMarket => {
  const above = Math.max(0, size - onDemandBase);
  const spot = resolveAmount({ kind: 'percent', percent: sharePercent }, above, 'down');
  return { spot, 'on-demand': size - spot };
};

/** Whether a majority survives the loss of all Spot instances at once. */
export const majoritySurvivesSpotLoss = (spot: SpotPolicy, size: number): boolean =>
  splitSizeByMarket(spot, size)['on-demand'] > size / 2;

/** The price of a pool: where it names no zone, the highest of its type. */
export const spotPriceOfPool = (
  prices: readonly SpotPrice[],
  { zone, instanceType }: LaunchPool,
): SpotPrice | undefined =>
  prices
    .filter((price) => instanceType === undefined || price.instanceType === instanceType)
    .filter((price) => zone === undefined || price.zone === zone)
    .reduce<SpotPrice | undefined>(
      (most, price) => (most === undefined || price.perHour > most.perHour ? price : most),
      undefined,
    );

/** Formats a price in dollars. EC2 names prices to the hundredth of a cent. */
export const spotPriceText = (amount: number): string => `$${amount.toFixed(4)}`;
