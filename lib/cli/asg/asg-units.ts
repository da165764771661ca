import type { AutoScalingGroup } from '@aws-sdk/client-auto-scaling';
import { MAX_GROUP_SIZE } from '../../config/keys/allocation.js';
import type { AsgFacts } from './asg-facts.js';
import { applicableOmittedSettings, type OmittedSetting } from './leftover.js';
import { smallestWeight } from './smallest-weight.js';

/**
 * The facts with every size counted in instances, within the limit of a document. Sizes in weighted units are
 * divided by the smallest weight, so that no capacity is lost.
 */
export function convertUnitsToInstances(facts: AsgFacts): {
  readonly facts: AsgFacts;
  readonly left: readonly OmittedSetting[];
} {
  const { group, schedules } = facts;
  const { MixedInstancesPolicy: mixed, DesiredCapacityType: type = 'units' } = group;
  const smallest = smallestWeight(facts);
  const weight = smallest ?? 1;
  const count = (units: number | undefined) =>
    units === undefined ? undefined : Math.min(MAX_GROUP_SIZE, Math.ceil(units / weight));
  const sizes = ({ MinSize, MaxSize, DesiredCapacity }: Partial<AutoScalingGroup>) => ({
    MinSize: count(MinSize),
    MaxSize: count(MaxSize),
    DesiredCapacity: count(DesiredCapacity),
  });
  const largest = Math.max(
    ...[group, ...schedules].flatMap((it) => [it.MinSize ?? 0, it.MaxSize ?? 0, it.DesiredCapacity ?? 0]),
  );
  return {
    facts: {
      ...facts,
      group: {
        ...group,
        ...sizes(group),
        MixedInstancesPolicy: mixed && {
          ...mixed,
          InstancesDistribution: {
            ...mixed.InstancesDistribution,
            OnDemandBaseCapacity: count(mixed.InstancesDistribution?.OnDemandBaseCapacity),
          },
        },
      },
      schedules: schedules.map((action) => ({ ...action, ...sizes(action) })),
    },
    left: applicableOmittedSettings(
      [
        smallest !== undefined,
        type === 'units' ? 'Overrides.WeightedCapacity' : `DesiredCapacityType ${type}`,
        `sizes count instances here, and were divided by the smallest weight, ${weight}: check Size, Min, Max and the Change of rules`,
      ],
      [
        largest / weight > MAX_GROUP_SIZE,
        `size ${largest}`,
        `a group has at most ${MAX_GROUP_SIZE} instances`,
      ],
    ),
  };
}
