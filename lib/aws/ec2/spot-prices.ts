import {
  type _InstanceType,
  type EC2Client,
  EC2ServiceException,
  paginateDescribeInstanceTypes,
  paginateDescribeSpotPriceHistory,
} from '@aws-sdk/client-ec2';
import { RefusedError } from '../../core/base/errors.js';
import type { Instant } from '../../core/base/ids.js';
import type { SpotPrice } from '../../core/spec/markets.js';
import type { InstanceProvider } from '../../ports/instance-provider.js';
import { ec2ErrorText, translateEc2Error } from './ec2-errors.js';

/** Prices depend on the operating system, and nearly all groups run Linux without a licence fee. */
const PRODUCT = 'Linux/UNIX';

/**
 * Returns a reader of current Spot prices. With the current time as its start, the price history returns each zone's current price
 * (API Reference, DescribeSpotPriceHistory). vCPU counts never change, and are cached.
 */
export function spotPriceReader(client: EC2Client): InstanceProvider['spotPrices'] {
  const vcpus = new Map<string, number>();

  const learn = async (types: readonly string[]): Promise<void> => {
    const InstanceTypes = types.filter((type) => !vcpus.has(type)) as _InstanceType[];
    if (InstanceTypes.length === 0) return;
    for await (const page of paginateDescribeInstanceTypes({ client }, { InstanceTypes }))
      for (const { InstanceType: type, VCpuInfo } of page.InstanceTypes ?? [])
        if (type !== undefined && VCpuInfo?.DefaultVCpus !== undefined)
          vcpus.set(type, VCpuInfo.DefaultVCpus);
  };

  return async (types: readonly string[], now: Instant) => {
    if (types.length === 0) return [];
    const found = new Map<string, SpotPrice & { readonly since: number }>();
    try {
      await learn(types);
      const input = {
        InstanceTypes: [...types] as _InstanceType[],
        ProductDescriptions: [PRODUCT],
        StartTime: new Date(now),
      };
      for await (const page of paginateDescribeSpotPriceHistory({ client }, input)) {
        for (const {
          InstanceType: instanceType,
          AvailabilityZone: zone,
          ...price
        } of page.SpotPriceHistory ?? []) {
          const perHour = Number(price.SpotPrice);
          if (instanceType === undefined || zone === undefined || !(perHour > 0)) continue;
          const since = price.Timestamp?.getTime() ?? 0;
          const key = `${instanceType} ${zone}`;
          const cores = vcpus.get(instanceType);
          if (since >= (found.get(key)?.since ?? 0))
            found.set(key, {
              instanceType,
              zone,
              perHour,
              since,
              ...(cores === undefined ? {} : { vcpus: cores }),
            });
        }
      }
    } catch (error) {
      const known = translateEc2Error(error);
      throw known === error && error instanceof EC2ServiceException
        ? new RefusedError(ec2ErrorText(error), { cause: error })
        : known;
    }
    return [...found.values()].map(({ since: _, ...price }) => price);
  };
}
