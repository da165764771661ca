import type {
  DescribeInstanceTypesRequest,
  DescribeInstanceTypesResult,
  DescribeSpotPriceHistoryRequest,
  DescribeSpotPriceHistoryResult,
  InstanceTypeInfo,
  SpotPrice,
} from '@aws-sdk/client-ec2';
import type { Ec2Context } from './context.js';
import { dryRunSucceededError, refusal } from './errors.js';
import {
  bootRequirementsOf,
  INSTANCE_TYPES,
  type InstanceTypeHardware,
  isPreviousGeneration,
} from './instance-types.js';
import { pageOfResults } from './paging.js';

const known = (asked: readonly string[] = []): readonly (readonly [string, InstanceTypeHardware])[] => {
  const unknown = asked.filter((name) => INSTANCE_TYPES.get(name) === undefined);
  if (unknown.length > 0)
    throw refusal(
      'InvalidInstanceType',
      `The following supplied instance types do not exist: [${unknown.join(', ')}]`,
    );
  return INSTANCE_TYPES.names.flatMap((name) => {
    const facts = INSTANCE_TYPES.get(name);
    return facts === undefined || (asked.length > 0 && !asked.includes(name)) ? [] : [[name, facts] as const];
  });
};

/** Returns only the hardware facts that the emulator models. */
export const describeInstanceTypes =
  ({ pages, faults }: Ec2Context) =>
  async (input: DescribeInstanceTypesRequest): Promise<DescribeInstanceTypesResult> => {
    const types = known(input.InstanceTypes);
    if (input.DryRun) throw dryRunSucceededError();
    const empty = faults.emptyPage('DescribeInstanceTypes');
    const { things, next } = pageOfResults(
      types,
      (type) => types.indexOf(type),
      () => true,
      input,
      pages,
      empty,
    );
    return {
      InstanceTypes: things.map(([name, facts]): InstanceTypeInfo => {
        const { vcpus, memoryMib, architecture } = facts;
        const { modes, needsEna } = bootRequirementsOf(name, facts);
        return {
          InstanceType: name as NonNullable<InstanceTypeInfo['InstanceType']>,
          CurrentGeneration: !isPreviousGeneration(name),
          SupportedBootModes: modes,
          NetworkInfo: { EnaSupport: needsEna ? 'required' : 'unsupported' },
          ProcessorInfo: { SupportedArchitectures: [architecture] },
          VCpuInfo: { DefaultVCpus: vcpus },
          ...(memoryMib === undefined ? {} : { MemoryInfo: { SizeInMiB: memoryMib } }),
        };
      }),
      ...(next === undefined ? {} : { NextToken: next }),
    };
  };

const GIB = 1024;

/** An invented price, which rises slightly from zone to zone. */
const priceOf = ({ vcpus, memoryMib = 0 }: InstanceTypeHardware, zone: number): number =>
  (vcpus * 0.002 + (memoryMib / GIB) * 0.0012) * (1 + zone / 10);

/** Returns one constant price for each type and zone, because Holdfast reads only current prices. */
export const describeSpotPriceHistory =
  ({ pages, faults, world, clock }: Ec2Context) =>
  async (input: DescribeSpotPriceHistoryRequest): Promise<DescribeSpotPriceHistoryResult> => {
    const types = known(input.InstanceTypes);
    if (input.DryRun) throw dryRunSucceededError();
    const prices = types.flatMap(([name, facts]) =>
      world().zones.map(
        (zone, index): SpotPrice => ({
          InstanceType: name as NonNullable<SpotPrice['InstanceType']>,
          AvailabilityZone: zone.name,
          ProductDescription: 'Linux/UNIX',
          SpotPrice: priceOf(facts, index).toFixed(6),
          Timestamp: new Date(Math.floor(clock.now() / 3_600_000) * 3_600_000),
        }),
      ),
    );
    const empty = faults.emptyPage('DescribeSpotPriceHistory');
    const { things, next } = pageOfResults(
      prices,
      (price) => prices.indexOf(price),
      () => true,
      input,
      pages,
      empty,
    );
    return { SpotPriceHistory: [...things], ...(next === undefined ? {} : { NextToken: next }) };
  };
