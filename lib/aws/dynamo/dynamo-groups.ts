import { ConflictError } from '../../core/base/errors.js';
import type { GroupId } from '../../core/base/ids.js';
import { TABLE_KEYS } from '../../core/deployment.js';
import { changesSharedField } from '../../core/group/fields.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { trimToItemLimits } from '../../core/group/item-size.js';
import type { GroupStore, GroupWriteCondition } from '../../ports/group-store.js';
import { damagedItemErrorOf, REQUIRED_SUMMARY_ATTRIBUTES } from './dynamo-damage.js';
import { isConditionFailure } from './dynamo-errors.js';
import {
  groupAttributes,
  groupFromItem,
  SUMMARY_PROJECTION,
  summaryFromItem,
  WRITE_ID_ATTRIBUTES,
} from './dynamo-items.js';
import { GROUP_LIST_INDEX_SHARDS, groupKey } from './dynamo-keys.js';
import type { AttributeUpdate, DynamoTable, TableItem, WriteCondition } from './dynamo-table.js';

type Expected = GroupWriteCondition & { readonly revision?: number };

type Groups = Pick<GroupStore, 'read' | 'list' | 'create' | 'takeLease' | 'update' | 'command' | 'wake'>;

/**
 * Reads and writes each group's `GROUP` item. Every write is one conditional update that carries a unique write ID, and the item is
 * read back if the condition fails. If it has that ID, the write has succeeded: an earlier attempt's response was lost, and the
 * SDK's retry conflicted with it.
 */
export function dynamoGroups(table: DynamoTable, writeId: () => string): Groups {
  const what = (id: GroupId) => `group "${id}"`;

  /**
   * Applies a conditional update to a group's item.
   * @returns the item after the write, or the current item with `won: false` if another writer came first.
   */
  const written = async (
    id: GroupId,
    idAttribute: string,
    attributes: AttributeUpdate,
    condition: WriteCondition,
  ): Promise<{ readonly won: boolean; readonly item: TableItem | undefined }> => {
    const own = writeId();
    const withId = { ...attributes, set: { ...attributes.set, [idAttribute]: own } };
    try {
      return { won: true, item: await table.update(groupKey(id), withId, present(condition, table)) };
    } catch (error) {
      if (!isConditionFailure(error)) throw error;
      const item = await table.get(groupKey(id), what(id));
      return { won: item?.[idAttribute] === own, item };
    }
  };

  const guarded = async (
    id: GroupId,
    idAttribute: string,
    attributes: AttributeUpdate,
    guard: Expected,
  ): Promise<GroupRecord> => {
    const { won, item } = await written(id, idAttribute, attributes, guardCondition(guard));
    if (won && item) return groupFromItem(item);
    throw new ConflictError(item ? changed(id, guard, item) : `no ${what(id)}`);
  };

  return {
    read: async (id) => {
      const item = await table.get(groupKey(id), what(id));
      return item && groupFromItem(item);
    },
    list: async (onDamaged) => {
      const shards = await Promise.all(
        GROUP_LIST_INDEX_SHARDS.map(async (shard) => {
          const items: TableItem[] = [];
          const pages = table.query(
            {
              IndexName: TABLE_KEYS.listIndex,
              KeyConditionExpression: '#shard = :shard',
              ProjectionExpression: SUMMARY_PROJECTION.ProjectionExpression,
              ExpressionAttributeNames: { '#shard': TABLE_KEYS.listShard, ...SUMMARY_PROJECTION.names },
              ExpressionAttributeValues: { ':shard': shard },
            },
            'a group of the list',
            'skip',
          );
          for await (const page of pages) items.push(...page);
          return items;
        }),
      );
      return shards
        .flat()
        .filter((item) => {
          const id = item[TABLE_KEYS.listId] as GroupId;
          const damage = damagedItemErrorOf({ ...groupKey(id) }, REQUIRED_SUMMARY_ATTRIBUTES, item);
          if (damage) onDamaged?.(id, damage);
          return damage === undefined;
        })
        .map(summaryFromItem)
        .sort((a, b) => (a.id < b.id ? -1 : 1));
    },
    create: async (record) => {
      const own = writeId();
      const item = {
        ...record,
        ...groupAttributes(record.id, trimToItemLimits(record)),
        [WRITE_ID_ATTRIBUTES.user]: own,
      };
      try {
        await table.put(groupKey(record.id), item, ABSENT);
      } catch (error) {
        if (!isConditionFailure(error)) throw error;
        const stored = await table.get(groupKey(record.id), what(record.id));
        if (stored?.[WRITE_ID_ATTRIBUTES.user] !== own)
          throw new ConflictError(`${what(record.id)} is there already`);
      }
    },
    takeLease: async (id, lease, now) => {
      const { won, item } = await written(
        id,
        WRITE_ID_ATTRIBUTES.holder,
        { set: { lease }, raise: ['fence'], copy: { seen: 'wake' } },
        {
          text: '(attribute_not_exists(#lease) OR #lease.#until <= :now)',
          names: { '#lease': 'lease', '#until': 'until' },
          values: { ':now': now },
        },
      );
      return won && item ? groupFromItem(item) : undefined;
    },
    update: (id, change, guard) => guarded(id, WRITE_ID_ATTRIBUTES.holder, changing(id, change, []), guard),
    command: (id, { basedOn, ...change }, guard) =>
      guarded(id, WRITE_ID_ATTRIBUTES.user, changing(id, change, ['intent', 'wake']), {
        ...guard,
        revision: basedOn,
      }),
    wake: async (id) => {
      const unseen: WriteCondition = { text: '#wake = #seen', names: { '#wake': 'wake', '#seen': 'seen' } };
      return (await written(id, WRITE_ID_ATTRIBUTES.waker, { raise: ['wake'] }, unseen)).won;
    },
  };
}

const changing = (id: GroupId, change: Partial<GroupRecord>, raise: readonly string[]): AttributeUpdate => ({
  set: groupAttributes(id, trimToItemLimits(change)),
  raise: changesSharedField(change) ? [...raise, 'edition'] : raise,
});

const ABSENT: WriteCondition = { text: 'attribute_not_exists(#pk)', names: { '#pk': TABLE_KEYS.partition } };

/** Adds the condition that the item exists, with a schema version that this code supports. */
const present = (condition: WriteCondition, table: DynamoTable): WriteCondition => ({
  text: [`#schemaVersion <= :schemaVersion`, condition.text].filter(Boolean).join(' AND '),
  names: { ...condition.names, '#schemaVersion': 'schemaVersion' },
  values: { ...condition.values, ':schemaVersion': table.schemaVersion },
});

const COUNTERS = ['fence', 'intent', 'wake', 'edition', 'revision'] as const;

const guardCondition = (guard: Expected): WriteCondition => {
  const asked = COUNTERS.filter((counter) => guard[counter] !== undefined);
  const holds = (counter: keyof Expected): string => {
    const isEqual = `#${counter} = :${counter}`;
    return guard[counter] === 0 ? `(attribute_not_exists(#${counter}) OR ${isEqual})` : isEqual;
  };
  return {
    text: asked.map(holds).join(' AND '),
    names: Object.fromEntries(asked.map((counter) => [`#${counter}`, counter])),
    values: Object.fromEntries(asked.map((counter) => [`:${counter}`, guard[counter]])),
  };
};

const changed = (id: GroupId, guard: Expected, item: TableItem): string => {
  const differing = COUNTERS.filter(
    (counter) => guard[counter] !== undefined && (item[counter] ?? 0) !== guard[counter],
  );
  const words = differing.map((counter) => `${counter} is ${String(item[counter])}, was ${guard[counter]}`);
  return `group "${id}" changed: ${words.join(', ') || 'and changed back'}`;
};
