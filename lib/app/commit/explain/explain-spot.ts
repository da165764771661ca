import { type InstanceRecord, isLiveMember } from '../../../core/member/instance.js';
import { declaredSize, type Revision } from '../../../core/spec/group-spec.js';
import { splitSizeByMarket, spotPriceOfPool, spotPriceText } from '../../../core/spec/markets.js';
import type { Runtime } from '../../runtime.js';
import { readSpotPrices } from '../../spot-prices.js';

/** Plan lines for the Spot share, its current price and the members that it replaces; empty if `Spot` and the size are unchanged. */
export const explainSpot = async (
  runtime: Pick<Runtime, 'instances' | 'clock' | 'log'>,
  before: Revision | undefined,
  revision: Revision,
  members: readonly InstanceRecord[],
): Promise<readonly string[]> => {
  const { spot, allocation } = revision.spec;
  const size = declaredSize(allocation);
  const isKnown =
    before !== undefined &&
    JSON.stringify(before.spec.spot) === JSON.stringify(spot) &&
    declaredSize(before.spec.allocation) === size;
  if (spot === undefined || isKnown) return [];
  const wanted = splitSizeByMarket(spot, size);
  const prices = wanted.spot === 0 ? [] : await readSpotPrices(runtime, revision);
  const each = revision.pools.flatMap((pool) => spotPriceOfPool(prices, pool)?.perHour ?? []);
  const [least, most] = [Math.min(...each), Math.max(...each)].map(spotPriceText);
  const range = least === most ? least : `${least} to ${most}`;
  const costs = each.length === 0 ? '' : `, which costs ${range} an hour each now`;
  const said = `${wanted.spot} of ${size} are Spot${costs}; ${wanted['on-demand']} are on-demand, at EC2's list price`;
  const present = members.filter(isLiveMember);
  const onDemand = present.filter((member) => !member.spot).length;
  const moves = Math.min(present.length - wanted['on-demand'], onDemand - wanted['on-demand']);
  return moves > 0 && allocation.kind === 'size'
    ? [said, `${moves} on-demand make way for Spot one at a time, each when another has taken over`]
    : [said];
};
