import { z } from 'zod';
import { partitionOf } from '../../lib/core/base/partition.js';
import { signedPost } from './signed-post.js';

/** The region of the Price List API's endpoint, and of the price that a plan states. */
const REGION = 'us-east-1';

const page = z.object({ PriceList: z.array(z.string()) });
const dimension = z.object({ unit: z.string(), pricePerUnit: z.object({ USD: z.string() }) });
const product = z.object({
  terms: z.object({
    OnDemand: z.record(z.string(), z.object({ priceDimensions: z.record(z.string(), dimension) })),
  }),
});

/** The on-demand prices in a response of GetProducts, such as `$0.05 per GB-Mo`. */
const pricesIn = (response: string): string =>
  page
    .parse(JSON.parse(response))
    .PriceList.flatMap((text) => Object.values(product.parse(JSON.parse(text)).terms.OnDemand))
    .flatMap(({ priceDimensions }) => Object.values(priceDimensions))
    .map(({ unit, pricePerUnit }) => `$${Number(pricePerUnit.USD)} per ${unit}`)
    .join(', ') || 'not listed';

/**
 * Reads the list price of the standard tier of snapshots in us-east-1, whose usage types have no prefix (Price List API Reference,
 * GetProducts). @returns `undefined` in another partition, whose credentials that endpoint does not know.
 */
export async function snapshotPrice(region: string, env: NodeJS.ProcessEnv): Promise<string | undefined> {
  if (partitionOf(region).name !== 'aws') return undefined;
  const fields = { regionCode: REGION, productFamily: 'Storage Snapshot', usagetype: 'EBS:SnapshotUsage' };
  const Filters = Object.entries(fields).map(([Field, Value]) => ({ Type: 'TERM_MATCH', Field, Value }));
  const headers = {
    'content-type': 'application/x-amz-json-1.1',
    'x-amz-target': 'AWSPriceListService.GetProducts',
  };
  const body = JSON.stringify({ ServiceCode: 'AmazonEC2', FormatVersion: 'aws_v1', Filters });
  const service = { signingName: 'pricing', endpointPrefix: 'api.pricing', region: REGION };
  return pricesIn(await signedPost({ operation: 'GetProducts', ...service, headers, body }, env));
}
