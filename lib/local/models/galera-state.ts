import type { Instant } from '../../core/base/ids.js';
import type { SimulationEnvironment, TrueClusterState } from './machine.js';

/** Times measured on MariaDB 10.11 with Galera 26.4, in milliseconds. */
export const SIMULATED_GALERA_DELAYS_MS = {
  bootstrapMs: 600,
  copyMs: 7_000,
  evictMs: 6_200,
  bootstrapAgainMs: 2_000,
} as const;

/** A member of the last primary component, as plain JSON. */
export interface GaleraMember {
  readonly instance: string;
  readonly address: string;
  /** The time since which the member is unreachable. */
  awaySince?: Instant;
}

export interface GaleraCluster {
  readonly id: string;
  readonly path: string;
  /** The last primary component. A majority of it can continue, and becomes the next one. */
  members: GaleraMember[];
  /** The state transfer in progress. */
  copy?: { readonly donor: string; readonly joiner: string };
}

/** Whether a majority of the last primary component is reachable. */
export const hasPrimaryComponent = (
  site: Pick<SimulationEnvironment, 'isReachable' | 'isUp'>,
  { members }: GaleraCluster,
): boolean => {
  const [only] = members;
  if (members.length === 1 && only) return site.isUp(only.instance);
  return members.filter(({ instance }) => site.isReachable(instance)).length * 2 > members.length;
};

/** Updates reachability, and evicts members that have been unreachable for long enough. */
export const updateGaleraMembership = (site: SimulationEnvironment, galera: GaleraCluster): void => {
  const now = site.clock.now();
  for (const member of galera.members) {
    if (site.isReachable(member.instance)) delete member.awaySince;
    else member.awaySince ??= now;
  }
  const isOut = ({ awaySince }: GaleraMember) =>
    awaySince !== undefined && now >= awaySince + SIMULATED_GALERA_DELAYS_MS.evictMs;
  if (hasPrimaryComponent(site, galera) && galera.members.length > 1)
    galera.members = galera.members.filter((member) => !isOut(member));
};

export const trueGaleraState = (site: SimulationEnvironment, galera: GaleraCluster): TrueClusterState => ({
  software: 'mysql',
  id: galera.id,
  decides: hasPrimaryComponent(site, galera),
  members: galera.members.map(({ instance, address }) => ({
    name: address,
    instance,
    votes: true,
    reachable: site.isReachable(instance),
    leader: false,
  })),
});
