import { isDeepStrictEqual } from 'node:util';
import type { GroupId, InstanceId, Instant } from '../../core/base/ids.js';
import { forEachConcurrently } from '../../core/base/in-flight.js';
import { TABLE_KEYS } from '../../core/deployment.js';
import { HOOK_FIELDS } from '../../core/member/hooks.js';
import type { InstanceRecord, InstanceStateEvent, RolloutHealthChecks } from '../../core/member/instance.js';
import type { GroupStore } from '../../ports/group-store.js';
import { isConditionFailure } from './dynamo-errors.js';
import { instanceAttributes, instanceFromItem } from './dynamo-items.js';
import { groupKey, INSTANCE_KEY_PREFIX, instanceKey } from './dynamo-keys.js';
import type { DynamoTable, TableItem, WriteCondition } from './dynamo-table.js';

type Instances = Pick<
  GroupStore,
  | 'instances'
  | 'putInstances'
  | 'dropInstances'
  | 'findInstance'
  | 'setLeaving'
  | 'setTold'
  | 'putChecks'
  | 'putHook'
>;

/** The number of concurrent writes. A hundred records take a few round trips. */
const AT_ONCE = 25;

/**
 * Stores instance records as `INSTANCE#` items. Each write has a fencing number, by which a stale writer cannot overwrite a newer
 * one. So an SDK retry is harmless: it writes the same data again, or finds a higher number and writes nothing.
 */
export function dynamoInstances(table: DynamoTable): Instances {
  const what = (id: string) => `instance ${id}`;
  const put = async (group: GroupId, record: InstanceRecord, fence: number): Promise<void> => {
    const { schemaVersion } = table;
    const set = {
      ...instanceAttributes(record),
      group,
      [TABLE_KEYS.instanceId]: record.id,
      fence,
      schemaVersion,
    };
    const key = instanceKey(group, record.id);
    const checks = record.proving === undefined ? {} : { checks: record.checks };
    const { leavingBy, told } = record;
    const hooks = Object.fromEntries(HOOK_FIELDS.map((field) => [field, record[field]]));
    const setOnce = { leavingBy, told, ...hooks, ...checks };
    try {
      await table.update(key, { set, setOnce }, notNewerThan(fence, schemaVersion));
    } catch (error) {
      if (!isConditionFailure(error)) throw error;
      // The failed condition is no error if a newer writer has stored the record. This read throws if the cause is a newer schema
      // version instead.
      await table.get(key, what(record.id));
    }
  };
  const drop = async (group: GroupId, id: InstanceId, fence: number): Promise<void> => {
    const key = instanceKey(group, id);
    try {
      await table.delete(key, notNewerThan(fence, table.schemaVersion));
    } catch (error) {
      if (!isConditionFailure(error)) throw error;
      await table.get(key, what(id));
    }
  };
  return {
    instances: async (id) => {
      const items: TableItem[] = [];
      const pages = table.query(
        {
          KeyConditionExpression: '#pk = :pk AND begins_with(#sk, :prefix)',
          ExpressionAttributeNames: { '#pk': TABLE_KEYS.partition, '#sk': TABLE_KEYS.sort },
          ExpressionAttributeValues: { ':pk': groupKey(id).pk, ':prefix': INSTANCE_KEY_PREFIX },
          ConsistentRead: true,
        },
        `an instance of group "${id}"`,
      );
      for await (const page of pages) items.push(...page);
      return items.map(instanceFromItem);
    },
    putInstances: (id, records, fence) =>
      forEachConcurrently(AT_ONCE, records, (record) => put(id, record, fence)),
    dropInstances: (id, ids, fence) =>
      forEachConcurrently(AT_ONCE, ids, (instance) => drop(id, instance, fence)),
    findInstance: async (id) => {
      const items: TableItem[] = [];
      const pages = table.query(
        {
          IndexName: TABLE_KEYS.instanceIndex,
          KeyConditionExpression: '#id = :id',
          ExpressionAttributeNames: { '#id': TABLE_KEYS.instanceId },
          ExpressionAttributeValues: { ':id': id },
        },
        what(id),
      );
      for await (const page of pages) items.push(...page);
      const found = items.find((item) => item.goneAt === undefined) ?? items[0];
      return found && { group: found.group as GroupId, record: instanceFromItem(found) };
    },
    setLeaving: async (group, id, leavingBy) => {
      try {
        await table.update(instanceKey(group, id), { set: { leavingBy } }, mayLeave(leavingBy.kind));
      } catch (error) {
        if (!isConditionFailure(error)) throw error;
        await table.get(instanceKey(group, id), what(id));
      }
    },
    setTold: async (group, id, told) => {
      try {
        await table.update(instanceKey(group, id), { set: { told } }, isNewer(told));
      } catch (error) {
        if (!isConditionFailure(error)) throw error;
        await table.get(instanceKey(group, id), what(id));
      }
    },
    putChecks: async (group, id, checks, before) => {
      const key = instanceKey(group, id);
      try {
        await table.update(key, { set: { checks } }, checkedAs(before, table.schemaVersion));
        return true;
      } catch (error) {
        if (!isConditionFailure(error)) throw error;
        const item = await table.get(key, what(id));
        return isDeepStrictEqual(item?.checks, withoutUndefined(checks));
      }
    },
    putHook: async (group, id, field, value, before) => {
      const key = instanceKey(group, id);
      try {
        await table.update(key, { set: { [field]: value } }, hookedAs(field, before, table.schemaVersion));
        return true;
      } catch (error) {
        if (!isConditionFailure(error)) throw error;
        const item = await table.get(key, what(id));
        return isDeepStrictEqual(item?.[field], withoutUndefined(value));
      }
    },
  };
}

/**
 * The condition that the record is absent, or has no higher fencing number or schema version. Every record has a `fence`, so there
 * is no case for an item without one.
 */
const notNewerThan = (fence: number, schemaVersion: number): WriteCondition => ({
  text: 'attribute_not_exists(#pk) OR (#fence <= :fence AND #schemaVersion <= :schemaVersion)',
  names: { '#pk': TABLE_KEYS.partition, '#fence': 'fence', '#schemaVersion': 'schemaVersion' },
  values: { ':fence': fence, ':schemaVersion': schemaVersion },
});

/** The condition that the record exists and has no later state event. Events arrive in any order. */
const isNewer = ({ at }: InstanceStateEvent): WriteCondition => ({
  text: 'attribute_exists(#pk) AND (attribute_not_exists(#told) OR #told.#at <= :at)',
  names: { '#pk': TABLE_KEYS.partition, '#told': 'told', '#at': 'at' },
  values: { ':at': at },
});

/**
 * The condition for storing a Spot notice: the record exists, and a rebalance recommendation never overwrites an interruption, in
 * whichever order they arrive.
 */
const mayLeave = (kind: NonNullable<InstanceRecord['leavingBy']>['kind']): WriteCondition => {
  const onRecord = { text: 'attribute_exists(#pk)', names: { '#pk': TABLE_KEYS.partition } };
  if (kind === 'interruption') return onRecord;
  return {
    text: `${onRecord.text} AND (attribute_not_exists(#leavingBy) OR #leavingBy.#kind <> :interruption)`,
    names: { ...onRecord.names, '#leavingBy': 'leavingBy', '#kind': 'kind' },
    values: { ':interruption': 'interruption' },
  };
};

/**
 * The DynamoDB condition that a rollout is still verifying the instance (`proving` is set), and that no health check was stored
 * since `before`.
 */
const checkedAs = (before: RolloutHealthChecks | undefined, schemaVersion: number): WriteCondition => {
  const isProving: WriteCondition = {
    text: 'attribute_exists(#proving) AND #schemaVersion <= :schemaVersion',
    names: { '#proving': 'proving', '#schemaVersion': 'schemaVersion', '#checks': 'checks' },
    values: { ':schemaVersion': schemaVersion },
  };
  if (before === undefined)
    return { ...isProving, text: `${isProving.text} AND attribute_not_exists(#checks)` };
  return {
    text: `${isProving.text} AND #checks.#at = :at`,
    names: { ...isProving.names, '#at': 'at' },
    values: { ...isProving.values, ':at': before.at },
  };
};

/**
 * The DynamoDB condition that the instance's record exists, and that the state of this lifecycle hook has not changed since
 * `before`.
 */
const hookedAs = (
  name: string,
  before: { readonly at?: Instant } | undefined,
  schemaVersion: number,
): WriteCondition => {
  const names = { '#fence': 'fence', '#schemaVersion': 'schemaVersion', [`#${name}`]: name };
  const text = 'attribute_exists(#fence) AND #schemaVersion <= :schemaVersion';
  const values = { ':schemaVersion': schemaVersion };
  return before === undefined
    ? { text: `${text} AND attribute_not_exists(#${name})`, names, values }
    : {
        text: `${text} AND #${name}.#at = :at`,
        names: { ...names, '#at': 'at' },
        values: { ...values, ':at': before.at },
      };
};

const withoutUndefined = (value: object): unknown => JSON.parse(JSON.stringify(value));
