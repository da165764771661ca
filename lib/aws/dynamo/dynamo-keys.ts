import type { GroupId } from '../../core/base/ids.js';
import type { RateLimit } from '../../core/base/rate-limit.js';
import { TABLE_KEYS } from '../../core/deployment.js';

export interface TableKey {
  readonly pk: string;
  readonly sk: string;
}

const partition = (id: GroupId): string => `GROUP#${id}`;

export const GROUP_SORT_KEY = 'GROUP';
export const INSTANCE_KEY_PREFIX = 'INSTANCE#';
export const ROLLOUT_KEY_PREFIX = 'ROLLOUT#';
export const EVENT_KEY_PREFIX = 'EVENT#';
/** A sort key that comes after every `EVENT#…` key and before all other keys, because `$` follows `#` in ASCII. */
export const SORT_KEY_AFTER_EVENTS = 'EVENT$';

export const groupKey = (id: GroupId): TableKey => ({ pk: partition(id), sk: GROUP_SORT_KEY });
export const specKey = (id: GroupId, hash: string): TableKey => ({ pk: partition(id), sk: `SPEC#${hash}` });
export const launchItemKey = (id: GroupId, hash: string): TableKey => ({
  pk: partition(id),
  sk: `LAUNCH#${hash}`,
});
export const instanceKey = (id: GroupId, instance: string): TableKey => ({
  pk: partition(id),
  sk: `${INSTANCE_KEY_PREFIX}${instance}`,
});
/** The key of a rollout's item. The number is padded, so that keys sort numerically. */
export const rolloutKey = (id: GroupId, number: number): TableKey => ({
  pk: partition(id),
  sk: `${ROLLOUT_KEY_PREFIX}${String(number).padStart(10, '0')}`,
});
export const loadProfileItemKey = (id: GroupId, key: string): TableKey => ({
  pk: partition(id),
  sk: `PROFILE#${key}`,
});
export const slowHealthChecksItemKey = (id: GroupId): TableKey => ({ pk: partition(id), sk: 'LATE' });
export const detachedSetsItemKey = (id: GroupId): TableKey => ({ pk: partition(id), sk: 'DETACHED' });
export const eventKey = (id: GroupId, key: string): TableKey => ({
  pk: partition(id),
  sk: `${EVENT_KEY_PREFIX}${key}`,
});
/** The key of a shared rate limit's DynamoDB item. The item counts time in intervals of `everyMs`, so each rate needs its own item. */
export const rateLimitItemKey = ({ name, everyMs }: RateLimit): TableKey => ({
  pk: `LINE#${name}`,
  sk: `LINE#${everyMs}`,
});
export const listingItemKey = (key: string): TableKey => ({ pk: `LISTING#${key}`, sk: 'LISTING' });
export const FLEET_KEY: TableKey = { pk: 'FLEET', sk: 'FLEET' };
/**
 * The key of the item with the fleet's `seenAt` time. That time is written every minute, so it is kept apart from the fleet's main
 * item, which users' commands change.
 */
export const FLEET_LAST_OBSERVED_KEY: TableKey = { pk: 'FLEET', sk: 'SEEN' };
export const TRUSTED_SIGNERS_KEY: TableKey = { pk: 'FLEET', sk: 'TRUST' };
export const HEALTH_CHECK_LOG_KEY: TableKey = { pk: 'FLEET', sk: 'CHECKS' };
export const UNFINISHED_COMMITS_KEY: TableKey = { pk: 'COMMITS', sk: 'COMMITS' };

export const GROUP_LIST_INDEX_SHARDS: readonly string[] = Array.from(
  { length: TABLE_KEYS.listShards },
  (_, shard) => `LIST#${shard}`,
);

/** Returns a group's shard of the list index, by the FNV-1a hash of its ID. Never change it: the shard is stored. */
export function listShardOfGroup(id: GroupId): string {
  let hash = 0x811c9dc5;
  for (const character of Buffer.from(id)) hash = Math.imul(hash ^ character, 0x01000193) >>> 0;
  return `LIST#${hash % TABLE_KEYS.listShards}`;
}
