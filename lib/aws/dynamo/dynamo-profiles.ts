import { TABLE_KEYS } from '../../core/deployment.js';
import type { StoredLoadProfile } from '../../core/scaling/pattern/stored-profile.js';
import type { GroupStore } from '../../ports/group-store.js';
import { isConditionFailure, newerSchemaError } from './dynamo-errors.js';
import { loadProfileItemKey } from './dynamo-keys.js';
import type { DynamoTable } from './dynamo-table.js';
import { absentOrSupportedSchema } from './schema-version-condition.js';

/** How long the stored history of a load metric is kept after the last group has stopped tracking that metric. */
const LOAD_PROFILE_TTL_SECONDS = 30 * 86_400;

/** Stores the history of the loads that a group forecasts, as JSON text in `PROFILE#` items. */
export function dynamoLoadProfiles(table: DynamoTable): Pick<GroupStore, 'putProfile' | 'profile'> {
  return {
    putProfile: async (group, key, profile) => {
      const item = {
        document: JSON.stringify(profile),
        [TABLE_KEYS.ttl]: profile.through * 60 + LOAD_PROFILE_TTL_SECONDS,
      };
      try {
        await table.put(loadProfileItemKey(group, key), item, absentOrSupportedSchema(table.schemaVersion));
      } catch (error) {
        if (!isConditionFailure(error)) throw error;
        throw newerSchemaError(`a profile of group "${group}"`, 'newer', table.schemaVersion);
      }
    },
    profile: async (group, key) => {
      const item = await table.get(loadProfileItemKey(group, key), `a profile of group "${group}"`);
      try {
        return JSON.parse(String(item?.document)) as StoredLoadProfile;
      } catch {
        // A damaged load history is read as missing, so that the next write replaces it.
        return undefined;
      }
    },
  };
}
