import { TABLE_KEYS } from '../../core/deployment.js';
import type { GroupEvent } from '../../core/group/group-event.js';
import type { GroupStore } from '../../ports/group-store.js';
import { isConditionFailure } from './dynamo-errors.js';
import { EVENT_KEY_PREFIX, eventKey, groupKey, SORT_KEY_AFTER_EVENTS } from './dynamo-keys.js';
import type { DynamoTable, TableItem } from './dynamo-table.js';

/** How long an event can be read; DynamoDB removes it some days after. */
const EVENT_TTL_SECONDS = 30 * 24 * 3600;

/** The most events that one query reads. */
const MAX_EVENTS_PER_QUERY = 1000;

const itemOf = (event: GroupEvent): TableItem => ({
  ...event,
  [TABLE_KEYS.ttl]: Math.ceil(event.time / 1000) + EVENT_TTL_SECONDS,
});

/** Stores a group's events as `EVENT#` items. A key always identifies the same event, so unconditional batch writes are safe. */
export function dynamoEvents(
  table: DynamoTable,
  writeId: () => string,
): Pick<GroupStore, 'putEvents' | 'putEventOnce' | 'events'> {
  return {
    putEvents: (events) => {
      const byKey = new Map(events.map((event) => [`${event.group} ${event.key}`, event]));
      return table.putAll(
        [...byKey.values()].map((event) => ({
          ...itemOf(event),
          ...eventKey(event.group, event.key),
        })),
      );
    },
    putEventOnce: async (event) => {
      const key = eventKey(event.group, event.key);
      const write = writeId();
      try {
        await table.put(key, { ...itemOf(event), write }, ABSENT);
        return true;
      } catch (error) {
        if (!isConditionFailure(error)) throw error;
        // The write has succeeded if the existing item has this call's write ID: an earlier SDK attempt then wrote it, and its
        // response was lost.
        return (await table.get(key, `an event of group "${event.group}"`))?.write === write;
      }
    },
    events: async (id, { after, before, limit, now }) => {
      const { pk } = groupKey(id);
      const found: GroupEvent[] = [];
      const pages = table.query(
        {
          ...range('#sk BETWEEN :from AND :to', {
            ':pk': pk,
            ':from': `${EVENT_KEY_PREFIX}${after ?? ''}`,
            ':to': before === undefined ? SORT_KEY_AFTER_EVENTS : `${EVENT_KEY_PREFIX}${before}`,
          }),
          ConsistentRead: true,
          ScanIndexForward: after !== undefined,
          // Two extra items are read, because BETWEEN includes `after` and `before`.
          Limit: Math.min(limit, MAX_EVENTS_PER_QUERY) + 2,
        },
        `an event of group "${id}"`,
      );
      for await (const page of pages) {
        const fresh = page.filter(
          (item) => Number(item[TABLE_KEYS.ttl]) * 1000 > now && item.key !== after && item.key !== before,
        );
        found.push(...fresh.map(eventFromItem));
        if (found.length >= limit) break;
      }
      const chosen = found.slice(0, limit);
      return after === undefined ? chosen.reverse() : chosen;
    },
  };
}

const ABSENT = { text: 'attribute_not_exists(#pk)', names: { '#pk': TABLE_KEYS.partition } };

const range = (condition: string, values: TableItem) => ({
  KeyConditionExpression: `#pk = :pk AND ${condition}`,
  ExpressionAttributeNames: { '#pk': TABLE_KEYS.partition, '#sk': TABLE_KEYS.sort },
  ExpressionAttributeValues: { ...values },
});

const eventFromItem = (item: TableItem): GroupEvent => {
  const { key, time, event, group, instance, reason, by, facts } = item;
  return {
    key,
    time,
    event,
    group,
    reason,
    ...(instance ? { instance } : {}),
    ...(by ? { by } : {}),
    ...(facts ? { facts } : {}),
  } as GroupEvent;
};
