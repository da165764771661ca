import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Clock } from '../../ports/clock.js';
import { noPersistence, type StatePersistence } from '../disk/persist.js';
import type { SdkOperationHandler } from '../route-client.js';
import { failureOf } from '../service-errors.js';
import { dynaliteTables, isDynaliteFolder } from './dynalite-folder.js';
import { dynamoInProcess } from './dynamo-in-process.js';
import { persistentTables } from './kept-tables.js';

export interface LocalDynamoDb {
  /** Handles a DynamoDB call. It takes and returns plain values, as document clients do. */
  readonly answer: SdkOperationHandler;
  readonly tableName: string;
  /** Creates the table of another control plane in the same account, unless it exists. */
  createTable(name: string): Promise<void>;
  /** Refuses all later requests. */
  stop(): Promise<void>;
}

export const LOCAL_TABLE_NAME = 'holdfast';

const unavailable: SdkOperationHandler = async (operation) => {
  throw failureOf('DynamoDB')('outage', operation);
};

/** A DynamoDB whose every call fails. */
export const unavailableDynamoDb: LocalDynamoDb = {
  answer: unavailable,
  tableName: LOCAL_TABLE_NAME,
  createTable: async () => {},
  stop: async () => {},
};

/** Creates an in-process table, which is persisted if there is a folder. It imports the data of a dynalite folder. */
export function localDynamoDb(
  clock: Clock,
  persistence: StatePersistence = noPersistence,
  directory?: string,
): LocalDynamoDb {
  const before = directory === undefined ? undefined : join(directory, 'dynamodb');
  const isEarlier = before !== undefined && isDynaliteFolder(before) && !existsSync(`${before}.jsonl`);
  const tables = persistentTables({
    persistence,
    now: () => clock.now(),
    ...(isEarlier && { earlier: dynaliteTables(before) }),
  });
  // The old dynalite folder is removed, because its items are now in the new file.
  if (isEarlier) rmSync(before, { recursive: true });
  const { answer } = dynamoInProcess(tables);
  tables.create(LOCAL_TABLE_NAME);
  let current = answer;
  return {
    answer: (operation, input) => current(operation, input),
    tableName: LOCAL_TABLE_NAME,
    createTable: async (name) => tables.create(name),
    stop: async () => {
      current = unavailable;
      tables.close();
    },
  };
}
