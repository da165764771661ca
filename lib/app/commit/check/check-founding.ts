import type { InputIssue } from '../../../core/base/issue.js';
import { getAtPath } from '../../../core/base/json-path.js';
import { flavorPartsOf } from '../../../core/spec/flavor-parts.js';
import type { Revision } from '../../../core/spec/group-spec.js';
import { clusterPathIfGroupCanFound } from '../../health/ended-cluster.js';
import type { Runtime } from '../../runtime.js';
import type { CommitEffects } from '../commit-effects.js';
import type { CommitOrigin } from '../origin.js';

const FLAVOR_ISSUE_PATH = 'Properties.Flavor';

/**
 * Refuses a new group of the flavor `cluster` without `Quorum`. It would get `majority`, under which a repair can terminate a
 * shard's last copy. A known group passes, also a destroyed one, and so does one that adopts instances or volumes.
 */
export const unstatedQuorumIssues = ({
  record,
  adoption,
  volumes,
  parsed,
}: CommitEffects): readonly InputIssue[] => {
  if (record !== undefined || adoption.ids.length > 0 || volumes?.petVolumes.length) return [];
  const isUnstated = flavorPartsOf(parsed.spec.flavor).some(
    ({ plugin, properties }) => plugin === 'cluster' && getAtPath(properties, ['Quorum']) === undefined,
  );
  const message =
    'a new group of the flavor "cluster" needs "Quorum": set "majority" if each member has all data, "shards" if each has a part, or "leader" for a primary with replicas';
  return isUnstated ? [{ path: `${FLAVOR_ISSUE_PATH}.Properties`, message }] : [];
};

/**
 * Refuses properties that cannot found a cluster, and changes to properties that are immutable in a running cluster. Only the
 * commit that introduces the problem is refused, and never a rollback.
 */
export const clusterCreationSettingIssues = (
  runtime: Pick<Runtime, 'flavors' | 'stack'>,
  before: Revision | undefined,
  revision: Revision,
  { origin, hasMembers }: { readonly origin: CommitOrigin; readonly hasMembers: boolean },
): readonly InputIssue[] => {
  const foundingOf = ({ spec: { flavor } }: Revision) =>
    runtime.flavors.find(flavor.plugin)?.founding?.(flavor.properties);
  const was = before && foundingOf(before);
  const becomes = foundingOf(revision);
  if (becomes === undefined || origin.name === 'rollback') return [];
  if (becomes.obstacle !== undefined && becomes.obstacle !== was?.obstacle)
    return [{ path: FLAVOR_ISSUE_PATH, message: becomes.obstacle }];
  if (becomes.needsNewGroup && before !== undefined && !was?.needsNewGroup && hasMembers) {
    const message = `cannot take over members that the flavor "${before.spec.flavor.plugin}" has started: their replacements would found a second cluster. Declare a new group and move the data to it`;
    return [{ path: FLAVOR_ISSUE_PATH, message }];
  }
  if (before === undefined || was === undefined || was.obstacle !== undefined || !hasMembers) return [];
  if (clusterPathIfGroupCanFound(runtime, before) !== clusterPathIfGroupCanFound(runtime, revision))
    return [];
  // A change from the flavor `postgres` to a cluster of the user's own commands is allowed, because a stack's rollback may request
  // it.
  if (becomes.needsNewGroup && Object.keys(becomes.fixed).length === 0) return [];
  return Object.entries(was.fixed)
    .filter(([key, value]) => becomes.fixed[key] !== value)
    .map(([key, value]) => ({
      path: FLAVOR_ISSUE_PATH,
      message: `${key} cannot change: the cluster was founded ${value === '' ? 'without one' : `with "${value}"`}, and its nodes keep that. Declare a new cluster and move the workloads to it`,
    }));
};
