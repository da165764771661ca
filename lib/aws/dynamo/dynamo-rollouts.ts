import { TABLE_KEYS } from '../../core/deployment.js';
import type { Rollout } from '../../core/rollout.js';
import type { GroupStore } from '../../ports/group-store.js';
import { isConditionFailure, newerSchemaError } from './dynamo-errors.js';
import { groupKey, ROLLOUT_KEY_PREFIX, rolloutKey } from './dynamo-keys.js';
import type { DynamoTable, TableItem } from './dynamo-table.js';
import { absentOrSupportedSchema } from './schema-version-condition.js';

/** The `ROLLOUT#` items hold finished rollouts. Writes are idempotent. */
export function dynamoRollouts(table: DynamoTable): Pick<GroupStore, 'putRollout' | 'rollouts'> {
  return {
    putRollout: async (group, rollout) => {
      try {
        const key = rolloutKey(group, rollout.number);
        await table.put(key, { rollout }, absentOrSupportedSchema(table.schemaVersion));
      } catch (error) {
        if (!isConditionFailure(error)) throw error;
        throw newerSchemaError(`rollout ${rollout.number} of group "${group}"`, 'newer', table.schemaVersion);
      }
    },
    rollouts: async (group, limit) => {
      const items: TableItem[] = [];
      const pages = table.query(
        {
          KeyConditionExpression: '#pk = :pk AND begins_with(#sk, :prefix)',
          ExpressionAttributeNames: { '#pk': TABLE_KEYS.partition, '#sk': TABLE_KEYS.sort },
          ExpressionAttributeValues: { ':pk': groupKey(group).pk, ':prefix': ROLLOUT_KEY_PREFIX },
          ConsistentRead: true,
          ScanIndexForward: false,
          Limit: limit,
        },
        `a rollout of group "${group}"`,
      );
      for await (const page of pages) {
        items.push(...page);
        if (items.length >= limit) break;
      }
      return items.slice(0, limit).map((item) => item.rollout as Rollout);
    },
  };
}
