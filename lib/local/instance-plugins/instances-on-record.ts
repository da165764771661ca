import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { GroupRecord } from '../../core/group/group-record.js';
import type { InstanceRecord } from '../../core/member/instance.js';
import { lockDirectory } from '../disk/lock-directory.js';
import { persistenceInFolder } from '../disk/persist.js';
import { persistentTables } from '../dynamodb/kept-tables.js';

/** The attributes of a group's item, or of a member's, that matter here. */
type Item = Partial<Pick<GroupRecord, 'watch' | 'status' | 'orders'> & Omit<InstanceRecord, 'id'>> & {
  readonly id?: string;
};

/**
 * Lists the plugin instances that may still exist, according to the table of a stopped local cloud. They run outside
 * the local cloud, so they outlive its folder.
 */
export const recordedPluginInstances = (state: string, table: string): readonly string[] => {
  const file = join(state, 'dynamodb.jsonl');
  // The file is not parsed unless it mentions a plugin, so that a damaged table cannot block `up --fresh`.
  if (!existsSync(file) || !/"(?:provider|instancePlugin|failsAt)"/.test(readFileSync(file, 'utf8')))
    return [];
  const unlock = lockDirectory(state);
  try {
    const tables = persistentTables({ persistence: persistenceInFolder(state) });
    const items = [...(tables.get(table)?.all() ?? [])] as readonly Item[];
    tables.close();
    return items.flatMap(linesOf);
  } finally {
    unlock();
  }
};

const linesOf = ({ id, watch, status, orders = [], provider, goneAt }: Item): readonly string[] => {
  if (provider !== undefined) return goneAt === undefined ? [`${provider.id} of ${provider.plugin}`] : [];
  if (watch === 'free' && status?.instancePlugin !== undefined)
    return [`the instances that the unwatched group "${id}" left on ${status.instancePlugin}`];
  return orders.flatMap((order) =>
    order.kind === 'launch' && order.sent ? `the instance of order ${order.id} of group "${id}"` : [],
  );
};
