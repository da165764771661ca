import { deflateSync, inflateSync } from 'node:zlib';
import type { SweepCheckLog } from '../../core/group/check-log.js';
import type { GroupStore } from '../../ports/group-store.js';
import { HEALTH_CHECK_LOG_KEY } from './dynamo-keys.js';
import type { DynamoTable } from './dynamo-table.js';

/**
 * Stores the log of health checks that the periodic sweep of all groups keeps. The item is written each minute and billed by the
 * KB, so it is compressed: a group with its own health check command then takes about 40 bytes.
 */
export function dynamoHealthCheckLogStore(table: DynamoTable): Pick<GroupStore, 'checkLog' | 'putCheckLog'> {
  return {
    checkLog: async () => {
      const item = await table.get(HEALTH_CHECK_LOG_KEY, 'the log of health checks');
      if (item === undefined) return { groups: [] };
      try {
        return JSON.parse(inflateSync(Buffer.from(String(item.log), 'base64')).toString()) as SweepCheckLog;
      } catch {
        // A damaged log is read as empty, so that the next write replaces it.
        return { groups: [] };
      }
    },
    putCheckLog: async (log) => {
      await table.put(HEALTH_CHECK_LOG_KEY, { log: deflateSync(JSON.stringify(log)).toString('base64') });
    },
  };
}
