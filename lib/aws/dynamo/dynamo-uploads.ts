import { contentHash } from '../../core/base/content-hash.js';
import { PROPOSED_UPLOADS_PREFIX, TABLE_KEYS } from '../../core/deployment.js';
import type { UnfinishedUpload } from '../../core/state/open-upload.js';
import { type GroupStore, MAX_OPEN_UPLOADS } from '../../ports/group-store.js';
import type { TableKey } from './dynamo-keys.js';
import type { DynamoTable } from './dynamo-table.js';
import { absentOrSupportedSchema } from './schema-version-condition.js';

const PARTITION = 'UPLOADS';

/**
 * Returns the sort key's prefix for the uploads of one config file, or of all. The S3 key is hashed, because it can be longer than
 * a sort key may be. Files that are only proposed sort after those to commit.
 */
const prefixOf = (key: string | undefined): string =>
  key === undefined
    ? 'UPLOAD#'
    : `UPLOAD#${Number(key.startsWith(PROPOSED_UPLOADS_PREFIX))}#${contentHash(key)}#`;

const keyOf = ({ key, version }: UnfinishedUpload): TableKey => ({
  pk: PARTITION,
  sk: `${prefixOf(key)}${contentHash(version)}`,
});

/**
 * Stores the open uploads. Each version of a file has its own item, so the late event of one version cannot overwrite the error of
 * another.
 */
export function dynamoUnresolvedUploadStore(
  table: DynamoTable,
): Pick<GroupStore, 'openUploads' | 'putOpenUpload' | 'dropOpenUpload'> {
  return {
    openUploads: async (key) => {
      const found: UnfinishedUpload[] = [];
      const query = {
        KeyConditionExpression: '#pk = :pk AND begins_with(#sk, :prefix)',
        ExpressionAttributeNames: { '#pk': TABLE_KEYS.partition, '#sk': TABLE_KEYS.sort },
        ExpressionAttributeValues: { ':pk': PARTITION, ':prefix': prefixOf(key) },
        ConsistentRead: true,
        Limit: MAX_OPEN_UPLOADS,
      };
      for await (const page of table.query(query, 'an upload', 'skip')) {
        found.push(...page.map(({ upload }) => upload as UnfinishedUpload));
        if (found.length >= MAX_OPEN_UPLOADS) break;
      }
      return found.slice(0, MAX_OPEN_UPLOADS);
    },
    putOpenUpload: (upload) => table.put(keyOf(upload), { upload }),
    dropOpenUpload: (upload) => table.delete(keyOf(upload), absentOrSupportedSchema(table.schemaVersion)),
  };
}
