import type { VcpuQuota } from '../../group/quota-refusal.js';
import type { InstanceRecord } from '../../member/instance.js';
import { instanceTypeForPool, marketForPool } from '../../revision/candidate.js';
import type { LaunchPool, PurchaseMarket, Revision } from '../../spec/group-spec.js';

/** The series that share a quota with another (EC2 User Guide, "Spot Instance quotas" and "On-Demand Instance quotas"). */
const SHARED: ReadonlyMap<string, string> = new Map([
  ...['a', 'c', 'd', 'h', 'i', 'im', 'is', 'm', 'r', 't', 'z'].map((series) => [series, 'standard'] as const),
  ['vt', 'g'],
  ['gr', 'g'],
]);

/**
 * Returns the vCPU quota class of an instance type. P5 is its own class, because it has a separate Spot quota. If a class is too
 * narrow, the only cost is one more refused launch.
 */
const quotaClassOf = (type: string): string => {
  const series = /^(?:p5|[a-z]{1,8})/.exec(type)?.[0] ?? type;
  return SHARED.get(series) ?? series;
};

/** The vCPUs that a type's size stands for; `undefined` for a size such as `metal`. */
const vcpusOf = (type: string): number | undefined => {
  const size = type.split('.')[1] ?? '';
  const times = /^(\d{0,3})xlarge$/.exec(size)?.[1];
  if (times !== undefined) return 4 * Number(times || 1);
  if (size === 'large' || type === 't2.medium' || /^t[34]/.test(type)) return 2;
  return ['nano', 'micro', 'small', 'medium'].includes(size) ? 1 : undefined;
};

/** Whether a quota that is too small for an instance of `refused` is too small for one of `type`. */
export const exceedsSameQuota = (type: string, refused: string): boolean =>
  type === refused ||
  (quotaClassOf(type) === quotaClassOf(refused) &&
    (vcpusOf(type) ?? 0) >= (vcpusOf(refused) ?? Number.POSITIVE_INFINITY));

const quotaOf = (market: PurchaseMarket, type: string | undefined): VcpuQuota => ({
  market,
  ...(type !== undefined && { class: quotaClassOf(type) }),
});

export const quotaOfMember = ({ spot, instanceType }: InstanceRecord): VcpuQuota =>
  quotaOf(spot ? 'spot' : 'on-demand', instanceType);

/**
 * Returns the vCPU quota that a launch into this pool would use. If only a launch template names the instance type or market, they
 * are taken from the newest member with the same config.
 */
export const quotaOfLaunch = (
  revision: Revision,
  pool: LaunchPool,
  members: readonly InstanceRecord[],
): VcpuQuota => {
  const [newest] = members
    .filter(({ configHash }) => configHash === revision.spec.configHash)
    .sort((a, b) => b.launchedAt - a.launchedAt || (a.id < b.id ? -1 : 1));
  const market = pool.market === undefined && newest?.spot ? 'spot' : marketForPool(revision, pool);
  return quotaOf(market, instanceTypeForPool(revision, pool) ?? newest?.instanceType);
};
