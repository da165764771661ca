import { ConditionalCheckFailedException, DynamoDBServiceException } from '@aws-sdk/client-dynamodb';
import type { SdkOperationHandler } from '../route-client.js';
import { itemSizeBytes } from './capacity.js';
import {
  type ExpressionPlaceholders,
  InvalidDynamoRequestError,
  type ItemAttributes,
  type ParsedExpression,
  parseConditionExpression,
  parseProjectionExpression,
  parseUpdateExpression,
} from './expressions.js';
import { type IndexName, type ItemMap, isIndexName, itemComparatorFor, pagingKeyOf } from './item-map.js';
import { type LocalTables, persistentTables } from './kept-tables.js';

/** The byte limits of an item, and of one Query or Scan page (Amazon DynamoDB Developer Guide, "Quotas"). */
const MAX_DYNAMO_ITEM_BYTES = 400 * 1024;
const MAX_DYNAMO_PAGE_BYTES = 1024 * 1024;

/** The supported fields of a document client's request. */
interface Request {
  readonly TableName: string;
  readonly Key: ItemAttributes;
  readonly Item: ItemAttributes;
  readonly RequestItems: Readonly<
    Record<string, readonly { readonly PutRequest: { readonly Item: ItemAttributes } }[]>
  >;
  readonly IndexName?: string;
  readonly ConsistentRead?: boolean;
  readonly ScanIndexForward?: boolean;
  readonly Limit?: number;
  readonly ExclusiveStartKey?: ItemAttributes;
  readonly ConditionExpression?: string;
  readonly KeyConditionExpression?: string;
  readonly UpdateExpression?: string;
  readonly ProjectionExpression?: string;
  readonly ExpressionAttributeNames?: Readonly<Record<string, string>>;
  readonly ExpressionAttributeValues?: ItemAttributes;
}

/** An in-process DynamoDB for tables with our key schema. */
export interface DynamoInProcess {
  /** Handles a DynamoDB call. It takes and returns unmarshalled values. */
  readonly answer: SdkOperationHandler;
  /** Creates a table, unless it exists. */
  createTable(name: string): void;
}

/** Emulates DynamoDB, with only the operations and expressions that Holdfast uses. */
export function dynamoInProcess(tables: LocalTables = persistentTables()): DynamoInProcess {
  const tableOf = (name: string): ItemMap => {
    const table = tables.get(name);
    if (table) return table;
    throw refusal('ResourceNotFoundException', `Requested resource not found: table "${name}"`);
  };
  const operations: Readonly<Record<string, (request: Request) => ItemAttributes>> = {
    GetItem: (request) => {
      const item = tableOf(request.TableName).get(request.Key);
      const { projected } = meant(request);
      return { ...(item && { Item: projected(item) }), ...read(request, item ? itemSizeBytes(item) : 0) };
    },
    PutItem: (request) => {
      const table = tableOf(request.TableName);
      const before = checked(meant(request).holds, table.get(request.Item));
      return wrote(request, [before, table.put(sized(request.Item))]);
    },
    UpdateItem: (request) => {
      const table = tableOf(request.TableName);
      const { holds, updated } = meant(request);
      const before = checked(holds, table.get(request.Key));
      const item = table.put(sized({ ...updated(before ?? {}), ...request.Key }));
      return { Attributes: item, ...wrote(request, [before, item]) };
    },
    DeleteItem: (request) => {
      const table = tableOf(request.TableName);
      const before = checked(meant(request).holds, table.get(request.Key));
      table.delete(request.Key);
      return { ...(before && { Attributes: before }), ...wrote(request, [before]) };
    },
    BatchWriteItem: ({ RequestItems }) => ({
      UnprocessedItems: {},
      ConsumedCapacity: Object.entries(RequestItems).map(([TableName, requests]) => {
        const written = requests.map(({ PutRequest: { Item } }) => {
          const table = tableOf(TableName);
          return writeUnits([table.get(Item), table.put(sized(Item))]);
        });
        return { TableName, CapacityUnits: written.reduce((sum, units) => sum + units, 0) };
      }),
    }),
    Query: (request) => {
      const table = tableOf(request.TableName);
      const index = indexOf(request);
      const { matches } = meant(request);
      // Every placeholder value is tried as a partition key, because a key condition must name its partition with one of them.
      const partitions = [...new Set(Object.values(request.ExpressionAttributeValues ?? {}))];
      return page(request, partitions.flatMap((value) => table.partition(index, value)).filter(matches));
    },
    Scan: (request) => page(request, tableOf(request.TableName).all()),
  };
  return {
    createTable: tables.create,
    answer: async (operation, input) => {
      const answered = operations[operation];
      if (!answered) throw refusal('UnknownOperationException', `"${operation}" is not answered in process`);
      try {
        return answered(input as Request);
      } catch (error) {
        if (error instanceof InvalidDynamoRequestError) throw refusal('ValidationException', error.message);
        throw error;
      }
    },
  };
}

const refusal = (name: string, message: string): DynamoDBServiceException =>
  new DynamoDBServiceException({ name, message, $fault: 'client', $metadata: { httpStatusCode: 400 } });

/**
 * Parses a request's expressions with its placeholders.
 * @throws {InvalidDynamoRequestError} when a placeholder is missing or unused.
 */
function meant(request: Request) {
  const given: ExpressionPlaceholders = {
    names: request.ExpressionAttributeNames ?? {},
    values: request.ExpressionAttributeValues ?? {},
  };
  const used = new Set<string>();
  const parsed = <Meaning>(
    text: string | undefined,
    parse: (text: string) => ParsedExpression<Meaning>,
  ): Meaning | undefined => {
    if (text === undefined) return undefined;
    const { mean, uses } = parse(text);
    for (const use of uses) used.add(use);
    return mean;
  };
  const condition = parsed(request.ConditionExpression, parseConditionExpression);
  const keys = parsed(request.KeyConditionExpression, parseConditionExpression);
  const update = parsed(request.UpdateExpression, parseUpdateExpression);
  const projection = parsed(request.ProjectionExpression, parseProjectionExpression);
  const named = new Set([...Object.keys(given.names), ...Object.keys(given.values)]);
  for (const use of used)
    if (!named.has(use)) throw new InvalidDynamoRequestError(`"${use}" is used and not defined`);
  for (const name of named)
    if (!used.has(name)) throw new InvalidDynamoRequestError(`"${name}" is defined and not used`);
  return {
    holds: (item: ItemAttributes) => condition?.(item, given) ?? true,
    matches: (item: ItemAttributes) => keys?.(item, given) ?? true,
    updated: (item: ItemAttributes) => update?.(item, given) ?? item,
    projected: (item: ItemAttributes) => projection?.(item, given) ?? item,
  };
}

/**
 * Checks a condition against an item, and returns the item unchanged.
 * @throws {ConditionalCheckFailedException}
 */
function checked(
  holds: (item: ItemAttributes) => boolean,
  item: ItemAttributes | undefined,
): ItemAttributes | undefined {
  if (holds(item ?? {})) return item;
  throw new ConditionalCheckFailedException({
    message: 'The conditional request failed',
    $metadata: { httpStatusCode: 400 },
  });
}

function sized(item: ItemAttributes): ItemAttributes {
  if (itemSizeBytes(item) <= MAX_DYNAMO_ITEM_BYTES) return item;
  throw new InvalidDynamoRequestError('Item size has exceeded the maximum allowed size');
}

function indexOf({ IndexName = 'table' }: Request): IndexName {
  if (isIndexName(IndexName)) return IndexName;
  throw new InvalidDynamoRequestError(`The table does not have the index "${IndexName}"`);
}

function page(request: Request, found: readonly ItemAttributes[]): ItemAttributes {
  const { Limit = Number.POSITIVE_INFINITY, ExclusiveStartKey: start, ScanIndexForward = true } = request;
  const index = indexOf(request);
  const forward = itemComparatorFor(index);
  const order: typeof forward = (one, other) =>
    ScanIndexForward ? forward(one, other) : forward(other, one);
  const shown: ItemAttributes[] = [];
  let bytes = 0;
  for (const item of [...found].sort(order)) {
    if (start && order(item, start) <= 0) continue;
    if (shown.length >= Limit || bytes >= MAX_DYNAMO_PAGE_BYTES) break;
    shown.push(item);
    bytes += itemSizeBytes(item);
  }
  const last = shown.at(-1);
  const isFull = shown.length >= Limit || bytes >= MAX_DYNAMO_PAGE_BYTES;
  const { projected } = meant(request);
  return {
    Items: shown.map(projected),
    Count: shown.length,
    ScannedCount: shown.length,
    ...(last && isFull && { LastEvaluatedKey: pagingKeyOf(last, index) }),
    ...read(request, bytes),
  };
}

const read = ({ TableName, ConsistentRead }: Request, bytes: number): ItemAttributes => ({
  ConsumedCapacity: {
    TableName,
    CapacityUnits: Math.max(1, Math.ceil(bytes / 4096)) * (ConsistentRead ? 1 : 0.5),
  },
});

/** A write is charged for the larger of the old and the new item. */
const writeUnits = (items: readonly (ItemAttributes | undefined)[]): number =>
  Math.max(1, ...items.map((item) => (item ? Math.ceil(itemSizeBytes(item) / 1024) : 1)));

const wrote = ({ TableName }: Request, items: readonly (ItemAttributes | undefined)[]): ItemAttributes => ({
  ConsumedCapacity: { TableName, CapacityUnits: writeUnits(items) },
});
