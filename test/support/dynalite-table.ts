import { Server } from 'node:http';
import { createRequire } from 'node:module';
import type { AddressInfo } from 'node:net';
import {
  CreateTableCommand,
  type CreateTableCommandInput,
  DynamoDBClient,
  waitUntilTableExists,
} from '@aws-sdk/client-dynamodb';
import {
  BatchWriteCommand,
  DeleteCommand,
  GetCommand,
  PutCommand,
  QueryCommand,
  ScanCommand,
  UpdateCommand,
} from '@aws-sdk/lib-dynamodb';
import { documentClient } from '../../lib/aws/clients.js';
import { TABLE_KEYS } from '../../lib/core/deployment.js';
import { LOCAL_TABLE_NAME, type LocalDynamoDb } from '../../lib/local/dynamodb/local-dynamodb.js';

/** Dynalite has no types of its own. */
const dynalite: (options: { createTableMs: number; path?: string }) => Server = createRequire(
  import.meta.url,
)('dynalite');

export interface DynaliteTable {
  readonly client: DynamoDBClient;
  readonly table: string;
  readonly endpoint: string;
  /** One more with the same keys. */
  create(name: string): Promise<void>;
  close(): Promise<void>;
}

/** The table with its keys and indexes, for `CreateTable`. */
export const tableDefinition = (table: string): CreateTableCommandInput => ({
  TableName: table,
  BillingMode: 'PAY_PER_REQUEST',
  AttributeDefinitions: [
    TABLE_KEYS.partition,
    TABLE_KEYS.sort,
    TABLE_KEYS.listShard,
    TABLE_KEYS.listId,
    TABLE_KEYS.instanceId,
  ].map((AttributeName) => ({ AttributeName, AttributeType: 'S' })),
  KeySchema: [
    { AttributeName: TABLE_KEYS.partition, KeyType: 'HASH' },
    { AttributeName: TABLE_KEYS.sort, KeyType: 'RANGE' },
  ],
  GlobalSecondaryIndexes: [
    {
      IndexName: TABLE_KEYS.listIndex,
      KeySchema: [
        { AttributeName: TABLE_KEYS.listShard, KeyType: 'HASH' },
        { AttributeName: TABLE_KEYS.listId, KeyType: 'RANGE' },
      ],
      Projection: { ProjectionType: 'ALL' },
    },
    {
      IndexName: TABLE_KEYS.instanceIndex,
      KeySchema: [{ AttributeName: TABLE_KEYS.instanceId, KeyType: 'HASH' }],
      Projection: { ProjectionType: 'ALL' },
    },
  ],
});

/** A fresh DynamoDB in a folder or in memory, spoken to over HTTP by a real client. */
export async function dynaliteTable(table = 'holdfast-test', path?: string): Promise<DynaliteTable> {
  const server = dynalite({ createTableMs: 0, ...(path !== undefined && { path }) });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const endpoint = `http://127.0.0.1:${port}`;
  const client = new DynamoDBClient({
    endpoint,
    region: 'eu-west-1',
    credentials: { accessKeyId: 'local', secretAccessKey: 'local' },
  });
  const create = async (name: string) => {
    await client.send(new CreateTableCommand(tableDefinition(name)));
    await waitUntilTableExists({ client, maxWaitTime: 10, minDelay: 1, maxDelay: 1 }, { TableName: name });
  };
  await create(table);
  return {
    client,
    table,
    endpoint,
    create,
    close: async () => {
      client.destroy();
      // Without its own end of the database, which throws at what is still being answered.
      await new Promise<void>((resolve) => Server.prototype.close.call(server, () => resolve()));
    },
  };
}

const COMMANDS = {
  GetItem: GetCommand,
  PutItem: PutCommand,
  UpdateItem: UpdateCommand,
  DeleteItem: DeleteCommand,
  BatchWriteItem: BatchWriteCommand,
  Query: QueryCommand,
  Scan: ScanCommand,
};

/** A local cloud's DynamoDB that somebody else wrote, with the whole way there and back. */
export async function dynaliteForCloud(): Promise<LocalDynamoDb> {
  const { client, create, table, close } = await dynaliteTable(LOCAL_TABLE_NAME);
  const documents = documentClient(client);
  const made = new Set([table]);
  return {
    answer: async (operation, input) => {
      const Command = COMMANDS[operation as keyof typeof COMMANDS];
      return documents.send(new Command(input as never) as GetCommand);
    },
    tableName: table,
    createTable: async (name) => {
      if (!made.has(name)) await create(name);
      made.add(name);
    },
    stop: close,
  };
}
