import * as z from 'zod';
import { isJsonObject, type Json, type JsonObject } from '../../core/base/json.js';
import {
  CPU_ARCHITECTURES,
  ignoredRequirements,
  instanceRequirementsOf,
} from '../../core/spec/instance-types.js';
import type { DocumentPath } from '../../core/text/issue-path.js';
import { type DocumentMistake, quotedValue } from '../../core/text/schema-issues.js';
import { describeKey } from '../values.js';
import { imageIdSchema } from './run-instances-input.js';

const whole = z.int().min(0);
const fraction = z.number().min(0);

const most = (number: z.ZodNumber) =>
  number.meta({ ...describeKey('Maximum', 8), absent: 'no limit' }).optional();

const range = (number: z.ZodNumber) =>
  z.strictObject({
    Min: number.meta({ ...describeKey('Minimum', 2), absent: 'no limit' }).optional(),
    Max: most(number),
  });

const fromMinimum = z.strictObject({
  Min: whole.meta(describeKey('Minimum; 0 for no minimum', 2)),
  Max: most(whole),
});

const choice = z.enum(['included', 'excluded', 'required']);
const words = <const Word extends string>(...all: [Word, ...Word[]]) => z.array(z.enum(all)).min(1);

const typePatterns = z
  .array(
    z
      .string()
      .regex(/^[a-zA-Z0-9.*-]{1,30}$/, { error: 'must be an instance type, or a pattern such as "m5a.*"' }),
  )
  .min(1)
  .max(400);

/** EC2's `InstanceRequirementsRequest`, with `ArchitectureTypes` of GetInstanceTypesFromInstanceRequirements (EC2 API Reference). */
export const instanceRequirementsSchema = z.strictObject({
  VCpuCount: fromMinimum.meta(describeKey('vCPUs', { Min: 2, Max: 4 })),
  MemoryMiB: fromMinimum.meta(describeKey('Memory in MiB', { Min: 4096 })),
  ArchitectureTypes: words(...CPU_ARCHITECTURES)
    .meta({
      ...describeKey('CPU architectures; more than one requires ImageIds', ['arm64']),
      absent: "the images' architectures",
    })
    .optional(),
  InstanceGenerations: words('current', 'previous')
    .meta({ ...describeKey('Generations', ['current']), absent: 'both' })
    .optional(),
  ExcludedInstanceTypes: typePatterns
    .meta({ ...describeKey('Instance types to exclude; `*` is a wildcard', ['m5a.*', 'r*']), absent: 'none' })
    .optional(),
  AllowedInstanceTypes: typePatterns
    .meta({
      ...describeKey('Instance types to allow; alternative to ExcludedInstanceTypes', ['m*', 'c*']),
      absent: 'all',
    })
    .optional(),
  CpuManufacturers: words('intel', 'amd', 'amazon-web-services', 'apple')
    .meta({ ...describeKey('CPU manufacturers', ['amd']), absent: 'any' })
    .optional(),
  MemoryGiBPerVCpu: range(fraction)
    .meta(describeKey('GiB of memory for each vCPU', { Min: 4 }))
    .optional(),
  BurstablePerformance: choice.meta({ ...describeKey('Burstable T types'), absent: '`excluded`' }).optional(),
  BareMetal: choice.meta({ ...describeKey('Bare metal types'), absent: '`excluded`' }).optional(),
  LocalStorage: choice
    .meta({ ...describeKey('Types with instance store volumes'), absent: '`included`' })
    .optional(),
  LocalStorageTypes: words('hdd', 'ssd')
    .meta({ ...describeKey('Instance store types', ['ssd']), absent: 'both' })
    .optional(),
  TotalLocalStorageGB: range(fraction)
    .meta(describeKey('GB of instance store', { Min: 100 }))
    .optional(),
  NetworkInterfaceCount: range(whole)
    .meta(describeKey('Network interfaces that a type supports', { Min: 3 }))
    .optional(),
  NetworkBandwidthGbps: range(fraction)
    .meta(describeKey('Baseline network bandwidth', { Min: 1 }))
    .optional(),
  BaselineEbsBandwidthMbps: range(whole)
    .meta(describeKey('Baseline bandwidth to EBS', { Min: 600 }))
    .optional(),
  AcceleratorCount: range(whole)
    .meta(describeKey('GPUs and other accelerators', { Max: 0 }))
    .optional(),
  AcceleratorTypes: words('gpu', 'fpga', 'inference', 'media')
    .meta({ ...describeKey('Accelerator types', ['gpu']), absent: 'any' })
    .optional(),
  AcceleratorManufacturers: words('amazon-web-services', 'amd', 'habana', 'nvidia', 'xilinx')
    .meta({ ...describeKey('Accelerator manufacturers', ['nvidia']), absent: 'any' })
    .optional(),
  AcceleratorNames: z
    .array(z.string().min(1).max(40))
    .min(1)
    .meta({ ...describeKey('Accelerators by name', ['a10g']), absent: 'any' })
    .optional(),
  AcceleratorTotalMemoryMiB: range(whole)
    .meta(describeKey('Memory of all accelerators', { Min: 16_384 }))
    .optional(),
  RequireHibernateSupport: z
    .boolean()
    .meta({ ...describeKey('Only types that can hibernate'), absent: '`false`' })
    .optional(),
  RequireEncryptionInTransit: z
    .boolean()
    .meta({ ...describeKey('Only types that encrypt traffic between instances'), absent: '`false`' })
    .optional(),
  BaselinePerformanceFactors: z
    .strictObject({
      Cpu: z
        .strictObject({
          References: z
            .array(
              z.strictObject({
                InstanceFamily: z
                  .string()
                  .min(1)
                  .max(30)
                  .meta(describeKey('The slowest acceptable family', 'c6i')),
              }),
            )
            .meta(describeKey('Families to compare with', [{ InstanceFamily: 'c6i' }])),
        })
        .meta(describeKey('CPU performance', { References: [{ InstanceFamily: 'c6i' }] })),
    })
    .meta(
      describeKey('The lowest acceptable performance', { Cpu: { References: [{ InstanceFamily: 'c6i' }] } }),
    )
    .optional(),
  OnDemandMaxPricePercentageOverLowestPrice: whole
    .meta({
      ...describeKey('No effect: EC2 does not support it when it lists types', 50),
      absent: 'none',
    })
    .optional(),
  SpotMaxPricePercentageOverLowestPrice: whole
    .meta({
      ...describeKey('No effect: EC2 does not support it when it lists types', 50),
      absent: 'none',
    })
    .optional(),
  MaxSpotPriceAsPercentageOfOptimalOnDemandPrice: whole
    .meta({
      ...describeKey(
        'Excludes types whose Spot price is above this percentage of the lowest on-demand price',
        75,
      ),
      absent: 'EC2 default',
    })
    .optional(),
});

export const imageIdsSchema = z.strictObject({
  x86_64: imageIdSchema
    .meta({ ...describeKey('The AMI or alias for x86 types', 'ami-0abc'), absent: 'none' })
    .optional(),
  arm64: imageIdSchema
    .meta({ ...describeKey('The AMI or alias for Arm types', 'ami-0arm'), absent: 'none' })
    .optional(),
});

const EXCLUSIVE = [
  ['AllowedInstanceTypes', 'ExcludedInstanceTypes'],
  ['MaxSpotPriceAsPercentageOfOptimalOnDemandPrice', 'SpotMaxPricePercentageOverLowestPrice'],
] as const;

/**
 * Checks the rules between `InstanceRequirements`, `ImageIds` and the keys beside them. Paths are relative to the instance's
 * properties.
 */
export const instanceTypeMistakes = (properties: JsonObject): readonly DocumentMistake[] => {
  const {
    InstanceRequirements: requirements,
    ImageIds: images,
    InstanceTypes,
    RunInstancesInput,
  } = properties;
  const input = isJsonObject(RunInstancesInput) ? RunInstancesInput : {};
  const mistakes: DocumentMistake[] = [];
  const wrong = (message: string, ...path: DocumentPath) => mistakes.push({ path, message });
  const beside = (other: string) => `cannot be set together with ${other}; keep one of them`;
  if (isJsonObject(images)) {
    if (input.ImageId !== undefined) wrong(beside('ImageIds'), 'RunInstancesInput', 'ImageId');
    if (Object.keys(images).length === 0) wrong('must name an image for x86_64, arm64 or both', 'ImageIds');
    if (requirements === undefined && InstanceTypes === undefined)
      wrong(
        'needs InstanceTypes or InstanceRequirements; for one type, write RunInstancesInput.ImageId',
        'ImageIds',
      );
  }
  if (!isJsonObject(requirements)) return mistakes;
  if (InstanceTypes !== undefined) wrong(beside('InstanceRequirements'), 'InstanceTypes');
  if (input.InstanceType !== undefined)
    wrong(beside('InstanceRequirements'), 'RunInstancesInput', 'InstanceType');
  for (const [one, other] of EXCLUSIVE)
    if (requirements[one] !== undefined && requirements[other] !== undefined)
      wrong(beside(other), 'InstanceRequirements', one);
  for (const [key, value] of Object.entries(requirements)) {
    const { Min, Max } = isJsonObject(value) ? value : {};
    if (typeof Min === 'number' && typeof Max === 'number' && Min > Max)
      wrong(`must be at least Min, which is ${Min}, not ${Max}`, 'InstanceRequirements', key, 'Max');
  }
  const { ArchitectureTypes: listed } = requirements;
  const wanted = CPU_ARCHITECTURES.filter((name) => Array.isArray(listed) && listed.includes(name));
  const imageless = isJsonObject(images)
    ? wanted.filter((name) => images[name] === undefined)
    : wanted.slice(1);
  for (const name of imageless)
    wrong(
      `has no image for ${quotedValue(name)}; name one for each architecture in ImageIds`,
      'InstanceRequirements',
      'ArchitectureTypes',
    );
  return mistakes;
};

/** Warns of requirements that are accepted, and part of the config hash, but never sent to EC2. */
export const requirementWarnings = (properties: Json): readonly string[] =>
  ignoredRequirements(instanceRequirementsOf(properties) ?? {}).map(
    (key) =>
      `Instance.Properties.InstanceRequirements.${key}: has no effect, because EC2 does not support it when it lists types; limit the cost with AllowedInstanceTypes or Max values. Removing the key replaces the instances`,
  );
