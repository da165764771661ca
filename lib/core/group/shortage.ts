import type { Instant } from '../base/ids.js';
import { isJsonObject, type Json } from '../base/json.js';
import type { LaunchPool, PurchaseMarket } from '../spec/group-spec.js';

/** An instance type in one zone and market: the unit in which EC2 runs out of capacity. */
export interface CapacityOffering {
  readonly zone: string;
  readonly instanceType: string;
  readonly market: PurchaseMarket;
}

/**
 * An instance type, zone and market for which some group got an insufficient-capacity error. All groups prefer other options until
 * `until`.
 */
export interface CapacityShortage extends CapacityOffering {
  readonly until: Instant;
}

/** The maximum number of stored shortages. Every pass reads the list, and this many entries fit into one read unit of DynamoDB. */
const MAX_SHORTAGES = 40;

/**
 * Returns a launch's offering. `request` is a RunInstances request, or the part of it that a document declares. A launch onto dedicated
 * hardware, into a placement group or into a reservation has capacity of its own, and so no offering.
 */
export const capacityOfferingOf = (
  request: Json | undefined,
  pool: LaunchPool,
): CapacityOffering | undefined => {
  const input = isJsonObject(request) ? request : {};
  const { Tenancy, HostId, GroupName, GroupId } = isJsonObject(input.Placement) ? input.Placement : {};
  const { MarketType } = isJsonObject(input.InstanceMarketOptions) ? input.InstanceMarketOptions : {};
  const isApart =
    (Tenancy ?? 'default') !== 'default' ||
    HostId ||
    GroupName ||
    GroupId ||
    input.CapacityReservationSpecification;
  const {
    zone,
    instanceType = input.InstanceType,
    market = MarketType === 'spot' ? 'spot' : 'on-demand',
  } = pool;
  return isApart || zone === undefined || typeof instanceType !== 'string'
    ? undefined
    : { zone, instanceType, market };
};

export const isSameOffering = (a: CapacityOffering, b: CapacityOffering): boolean =>
  a.zone === b.zone && a.instanceType === b.instanceType && a.market === b.market;

/** Adds an entry, and drops those that have expired and the oldest beyond the limit. */
export const addCapacityShortage = (
  before: readonly CapacityShortage[],
  added: CapacityShortage,
  now: Instant,
): readonly CapacityShortage[] =>
  [...before.filter((entry) => now < entry.until && !isSameOffering(entry, added)), added].slice(
    -MAX_SHORTAGES,
  );
