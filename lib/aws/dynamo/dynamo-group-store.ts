import { randomUUID } from 'node:crypto';
import type { DynamoDBDocumentClient } from '@aws-sdk/lib-dynamodb';
import { SCHEMA_VERSION } from '../../core/group/new-group.js';
import type { GroupStore } from '../../ports/group-store.js';
import { dynamoHealthCheckLogStore } from './dynamo-check-log.js';
import { dynamoDetachedSets } from './dynamo-detached-sets.js';
import { dynamoDocuments } from './dynamo-documents.js';
import { dynamoEvents } from './dynamo-events.js';
import { dynamoFailureStore } from './dynamo-failures.js';
import { dynamoGroups } from './dynamo-groups.js';
import { dynamoInstances } from './dynamo-instances.js';
import { dynamoSlowHealthCheckStore } from './dynamo-late-commands.js';
import { dynamoRateLimits } from './dynamo-lines.js';
import { dynamoListings } from './dynamo-listings.js';
import { dynamoUnfinishedCommitStore } from './dynamo-open-commits.js';
import { dynamoLoadProfiles } from './dynamo-profiles.js';
import { dynamoRollouts } from './dynamo-rollouts.js';
import { dynamoTable } from './dynamo-table.js';
import { dynamoUnresolvedUploadStore } from './dynamo-uploads.js';

export interface DynamoGroupStoreOptions {
  /** The client must have `removeUndefinedValues`; see `documentClient`. */
  readonly client: DynamoDBDocumentClient;
  readonly table: string;
  readonly schemaVersion?: number;
  /** Creates the unique IDs by which a writer recognises its own writes. */
  readonly writeId?: () => string;
}

/** Stores groups in one DynamoDB table, with the keys of `TABLE_KEYS`. */
export function dynamoGroupStore(options: DynamoGroupStoreOptions): GroupStore {
  const table = dynamoTable(options.client, options.table, options.schemaVersion ?? SCHEMA_VERSION);
  const writeId = options.writeId ?? randomUUID;
  return {
    ...dynamoGroups(table, writeId),
    ...dynamoDocuments(table),
    ...dynamoFailureStore(table),
    ...dynamoHealthCheckLogStore(table),
    ...dynamoInstances(table),
    ...dynamoRollouts(table),
    ...dynamoLoadProfiles(table),
    ...dynamoEvents(table, writeId),
    ...dynamoUnfinishedCommitStore(table),
    ...dynamoUnresolvedUploadStore(table),
    ...dynamoSlowHealthCheckStore(table),
    ...dynamoRateLimits(table),
    ...dynamoListings(table),
    ...dynamoDetachedSets(table),
  };
}
