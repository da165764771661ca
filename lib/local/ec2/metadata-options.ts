import type { InstanceMetadataOptionsRequest } from '@aws-sdk/client-ec2';
import type { Ec2AccountResources, LocalImage } from './world.js';

/**
 * The metadata options of a new instance. The launch decides, then the account's default, then the image's `ImdsSupport` (EC2 API
 * Reference, `InstanceMetadataOptionsRequest.HttpTokens` and `RegisterImage`).
 */
export const metadataOptionsOf = (
  { metadataDefaults }: Ec2AccountResources,
  image: LocalImage | undefined,
  launch: InstanceMetadataOptionsRequest | undefined,
): InstanceMetadataOptionsRequest => ({
  HttpEndpoint: 'enabled',
  ...(image?.imdsSupport === 'v2.0'
    ? { HttpTokens: 'required', HttpPutResponseHopLimit: 2 }
    : { HttpTokens: 'optional', HttpPutResponseHopLimit: 1 }),
  ...metadataDefaults,
  ...launch,
});
