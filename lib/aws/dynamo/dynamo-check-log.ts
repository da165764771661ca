import { deflateSync, inflateSync } from 'node:zlib';
import type { SweepCheckLog } from '../../core/group/check-log.js';
import type { GroupStore } from '../../ports/group-store.js';
import { HEALTH_CHECK_LOG_KEY } from './dynamo-keys.js';
import type { DynamoTable } from './dynamo-table.js';

/**
 * Stores the sweep's log of health checks. It is written each minute and billed by the KB, so it is compressed: a group with its
 * own command then takes about 40 bytes.
 */
export function dynamoHealthCheckLogStore(table: DynamoTable): Pick<GroupStore, 'checkLog' | 'putCheckLog'> {
  return {
    checkLog: async () => {
      const item = await table.get(HEALTH_CHECK_LOG_KEY, 'the log of health checks');
      if (item === undefined) return { groups: [] };
      try {
        return JSON.parse(inflateSync(Buffer.from(String(item.log), 'base64')).toString()) as SweepCheckLog;
      } catch {
        // A damaged log is replaced like a missing one.
        return { groups: [] };
      }
    },
    putCheckLog: async (log) => {
      await table.put(HEALTH_CHECK_LOG_KEY, { log: deflateSync(JSON.stringify(log)).toString('base64') });
    },
  };
}
