import { FAILURES_PARTITION } from '../../core/deployment.js';
import type { ControlPlaneFailureSeries } from '../../core/state/failure.js';
import type { FailureStore } from '../../ports/group-store.js';
import { isConditionFailure, newerSchemaError } from './dynamo-errors.js';
import type { DynamoTable } from './dynamo-table.js';
import { absentOrSupportedSchema } from './schema-version-condition.js';

const KEY = { pk: FAILURES_PARTITION, sk: FAILURES_PARTITION };
const PREFIX = 'of_';
const WHAT = 'the record of failures';

const nameOf = (record: ControlPlaneFailureSeries): string =>
  `${PREFIX}${record.function}_${record.action}`.replace(/\W/g, '_');

/**
 * Stores the records of failed AWS calls. Each record is an attribute of one item, so that one call reads all, and functions do not
 * overwrite each other.
 */
export const dynamoFailureStore = (table: DynamoTable): FailureStore => ({
  failures: async () =>
    Object.entries((await table.get(KEY, WHAT)) ?? {}).flatMap(([name, value]) =>
      name.startsWith(PREFIX) ? [value as ControlPlaneFailureSeries] : [],
    ),
  putFailures: async (changed, ended) => {
    const { schemaVersion } = table;
    const set = Object.fromEntries([
      ...ended.map((it) => [nameOf(it), undefined]),
      ...changed.map((it) => [nameOf(it), it]),
    ]);
    try {
      await table.update(KEY, { set: { ...set, schemaVersion } }, absentOrSupportedSchema(schemaVersion));
    } catch (error) {
      throw isConditionFailure(error) ? newerSchemaError(WHAT, 'newer', schemaVersion) : error;
    }
  },
});
