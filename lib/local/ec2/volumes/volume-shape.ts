import { invalidValueError, refusal } from '../errors.js';
import type { ModifiableVolumeSettings } from './volume-item.js';

interface Range {
  readonly size: readonly [number, number];
  readonly iops?: readonly [number, number];
  readonly iopsPerGib?: number;
}

/**
 * The valid sizes and IOPS of each volume type (EC2 API Reference, CreateVolume), and their highest ratio (EBS User Guide, "General
 * Purpose SSD volumes" and "Provisioned IOPS SSD volumes").
 */
const RANGES: Readonly<Record<string, Range>> = {
  gp3: { size: [1, 65_536], iops: [3_000, 80_000], iopsPerGib: 500 },
  gp2: { size: [1, 16_384] },
  io1: { size: [4, 16_384], iops: [100, 64_000], iopsPerGib: 50 },
  io2: { size: [4, 65_536], iops: [100, 256_000], iopsPerGib: 1_000 },
  st1: { size: [125, 16_384] },
  sc1: { size: [125, 16_384] },
  standard: { size: [1, 1_024] },
};
const THROUGHPUT = [125, 2_000] as const;
/** A gp3 volume of any size has these IOPS. */
const GP3_BASELINE_IOPS = 3_000;
const MAX_THROUGHPUT_PER_IOPS = 0.25;

const isIn = (value: number, [least, most]: readonly [number, number]) => value >= least && value <= most;

/**
 * Validates a volume's size, type and performance, and applies EC2's defaults.
 * @throws EC2's error for an invalid combination.
 */
export function validateVolumeSettings(asked: {
  readonly size: number;
  readonly type: string;
  readonly iops?: number | undefined;
  readonly throughput?: number | undefined;
}): ModifiableVolumeSettings {
  const { size: sizeGib, type, iops, throughput } = asked;
  const range = Object.hasOwn(RANGES, type) ? RANGES[type] : undefined;
  if (range === undefined) throw refusal('UnknownVolumeType', `Unsupported volume type '${type}'`);
  if (!isIn(sizeGib, range.size))
    throw invalidValueError('size', sizeGib, `Volume of ${sizeGib}GiB is out of the range of ${type}.`);
  if (iops !== undefined && range.iops === undefined)
    throw refusal('InvalidParameterCombination', `The parameter iops is not supported for ${type} volumes.`);
  if (iops === undefined && (type === 'io1' || type === 'io2'))
    throw refusal('MissingParameter', `The request must contain the parameter iops for ${type} volumes.`);
  if (iops !== undefined && range.iops && !isIn(iops, range.iops)) throw invalidValueError('iops', iops);
  if (throughput !== undefined && type !== 'gp3')
    throw refusal(
      'InvalidParameterCombination',
      `The parameter throughput is not supported for ${type} volumes.`,
    );
  if (throughput !== undefined && !isIn(throughput, THROUGHPUT))
    throw invalidValueError('throughput', throughput);
  const { iopsPerGib = 0 } = range;
  if (iops !== undefined && iops > Math.max(sizeGib * iopsPerGib, type === 'gp3' ? GP3_BASELINE_IOPS : 0))
    throw refusal(
      'InvalidParameterValue',
      `Iops to volume size ratio of ${iops / sizeGib} is too high; maximum is ${iopsPerGib}`,
    );
  const perIops = (throughput ?? 0) / (iops ?? GP3_BASELINE_IOPS);
  if (perIops > MAX_THROUGHPUT_PER_IOPS)
    throw refusal(
      'InvalidParameterValue',
      `Throughput (MiBps) to iops ratio of ${perIops} is too high; maximum is ${MAX_THROUGHPUT_PER_IOPS} MiBps per iops`,
    );
  return {
    sizeGib,
    type,
    ...(type === 'gp3' ? { iops: iops ?? GP3_BASELINE_IOPS, throughput: throughput ?? 125 } : {}),
    ...(type !== 'gp3' && iops !== undefined ? { iops } : {}),
  };
}
