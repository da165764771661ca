import type { AnyMutant } from '../simulation.js';
import type { Rule } from './witness.js';

export const SHARD_MUTANTS: readonly (AnyMutant & { readonly rule: Rule })[] = [
  {
    name: 'take every member list for complete',
    file: 'lib/flavors/cluster/member-list.ts',
    find: 'list.data.Complete === true',
    replace: 'true',
    rule: 'last copy',
    story: 'two members hang',
  },
  {
    name: 'remove a member with the last copy of a shard if it has no drain',
    file: 'lib/core/plan/remove/quorum-guard.ts',
    find: "cluster.kind === 'read' && !cluster.isComplete",
    replace: 'false',
    rule: 'last copy',
    story: 'a stopped member is removed',
  },
  {
    name: 'trust the list from before the drain about the shards',
    file: 'lib/app/pass/drain/shard-check.ts',
    find: 'isNamed || cluster.isComplete',
    replace: 'true',
    rule: 'last copy',
    story: 'the only copy crashes during its move',
  },
  {
    name: 'cut off a Leave that moves shards',
    file: 'lib/app/pass/drain/shard-check.ts',
    find: "failed || member.state !== 'running'",
    replace: 'false',
    rule: 'move',
    story: 'a Leave blocks beyond its timeout',
  },
  {
    name: 'terminate a named member whose shards have not moved',
    file: 'lib/app/pass/drain/shard-check.ts',
    find: 'if (takesPartInCluster(cluster, member))',
    replace: 'if (!isNamed && takesPartInCluster(cluster, member))',
    rule: 'move',
    story: 'a Leave is broken',
  },
  {
    name: 'let a member that moves its shards take room',
    file: 'lib/core/plan/launch/plan-launches.ts',
    find: 'if (situation.revision.quorum?.sharded) return slots;',
    replace: '',
    rule: 'repair',
    story: 'every member has every shard, and one is exchanged',
  },
];
