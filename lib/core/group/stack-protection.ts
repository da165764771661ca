import { getAtPath } from '../base/json-path.js';
import { type InstanceRecord, isLiveMember } from '../member/instance.js';
import type { Revision } from '../spec/group-spec.js';

/** Whether the members' root disks have the only copies of a cluster's data. */
export const hasClusterOnRootDisks = ({ quorum, volumes = [] }: Revision): boolean =>
  quorum !== undefined && volumes.length === 0;

/**
 * Returns why CloudFormation's cleanup after a stack update must not destroy the group; `undefined` if it may. A group whose data
 * is on declared volumes may be destroyed, because adding its construct again reattaches them.
 */
export const whyCleanupMustNotDestroy = (
  revision: Revision,
  members: readonly InstanceRecord[],
): string | undefined => {
  if (revision.spec.protect) return 'it is protected';
  if (getAtPath(revision.properties, ['Protect']) === false) return undefined;
  if (hasClusterOnRootDisks(revision)) return "its cluster's data is on no volume";
  const hasMappedDisks = members.some((it) => isLiveMember(it) && it.snapshots?.losesData);
  return revision.spec.snapshots && (revision.volumes === undefined || hasMappedDisks)
    ? 'its pets have data outside Volumes'
    : undefined;
};
