import {
  BatchWriteCommand,
  DeleteCommand,
  type DynamoDBDocumentClient,
  GetCommand,
  PutCommand,
  paginateQuery,
  type QueryCommandInput,
  UpdateCommand,
} from '@aws-sdk/lib-dynamodb';
import { DamagedItemError, ThrottledError } from '../../core/base/errors.js';
import { splitIntoChunks } from '../../core/base/in-flight.js';
import { missingTableError, newerSchemaError, translateDynamoError } from './dynamo-errors.js';
import type { TableKey } from './dynamo-keys.js';

export type TableItem = Readonly<Record<string, unknown>>;

/**
 * An update of named attributes. `undefined` removes one, `raise` increments one (from 0 if absent), and `copy` takes
 * another attribute's previous value.
 */
export interface AttributeUpdate {
  readonly set?: TableItem;
  /** Sets attributes only if the item lacks them. */
  readonly setOnce?: TableItem;
  readonly raise?: readonly string[];
  /** Adds to numbers that the item has. */
  readonly add?: Readonly<Record<string, number>>;
  readonly copy?: Readonly<Record<string, string>>;
}

/** A condition expression with its placeholders. */
export interface WriteCondition {
  readonly text: string;
  readonly names: Readonly<Record<string, string>>;
  readonly values?: TableItem;
}

/** BatchWriteItem's limit, and the attempts for unprocessed items before the table counts as throttled. */
const BATCH = 25;
const BATCH_TRIES = 4;

/** Item-level access to the table. All errors except a failed condition go through `translateDynamoError`. */
export interface DynamoTable {
  readonly schemaVersion: number;
  /** Reads an item with strong consistency. */
  get(key: TableKey, what: string): Promise<TableItem | undefined>;
  put(key: TableKey, item: TableItem, condition?: WriteCondition): Promise<void>;
  /** @returns the item as it is after the update. */
  update(key: TableKey, attributes: AttributeUpdate, condition: WriteCondition): Promise<TableItem>;
  delete(key: TableKey, condition: WriteCondition): Promise<void>;
  /** Writes unconditionally, in batches. The keys must be unique. */
  putAll(items: readonly (TableItem & TableKey)[]): Promise<void>;
  /** Reads pages on demand. `newer` decides whether an item with a newer schema throws or is skipped. */
  query(
    input: Omit<QueryCommandInput, 'TableName'>,
    what: string,
    newer?: 'refuse' | 'skip',
  ): AsyncGenerator<readonly TableItem[]>;
}

export function dynamoTable(
  documents: DynamoDBDocumentClient,
  table: string,
  schemaVersion: number,
): DynamoTable {
  const isUnderstood = (item: TableItem): boolean =>
    typeof item.schemaVersion === 'number' && item.schemaVersion <= schemaVersion;
  const understood = (item: TableItem, what: string): TableItem => {
    if (isUnderstood(item)) return item;
    if (typeof item.schemaVersion !== 'number' && String(item.pk).startsWith('GROUP#'))
      throw new DamagedItemError(item, 'it has no schema version');
    throw newerSchemaError(what, item.schemaVersion, schemaVersion);
  };
  const translated = async <T>(call: Promise<T>): Promise<T> => {
    try {
      return await call;
    } catch (error) {
      throw missingTableError(error, table) ?? translateDynamoError(error);
    }
  };

  return {
    schemaVersion,
    get: async (Key, what) => {
      const { Item: item } = await translated(
        documents.send(new GetCommand({ TableName: table, Key, ConsistentRead: true })),
      );
      return item && understood(item, what);
    },
    put: async (key, item, condition) => {
      const Item = { schemaVersion, ...item, ...key };
      await translated(documents.send(new PutCommand({ TableName: table, Item, ...conditional(condition) })));
    },
    update: async (Key, attributes, condition) => {
      const { Attributes: item } = await translated(
        documents.send(new UpdateCommand({ TableName: table, Key, ...updating(attributes, condition) })),
      );
      return item ?? {};
    },
    delete: async (Key, condition) => {
      await translated(
        documents.send(new DeleteCommand({ TableName: table, Key, ...conditional(condition) })),
      );
    },
    putAll: async (items) => {
      for (const batch of splitIntoChunks(items, BATCH)) {
        let left: { PutRequest: { Item: Record<string, unknown> } }[] = batch.map((item) => ({
          PutRequest: { Item: { schemaVersion, ...item } },
        }));
        for (let tries = 0; left.length > 0; tries++) {
          if (tries === BATCH_TRIES)
            throw new ThrottledError(`the table left ${left.length} items unwritten`);
          const { UnprocessedItems } = await translated(
            documents.send(new BatchWriteCommand({ RequestItems: { [table]: left } })),
          );
          left = (UnprocessedItems?.[table] ?? []).flatMap(({ PutRequest }) =>
            PutRequest?.Item ? [{ PutRequest: { Item: PutRequest.Item } }] : [],
          );
        }
      }
    },
    query: async function* (input, what, newer = 'refuse') {
      const pages = paginateQuery({ client: documents }, { TableName: table, ...input });
      try {
        for await (const page of pages) {
          const items: readonly TableItem[] = page.Items ?? [];
          yield items
            .filter((item) => newer === 'refuse' || isUnderstood(item))
            .map((item) => understood(item, what));
        }
      } catch (error) {
        throw missingTableError(error, table) ?? translateDynamoError(error);
      }
    },
  };
}

const conditional = (condition: WriteCondition | undefined) =>
  condition
    ? {
        ConditionExpression: condition.text,
        ExpressionAttributeNames: { ...condition.names },
        ...(condition.values ? { ExpressionAttributeValues: { ...condition.values } } : {}),
      }
    : {};

/**
 * Builds the expressions of an UpdateItem call. Every name and value gets a placeholder, because many attribute names are reserved
 * words.
 */
function updating(attributes: AttributeUpdate, condition: WriteCondition) {
  const names: Record<string, string> = { ...condition.names };
  const values: Record<string, unknown> = { ...condition.values };
  const set: string[] = [];
  const remove: string[] = [];
  const name = (attribute: string): string => {
    names[`#${attribute}`] = attribute;
    return `#${attribute}`;
  };
  const value = (attribute: string, given: unknown): string => {
    values[`:set_${attribute}`] = given;
    return `:set_${attribute}`;
  };
  for (const [attribute, given] of Object.entries(attributes.set ?? {})) {
    if (given === undefined) remove.push(name(attribute));
    else set.push(`${name(attribute)} = ${value(attribute, given)}`);
  }
  for (const [attribute, given] of Object.entries(attributes.setOnce ?? {})) {
    if (given === undefined) continue;
    set.push(`${name(attribute)} = if_not_exists(${name(attribute)}, ${value(attribute, given)})`);
  }
  for (const attribute of attributes.raise ?? []) {
    values[':one'] = 1;
    values[':zero'] = 0;
    set.push(`${name(attribute)} = if_not_exists(${name(attribute)}, :zero) + :one`);
  }
  for (const [attribute, amount] of Object.entries(attributes.add ?? {})) {
    set.push(`${name(attribute)} = ${name(attribute)} + ${value(attribute, amount)}`);
  }
  for (const [attribute, from] of Object.entries(attributes.copy ?? {})) {
    set.push(`${name(attribute)} = ${name(from)}`);
  }
  return {
    UpdateExpression: [
      set.length ? `SET ${set.join(', ')}` : '',
      remove.length ? `REMOVE ${remove.join(', ')}` : '',
    ]
      .filter(Boolean)
      .join(' '),
    ConditionExpression: condition.text,
    ExpressionAttributeNames: names,
    ...(Object.keys(values).length > 0 ? { ExpressionAttributeValues: values } : {}),
    ReturnValues: 'ALL_NEW' as const,
  };
}
