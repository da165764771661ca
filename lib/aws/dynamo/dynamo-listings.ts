import { TABLE_KEYS } from '../../core/deployment.js';
import type { ListingProgress, ListingStore } from '../../ports/listings.js';
import { listingItemKey } from './dynamo-keys.js';
import type { DynamoTable } from './dynamo-table.js';

const LISTING_TTL_SECONDS = 2 * 3_600;

/** Stores the progress of each slow listing in an item of its own. Only a large account has such items. */
export const dynamoListings = (table: DynamoTable): ListingStore => ({
  listing: async (key) =>
    (await table.get(listingItemKey(key), 'the progress of a listing'))?.progress as
      | ListingProgress
      | undefined,
  putListing: (key, progress) =>
    table.put(listingItemKey(key), {
      progress,
      [TABLE_KEYS.ttl]: Math.ceil(progress.at / 1000) + LISTING_TTL_SECONDS,
    }),
});
