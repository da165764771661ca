import { TABLE_KEYS } from '../../core/deployment.js';
import type { GroupStore } from '../../ports/group-store.js';
import { detachedSetsItemKey } from './dynamo-keys.js';
import type { DynamoTable } from './dynamo-table.js';

/** A pet that stays down for longer only gets another set. */
const DETACHED_SETS_TTL_SECONDS = 30 * 86_400;

/** Stores the snapshot sets of a group's pets without an instance, in its `DETACHED` item. */
export const dynamoDetachedSets = (
  table: DynamoTable,
): Pick<GroupStore, 'detachedSets' | 'putDetachedSets'> => ({
  detachedSets: async (group) => {
    const item = await table.get(detachedSetsItemKey(group), `the snapshots of group "${group}"`);
    return Array.isArray(item?.sets) ? item.sets : [];
  },
  putDetachedSets: (group, sets) => {
    const newest = Math.max(0, ...sets.map(({ triedAt }) => triedAt));
    const expiresAt = Math.ceil(newest / 1000) + DETACHED_SETS_TTL_SECONDS;
    return table.put(detachedSetsItemKey(group), { sets, [TABLE_KEYS.ttl]: expiresAt });
  },
});
