import { TABLE_KEYS } from '../../core/deployment.js';
import type { GroupStore } from '../../ports/group-store.js';
import { slowHealthChecksItemKey } from './dynamo-keys.js';
import type { DynamoTable } from './dynamo-table.js';

const LATE_COMMANDS_TTL_SECONDS = 3_600;

/**
 * Stores a group's health check commands that did not finish in time, in its `LATE` item. The item exists only after a check was
 * slow or lost.
 */
export function dynamoSlowHealthCheckStore(
  table: DynamoTable,
): Pick<GroupStore, 'putLateCommands' | 'lateCommands'> {
  return {
    putLateCommands: (group, commands) => {
      const newest = Math.max(0, ...commands.map(({ sentAt }) => sentAt));
      return table.putAll([
        {
          ...slowHealthChecksItemKey(group),
          commands,
          [TABLE_KEYS.ttl]: Math.ceil(newest / 1000) + LATE_COMMANDS_TTL_SECONDS,
        },
      ]);
    },
    lateCommands: async (group) => {
      const item = await table.get(
        slowHealthChecksItemKey(group),
        `the unfinished checks of group "${group}"`,
      );
      return Array.isArray(item?.commands) ? item.commands : [];
    },
  };
}
