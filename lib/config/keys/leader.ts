import { isJsonObject } from '../../core/base/json.js';
import type { DocumentMistake } from '../../core/text/schema-issues.js';
import type { KeyRules } from './key-rules.js';

/**
 * The rules for clusters with a leader or with shards. A leader has to hand over before its termination, and shards have to move,
 * so no setting may skip the command that does it.
 */
export const leaderRules: KeyRules = {
  flavorMistakes: ({ Instance, Updating }, { flavor, properties, allocation }) => {
    const { leader, sharded } = flavor.quorum(properties, allocation) ?? {};
    if (leader === undefined && !sharded) return [];
    const mistakes: DocumentMistake[] = [];
    if (isJsonObject(Updating) && Updating.SkipBeforeInstanceDestroy === 'drain')
      mistakes.push({
        path: ['Updating', 'SkipBeforeInstanceDestroy'],
        message: sharded
          ? 'cannot be used with "Quorum": "shards", because a member checks or moves its shards in its drain; remove it'
          : 'cannot be used with "Quorum": "leader", because the leader hands over in its drain; remove it',
      });
    const { Volumes } =
      isJsonObject(Instance) && isJsonObject(Instance.Properties) ? Instance.Properties : {};
    if (isJsonObject(Volumes) && Object.keys(Volumes).length > 0 && leader?.canStop === false)
      mistakes.push({
        path: ['Instance', 'Properties', 'Volumes'],
        message:
          'needs the command Stop in Flavor.Properties with "Quorum": "leader", because the leader hands over in it',
      });
    return mistakes;
  },
};
