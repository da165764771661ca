import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { unmarshall } from '@aws-sdk/util-dynamodb';
import { readLevelDb } from '../leveldb/read-leveldb.js';
import type { TableChange } from './kept-tables.js';

/** Whether a folder has the tables as dynalite's LevelDB database, as releases up to 0.1.0 stored them. */
export const isDynaliteFolder = (directory: string): boolean => existsSync(join(directory, 'CURRENT'));

/**
 * Reads the tables of dynalite 4.0.0. Its keys are `table~NAME` and `item-NAME~…`, and its values are JSON. Indexes are
 * rebuilt from the items.
 * @throws when the folder is damaged.
 */
export function* dynaliteTables(directory: string): Generator<TableChange> {
  for (const [key, value] of readLevelDb(directory)) {
    const [, made, table] = /^(?:table~(.+)|item-([^~]+)~.*)$/s.exec(key) ?? [];
    if (made !== undefined) yield { table: made };
    if (table !== undefined) yield { table, put: unmarshall(JSON.parse(value.toString())) };
  }
}
