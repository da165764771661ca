import { isTransientError, RefusedError } from '../core/base/errors.js';
import { isJsonObject } from '../core/base/json.js';
import type { Revision } from '../core/spec/group-spec.js';
import type { SpotPrice } from '../core/spec/markets.js';
import type { Runtime } from './runtime.js';

/** The instance types that a revision names; none where only its launch template does. */
const typesOf = ({ pools, spec }: Revision): readonly string[] => {
  const listed = new Set(pools.flatMap(({ instanceType }) => instanceType ?? []));
  if (listed.size > 0) return [...listed];
  const { properties } = spec.instance;
  const input = isJsonObject(properties) ? properties.RunInstancesInput : undefined;
  return isJsonObject(input) && typeof input.InstanceType === 'string' ? [input.InstanceType] : [];
};

/** Reads current Spot prices. They only set an order of preference, so a transient error or a refusal returns none. */
export const readSpotPrices = async (
  { instances, clock, log }: Pick<Runtime, 'instances' | 'clock' | 'log'>,
  revision: Revision,
): Promise<readonly SpotPrice[]> => {
  try {
    return await instances.spotPrices(typesOf(revision), clock.now());
  } catch (error) {
    if (!isTransientError(error) && !(error instanceof RefusedError)) throw error;
    log.warn('the prices of Spot cannot be read', { group: revision.spec.id, error: error.message });
    return [];
  }
};
