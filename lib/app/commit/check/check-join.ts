import type { GroupSpec } from '../../../core/spec/group-spec.js';
import { clusterAddressesToJoin } from '../../health/ended-cluster.js';
import type { Runtime } from '../../runtime.js';
import type { CommitFindings } from '../findings.js';
import type { CommitOrigin } from '../origin.js';

/**
 * Checks a commit that adds or removes the flavor property `Join`, which makes a group join an existing cluster. Adding it to an
 * existing group is refused, because two clusters cannot be merged.
 */
export const checkJoinChange = (
  runtime: Pick<Runtime, 'flavors'>,
  before: GroupSpec | undefined,
  spec: GroupSpec,
  origin: CommitOrigin,
): CommitFindings => {
  const was = before === undefined ? [] : clusterAddressesToJoin(runtime, before);
  const becomes = clusterAddressesToJoin(runtime, spec);
  if (was.length > 0 && becomes.length === 0) {
    const words = `Join ends: ${was.join(', ')} must have left the cluster, or they lose their quorum when the group is destroyed`;
    return { says: [words], issues: [] };
  }
  if (was.length > 0 || becomes.length === 0 || origin.name === 'rollback') return { says: [], issues: [] };
  if (before === undefined)
    return { says: [`Joins the cluster of ${becomes.join(', ')}, and founds none`], issues: [] };
  const message = 'cannot get Join: the group has members of its own already. Declare a new group that joins';
  return { says: [], issues: [{ path: 'Properties.Flavor', message }] };
};
