import { contentHash } from '../base/content-hash.js';
import { isJsonObject, type Json, type JsonObject } from '../base/json.js';
import type { ClassifiedMember } from '../member/classify.js';
import { resolveAmount } from '../spec/amount.js';
import type { LaunchPool, PurchaseMarket, Revision } from '../spec/group-spec.js';
import { imageForInstanceType } from '../spec/instance-types.js';
import { resolvedAliasesOf } from '../spec/resolved.js';

export const jsonObjectOrEmpty = (value: Json | undefined): JsonObject => (isJsonObject(value) ? value : {});

export const jsonStringOrUndefined = (value: Json | undefined): string | undefined =>
  typeof value === 'string' ? value : undefined;

/** The `RunInstancesInput` that a revision declares; empty for an instance plugin. */
export const runInstancesInputOf = ({ spec }: Revision): JsonObject =>
  jsonObjectOrEmpty(jsonObjectOrEmpty(spec.instance.properties).RunInstancesInput);

/** The image that a revision launches on a pool's type; `undefined` when only a launch template names it. */
export const imageForPool = (revision: Revision, { instanceType }: LaunchPool): string | undefined => {
  const { spec, pins } = revision;
  const named =
    imageForInstanceType(spec.instance.properties, pins, instanceType) ??
    jsonStringOrUndefined(runInstancesInputOf(revision).ImageId);
  return named && (pins.images[named] ?? named);
};

/** The type that a revision launches into a pool; `undefined` when only a launch template names it. */
export const instanceTypeForPool = (revision: Revision, { instanceType }: LaunchPool): string | undefined =>
  instanceType ?? jsonStringOrUndefined(runInstancesInputOf(revision).InstanceType);

/** Returns the market of a launch into a pool. Without `Spot`, the RunInstances request decides. */
export const marketForPool = (revision: Revision, { market }: LaunchPool): PurchaseMarket =>
  market ??
  (jsonObjectOrEmpty(runInstancesInputOf(revision).InstanceMarketOptions).MarketType === 'spot'
    ? 'spot'
    : 'on-demand');

/** Returns the launch candidates of a revision: these pools, in each market that it may use. */
export const launchPoolsInAllMarkets = (
  revision: Revision,
  pools = revision.pools,
): readonly LaunchPool[] => {
  const { spot } = revision.spec;
  if (spot === undefined) return pools;
  const markets: PurchaseMarket[] = spot.sharePercent > 0 ? ['spot'] : [];
  if (spot.onDemandBase > 0 || spot.sharePercent < 100 || resolveAmount(spot.fallback, 1, 'up') > 0)
    markets.push('on-demand');
  return markets.flatMap((market) => pools.map((pool) => ({ ...pool, market })));
};

/** Returns the subnet, zone, instance type and market of a launch pool, without undefined fields, for storing in a launch request. */
export const poolFieldsOf = ({ subnet, zone, instanceType, market }: LaunchPool): LaunchPool => ({
  ...(subnet === undefined ? {} : { subnet }),
  ...(zone === undefined ? {} : { zone }),
  ...(instanceType === undefined ? {} : { instanceType }),
  ...(market === undefined ? {} : { market }),
});

/** Names the type and the image of a failed launch, to be appended to its reason. */
export const launchCandidateNote = (revision: Revision, pool: LaunchPool): string => {
  const names = [instanceTypeForPool(revision, pool), imageForPool(revision, pool)].filter(Boolean);
  return names.length === 0 ? '' : `; ${names.join(' from ')}`;
};

/** Whether a member was launched from `revision`, which is either the declared revision or the last converged one. */
export const isLaunchedFromRevision = (
  { outdated, member }: ClassifiedMember,
  revision: Revision,
  declared: Revision,
): boolean =>
  revision === declared ? !outdated : outdated && member.configHash === revision.spec.configHash;

const keys = new WeakMap<Revision, string>();

/**
 * Identifies everything in a revision that can make a launch fail. Unlike the config hash it covers resolved images, target groups,
 * health checks and hooks, so a commit that fixes one of them inherits no failure. A change of size inherits all.
 */
export const hashOfLaunchSettings = (revision: Revision): string => {
  const { configHash, instance, flavor, hooks } = revision.spec;
  const key =
    keys.get(revision) ??
    contentHash([
      configHash,
      instance.properties,
      flavor.properties,
      hooks?.beforeService?.timeoutSeconds ?? 0,
      resolvedAliasesOf(revision),
    ]).slice(0, 12);
  keys.set(revision, key);
  return key;
};
