import { isJsonObject, type Json } from '../../../core/base/json.js';
import type { Revision } from '../../../core/spec/group-spec.js';
import { spotPriceText } from '../../../core/spec/markets.js';
import { monthlyVolumePrice } from '../../../core/volumes/volume.js';

/** The plan line for the cost of the warm pool; empty if its size is unchanged. */
export const explainWarmPool = (before: Revision | undefined, { spec }: Revision): readonly string[] => {
  const size = spec.warm?.size ?? 0;
  if ((before?.spec.warm?.size ?? 0) === size) return [];
  if (size === 0) return ['No more warm instances: those that wait are terminated'];
  const each = priceOfDisks(spec.instance.properties);
  const known =
    each === 0
      ? 'about $0.08 a month for each GiB of theirs'
      : `about ${spotPriceText(each * size).slice(0, -2)} a month in all`;
  return [`${size} warm: stopped until they are needed, they cost only their EBS volumes, ${known}`];
};

/** The monthly price of the disks that declare a size. Sizes that come from the image are unknown here. */
const priceOfDisks = (properties: Json): number => {
  const input = isJsonObject(properties) ? properties.RunInstancesInput : undefined;
  const devices = isJsonObject(input) ? input.BlockDeviceMappings : undefined;
  return (Array.isArray(devices) ? devices : []).reduce((sum: number, device: Json) => {
    const ebs = isJsonObject(device) && isJsonObject(device.Ebs) ? device.Ebs : {};
    const sizeGib = typeof ebs.VolumeSize === 'number' ? ebs.VolumeSize : 0;
    return (
      sum + monthlyVolumePrice({ sizeGib, type: typeof ebs.VolumeType === 'string' ? ebs.VolumeType : 'gp2' })
    );
  }, 0);
};
