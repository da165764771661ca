/** The fleet's record of full vCPU quotas (docs/internals/protocol/stand-ins.md#quotas). */

import type { GroupId, Instant } from '../base/ids.js';
import type { PurchaseMarket } from '../spec/group-spec.js';

export interface VcpuQuota {
  readonly market: PurchaseMarket;
  /** The instance families that share it; absent if the type is unknown. */
  readonly class?: string;
}

/** EC2 has refused a group's launches for this quota. */
export interface QuotaRefusal extends VcpuQuota {
  readonly group: GroupId;
  /** The group's first refusal for any quota, after an hour without one. */
  readonly firstAt: Instant;
  readonly lastAt: Instant;
}

/** How long after its last refusal a group is assumed to still need the quota. A group that does retries after three minutes. */
const QUOTA_RETRY_MS = 4 * 60_000;
/**
 * The longest time for which other groups leave a full vCPU quota to a refused group. Without a limit, a group whose size can never
 * fit would block their repairs for ever.
 */
const MAX_QUOTA_YIELD_MS = 15 * 60_000;
const REMEMBERED_MS = 60 * 60_000;
/** The maximum number of stored refusals. It is small, because every pass reads the list. */
const MAX_REFUSALS = 40;

/** Returns the time until which other groups launch no optional extra instances, so that the refused group can use the vCPU quota. */
export const quotaReservedUntil = ({ firstAt, lastAt }: QuotaRefusal): Instant =>
  Math.min(lastAt + QUOTA_RETRY_MS, firstAt + MAX_QUOTA_YIELD_MS);

/**
 * Returns the list with this group's quota refusal added or updated. A full list accepts no new entry, because evicting an old one
 * would restart that group's time limit.
 */
export const addQuotaRefusal = (
  before: readonly QuotaRefusal[],
  group: GroupId,
  quota: VcpuQuota,
  now: Instant,
): readonly QuotaRefusal[] => {
  const recent = before.filter(({ lastAt }) => now < lastAt + REMEMBERED_MS);
  const firstAt = recent.find((it) => it.group === group)?.firstAt ?? now;
  const others = recent.filter(
    (it) => it.group !== group || it.market !== quota.market || it.class !== quota.class,
  );
  return [...others, { group, ...quota, firstAt, lastAt: now }].slice(0, MAX_REFUSALS);
};
