import type { GroupStore, UnfinishedGroupsCommit } from '../../ports/group-store.js';
import { isConditionFailure, newerSchemaError } from './dynamo-errors.js';
import { UNFINISHED_COMMITS_KEY } from './dynamo-keys.js';
import type { DynamoTable } from './dynamo-table.js';
import { absentOrSupportedSchema } from './schema-version-condition.js';

const PREFIX = 'open_';
const WHAT = 'the open commits';

/** Stores the commits that have begun but not finished. Each is an attribute of one item, so that one call reads them all. */
export function dynamoUnfinishedCommitStore(
  table: DynamoTable,
): Pick<GroupStore, 'openCommits' | 'putOpenCommit'> {
  const { schemaVersion } = table;
  return {
    openCommits: async () =>
      Object.entries((await table.get(UNFINISHED_COMMITS_KEY, WHAT)) ?? {}).flatMap(([name, text]) =>
        name.startsWith(PREFIX) && typeof text === 'string'
          ? [JSON.parse(text) as UnfinishedGroupsCommit]
          : [],
      ),
    putOpenCommit: async (id, commit) => {
      const text = commit === undefined ? undefined : JSON.stringify(commit);
      const set = { schemaVersion, [`${PREFIX}${id.replace(/\W/g, '')}`]: text };
      try {
        await table.update(UNFINISHED_COMMITS_KEY, { set }, absentOrSupportedSchema(schemaVersion));
      } catch (error) {
        if (isConditionFailure(error)) throw newerSchemaError(WHAT, 'newer', schemaVersion);
        throw error;
      }
    },
  };
}
