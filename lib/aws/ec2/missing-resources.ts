import {
  DescribeImagesCommand,
  DescribeKeyPairsCommand,
  DescribeSubnetsCommand,
  type EC2Client,
} from '@aws-sdk/client-ec2';
import type { LaunchResource, MissingResource } from '../../ports/instance-provider.js';

type Page = { readonly ids: readonly (string | undefined)[]; readonly next?: string };

/**
 * How to look up each kind of resource that a launch needs. Each lookup uses a filter, because a request by ID fails on the first
 * unknown ID. `code` is the error that a launch gets if the resource is missing.
 */
const LOOKUPS: Readonly<
  Record<
    LaunchResource,
    {
      readonly code: string;
      readonly page: (ec2: EC2Client, Values: string[], NextToken?: string) => Promise<Page>;
    }
  >
> = {
  image: {
    code: 'InvalidAMIID.NotFound',
    // EC2 API Reference, DescribeImages: deprecated images of other accounts are listed only on request, and recently deregistered ones are still listed.
    page: async (ec2, Values, NextToken) => {
      const page = await ec2.send(
        new DescribeImagesCommand({
          Filters: [{ Name: 'image-id', Values }],
          IncludeDeprecated: true,
          NextToken,
        }),
      );
      return {
        ids: (page.Images ?? []).filter(({ State }) => State === 'available').map(({ ImageId }) => ImageId),
        next: page.NextToken,
      };
    },
  },
  subnet: {
    code: 'InvalidSubnetID.NotFound',
    page: async (ec2, Values, NextToken) => {
      const page = await ec2.send(
        new DescribeSubnetsCommand({ Filters: [{ Name: 'subnet-id', Values }], NextToken }),
      );
      return { ids: (page.Subnets ?? []).map(({ SubnetId }) => SubnetId), next: page.NextToken };
    },
  },
  'key-pair': {
    code: 'InvalidKeyPair.NotFound',
    page: async (ec2, Values) => {
      const { KeyPairs = [] } = await ec2.send(
        new DescribeKeyPairsCommand({ Filters: [{ Name: 'key-name', Values }] }),
      );
      return { ids: KeyPairs.map(({ KeyName }) => KeyName) };
    },
  },
};

export const findMissingLaunchResources = async (
  ec2: EC2Client,
  kind: LaunchResource,
  ids: readonly string[],
): Promise<readonly MissingResource[]> => {
  if (ids.length === 0) return [];
  const { code, page } = LOOKUPS[kind];
  const missing = new Set(ids);
  let token: string | undefined;
  do {
    const found = await page(ec2, [...ids], token);
    for (const id of found.ids) missing.delete(id ?? '');
    token = found.next || undefined;
  } while (token !== undefined);
  return [...missing].map((id) => ({
    id,
    code,
    message: `${kind.replace('-', ' ')} "${id}" does not exist or is not available`,
  }));
};
