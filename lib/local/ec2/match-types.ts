import type {
  DescribeInstanceTypeOfferingsRequest,
  DescribeInstanceTypeOfferingsResult,
  GetInstanceTypesFromInstanceRequirementsRequest,
  GetInstanceTypesFromInstanceRequirementsResult,
  InstanceRequirementsRequest,
  InstanceTypeOffering,
} from '@aws-sdk/client-ec2';
import type { Ec2Context } from './context.js';
import { dryRunSucceededError, refusal } from './errors.js';
import { filterPredicate, matchesAnyFilterValue, type SupportedFilters } from './filters.js';
import { INSTANCE_TYPES, type InstanceTypeHardware, isPreviousGeneration } from './instance-types.js';
import { pageOfResults } from './paging.js';

const ACCELERATORS: Readonly<Record<string, string>> = {
  g: 'gpu',
  gr: 'gpu',
  p: 'gpu',
  f: 'fpga',
  inf: 'inference',
  vt: 'media',
  dl: 'other',
  trn: 'other',
};

/** The traits that a type's name encodes (EC2 Instance Types Guide, "Naming conventions"). */
const traitsOf = (name: string, { architecture }: InstanceTypeHardware) => {
  const [, series = '', options = ''] = /^([a-z]+)\d*([a-z]*)/.exec(name) ?? [];
  const accelerator = ACCELERATORS[series];
  return {
    maker: architecture === 'arm64' ? 'amazon-web-services' : options.includes('a') ? 'amd' : 'intel',
    generation: isPreviousGeneration(name) ? 'previous' : 'current',
    isMetal: name.includes('.metal'),
    isBurstable: series === 't',
    hasStore: options.includes('d') || ['d', 'h', 'i', 'im', 'is'].includes(series),
    accelerator,
  };
};

const isWithin = (
  value: number,
  range: { Min?: number | undefined; Max?: number | undefined } = {},
): boolean => value >= (range.Min ?? 0) && value <= (range.Max ?? Number.POSITIVE_INFINITY);

const isAsChosen = (has: boolean, choice: string): boolean =>
  choice === 'included' || has === (choice === 'required');

const isAmong = (value: string | undefined, wanted: readonly string[] | undefined): boolean =>
  wanted === undefined || wanted.includes(value ?? '');

/**
 * Returns a predicate for the instance types that meet these requirements. The local cloud knows no prices, bandwidths, disk sizes
 * or models of accelerators, so requirements of those exclude nothing.
 */
const meets = (wanted: InstanceRequirementsRequest) => {
  const patterns = (texts: readonly string[]) =>
    matchesAnyFilterValue(texts.map((text) => text.replace(/\*+/g, '*')));
  const [isAllowed, isExcluded] = [
    patterns(wanted.AllowedInstanceTypes ?? ['*']),
    patterns(wanted.ExcludedInstanceTypes ?? []),
  ];
  return (name: string, facts: InstanceTypeHardware): boolean => {
    const { vcpus, memoryMib } = facts;
    const traits = traitsOf(name, facts);
    const { Min: least = 0, Max: most = 1 } = wanted.AcceleratorCount ?? {};
    return (
      memoryMib !== undefined &&
      isWithin(vcpus, wanted.VCpuCount) &&
      isWithin(memoryMib, wanted.MemoryMiB) &&
      isWithin(memoryMib / 1024 / vcpus, wanted.MemoryGiBPerVCpu) &&
      isAmong(traits.maker, wanted.CpuManufacturers) &&
      isAmong(traits.generation, wanted.InstanceGenerations) &&
      isAmong(traits.accelerator, wanted.AcceleratorTypes) &&
      (traits.accelerator === undefined ? least === 0 : most > 0) &&
      isAsChosen(traits.isMetal, wanted.BareMetal ?? 'excluded') &&
      isAsChosen(traits.isBurstable, wanted.BurstablePerformance ?? 'excluded') &&
      isAsChosen(traits.hasStore, wanted.LocalStorage ?? 'included') &&
      isAllowed(name) &&
      !isExcluded(name)
    );
  };
};

export const getInstanceTypesFromInstanceRequirements =
  ({ pages, faults }: Ec2Context) =>
  async (
    input: GetInstanceTypesFromInstanceRequirementsRequest,
  ): Promise<GetInstanceTypesFromInstanceRequirementsResult> => {
    const { InstanceRequirements: wanted, ArchitectureTypes = [], VirtualizationTypes = [] } = input;
    if (
      !wanted?.VCpuCount ||
      !wanted.MemoryMiB ||
      ArchitectureTypes.length === 0 ||
      VirtualizationTypes.length === 0
    )
      throw refusal(
        'MissingParameter',
        'The request must contain ArchitectureTypes, VirtualizationTypes, VCpuCount and MemoryMiB',
      );
    // EC2 supports neither price limit in this call (API Reference, InstanceRequirementsRequest). It may ignore them; the emulator
    // refuses them, which is the worse case.
    if (
      (wanted.OnDemandMaxPricePercentageOverLowestPrice ?? wanted.SpotMaxPricePercentageOverLowestPrice) !==
      undefined
    )
      throw refusal('InvalidParameterValue', 'A maximum percentage over the lowest price is not supported');
    if (input.DryRun) throw dryRunSucceededError();
    const fits = meets(wanted);
    const { things, next } = pageOfResults(
      INSTANCE_TYPES.names.entries(),
      ([position]) => position,
      ([, name]) => {
        const facts = INSTANCE_TYPES.get(name);
        return facts !== undefined && isAmong(facts.architecture, ArchitectureTypes) && fits(name, facts);
      },
      input,
      pages,
      faults.emptyPage('GetInstanceTypesFromInstanceRequirements'),
    );
    return {
      InstanceTypes: things.map(([, InstanceType]) => ({ InstanceType })),
      ...(next === undefined ? {} : { NextToken: next }),
    };
  };

const OFFERING_FILTERS: SupportedFilters<readonly [number, InstanceTypeOffering]> = {
  by: {
    'instance-type': ([, { InstanceType = '' }]) => [InstanceType],
    location: ([, { Location = '' }]) => [Location],
  },
};

/** Emulates DescribeInstanceTypeOfferings, only for the location type `availability-zone`. */
export const describeInstanceTypeOfferings =
  ({ pages, faults, world }: Ec2Context) =>
  async (input: DescribeInstanceTypeOfferingsRequest): Promise<DescribeInstanceTypeOfferingsResult> => {
    const { LocationType } = input;
    if (LocationType !== 'availability-zone')
      throw refusal('InvalidParameterValue', 'The local cloud knows offerings by availability-zone only');
    if (input.DryRun) throw dryRunSucceededError();
    const { zones, unoffered = [] } = world();
    const offerings = INSTANCE_TYPES.names.flatMap((name) =>
      zones
        .filter((zone) => !unoffered.some((it) => it.instanceType === name && it.zone === zone.name))
        .map((zone) => ({ InstanceType: name, LocationType, Location: zone.name }) as InstanceTypeOffering),
    );
    const { things, next } = pageOfResults(
      offerings.entries(),
      ([position]) => position,
      filterPredicate(input.Filters, OFFERING_FILTERS),
      input,
      pages,
      faults.emptyPage('DescribeInstanceTypeOfferings'),
    );
    return {
      InstanceTypeOfferings: things.map(([, offering]) => offering),
      ...(next === undefined ? {} : { NextToken: next }),
    };
  };
