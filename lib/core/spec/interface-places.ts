import type { LaunchPool, Revision } from './group-spec.js';

/**
 * Adapts an earlier revision for a launch now. Network interfaces belong to logical IDs, not to a config, so the currently
 * declared ones apply, with their subnets.
 */
export const applyCurrentNetworkInterfaces = (
  { interfaces: _, ...former }: Revision,
  { interfaces, pools }: Pick<Revision, 'interfaces' | 'pools'>,
): Revision => {
  if (interfaces === undefined) return former;
  const subnets = new Map(pools.map((pool) => [pool.subnet, pool]));
  const types = new Map(former.pools.map((pool) => [`${pool.instanceType} ${pool.market}`, pool]));
  const placed = [...types.values()].flatMap((type) =>
    [...subnets.values()].map((place): LaunchPool => ({ ...place, ...typeOf(type) })),
  );
  return { ...former, interfaces, pools: placed };
};

const typeOf = ({ instanceType, market }: LaunchPool): Pick<LaunchPool, 'instanceType' | 'market'> => ({
  ...(instanceType === undefined ? {} : { instanceType }),
  ...(market === undefined ? {} : { market }),
});
