import { FAILURES_PARTITION } from '../../core/deployment.js';
import type { FailureRecord } from '../../core/state/failure.js';
import type { FailureStore } from '../../ports/group-store.js';
import { conditionFailed, newerSchema } from './dynamo-errors.js';
import type { DynamoTable } from './dynamo-table.js';
import { understoodOrAbsent } from './schema-version-condition.js';

const KEY = { pk: FAILURES_PARTITION, sk: FAILURES_PARTITION };
const PREFIX = 'of_';
const WHAT = 'the record of failures';

const nameOf = (record: FailureRecord): string =>
  `${PREFIX}${record.function}_${record.action}`.replace(/\W/g, '_');

/** Each series is an attribute of one item, so that one call reads all, and functions do not overwrite each other. */
export const dynamoFailures = (table: DynamoTable): FailureStore => ({
  failures: async () =>
    Object.entries((await table.get(KEY, WHAT)) ?? {}).flatMap(([name, value]) =>
      name.startsWith(PREFIX) ? [value as FailureRecord] : [],
    ),
  putFailures: async (changed, ended) => {
    const { schemaVersion } = table;
    const set = Object.fromEntries([
      ...ended.map((it) => [nameOf(it), undefined]),
      ...changed.map((it) => [nameOf(it), it]),
    ]);
    try {
      await table.update(KEY, { set: { ...set, schemaVersion } }, understoodOrAbsent(schemaVersion));
    } catch (error) {
      throw conditionFailed(error) ? newerSchema(WHAT, 'newer', schemaVersion) : error;
    }
  },
});
