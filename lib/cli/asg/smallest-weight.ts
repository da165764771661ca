import type { InstanceRequirements } from '@aws-sdk/client-auto-scaling';
import type { AsgFacts } from './asg-facts.js';

type Facts = Pick<AsgFacts, 'group' | 'template'>;

/**
 * The fewest units that one instance counts for; `undefined` where sizes count instances (API Reference,
 * `LaunchTemplateOverrides.WeightedCapacity`).
 */
export const smallestWeight = (facts: Facts): number | undefined => {
  const weights = weightsOf(facts);
  return weights.length === 0 ? undefined : Math.max(1, Math.min(...weights));
};

const weightsOf = ({ group, template }: Facts): readonly number[] => {
  const overrides = group.MixedInstancesPolicy?.LaunchTemplate?.Overrides ?? [];
  const numbers = (all: readonly { readonly WeightedCapacity?: string | undefined }[]) =>
    all.flatMap(({ WeightedCapacity }) => Number(WeightedCapacity) || []);
  const type = group.DesiredCapacityType ?? 'units';
  if (type === 'units') return numbers(overrides);
  // The weights of the running instances are used, because the imported document lists exactly their types.
  const running = numbers(group.Instances ?? []);
  if (running.length > 0) return running;
  const least = (needs: Pick<InstanceRequirements, 'VCpuCount' | 'MemoryMiB'>) =>
    (type === 'vcpu' ? needs.VCpuCount : needs.MemoryMiB)?.Min ?? 1;
  const { VCpuCount, MemoryMiB } = template?.InstanceRequirements ?? {};
  const own = overrides.flatMap(({ InstanceRequirements }) => InstanceRequirements ?? []);
  return own.length > 0
    ? own.map(least)
    : [least({ VCpuCount: { Min: VCpuCount?.Min }, MemoryMiB: { Min: MemoryMiB?.Min } })];
};
