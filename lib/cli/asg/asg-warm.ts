import type { AsgFacts } from './asg-facts.js';
import { applicableOmittedSettings, type TranslatedAsgSettings } from './leftover.js';

/** The maximum of `Warm.Size`. */
const MAX_IMPORTED_WARM_SIZE = 100;

/**
 * Translates the warm pool, with the size that it has at the group's current capacity. That is the group's maximum, or
 * `MaxGroupPreparedCapacity`, less the desired capacity, and at least `MinSize` (User Guide, "Warm pools").
 */
export function translateWarmPool(
  { group, template, configuration }: AsgFacts,
  isSpot: boolean,
): TranslatedAsgSettings {
  const { WarmPoolConfiguration: pool, MaxSize = 0, DesiredCapacity = 0 } = group;
  if (pool === undefined) return { keys: {}, left: [] };
  if (pool.Status === 'PendingDelete')
    return { keys: {}, left: [{ setting: 'WarmPoolConfiguration', why: 'the pool is being deleted' }] };
  if (isSpot || configuration?.SpotPrice || template?.InstanceMarketOptions !== undefined)
    return {
      keys: {},
      left: [{ setting: 'WarmPoolConfiguration', why: 'a group with Spot has no warm instances' }],
    };
  const { MaxGroupPreparedCapacity = -1, MinSize = 0 } = pool;
  const most = MaxGroupPreparedCapacity >= 0 ? MaxGroupPreparedCapacity : MaxSize;
  const wanted = Math.max(MinSize, most - DesiredCapacity, 0);
  const Size = Math.min(MAX_IMPORTED_WARM_SIZE, wanted);
  return {
    // `Ready` is a fixed time, because the launch template's boot script cannot signal to Holdfast that it has finished.
    keys: { Warm: { Size, Ready: '10m' } },
    left: applicableOmittedSettings(
      [
        true,
        'WarmPoolConfiguration',
        `${Size} wait whatever the size of the group is, and each is stopped when it is ten minutes old: check that it has booted by then`,
      ],
      [
        wanted > MAX_IMPORTED_WARM_SIZE,
        `warm pool of ${wanted}`,
        `a group has at most ${MAX_IMPORTED_WARM_SIZE} warm instances`,
      ],
    ),
  };
}
