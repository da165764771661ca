import { TABLE_KEYS } from '../../core/deployment.js';
import type { WriteCondition } from './dynamo-table.js';

/** The condition that the item does not exist, or has a schema version that this code supports. */
export const absentOrSupportedSchema = (schemaVersion: number): WriteCondition => ({
  text: 'attribute_not_exists(#pk) OR #schemaVersion <= :schemaVersion',
  names: { '#pk': TABLE_KEYS.partition, '#schemaVersion': 'schemaVersion' },
  values: { ':schemaVersion': schemaVersion },
});
