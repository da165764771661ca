import { getAt } from '../base/json-path.js';
import type { Revision } from '../spec/group-spec.js';

/** Whether the members' root disks have the only copies of a cluster's data. */
export const hasClusterOnRootDisks = ({ quorum, volumes = [] }: Revision): boolean =>
  quorum !== undefined && volumes.length === 0;

/**
 * Why the cleanup of a stack's update must not destroy the group, or `undefined` if it may. A group with volumes may be destroyed,
 * because it gets them back with its construct.
 */
export const whyKeptInCleanup = (revision: Revision): string | undefined => {
  if (revision.spec.protect) return 'it is protected';
  if (getAt(revision.properties, ['Protect']) === false) return undefined;
  if (hasClusterOnRootDisks(revision)) return "its cluster's data is on no volume";
  return revision.spec.snapshots && revision.volumes === undefined
    ? "its pets' data is on no volume"
    : undefined;
};
