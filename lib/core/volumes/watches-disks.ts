import type { Revision } from '../spec/group-spec.js';

/**
 * Whether Holdfast acts on the disk reports of this group's members: only for pets and quorum members. Other members' disks hold
 * nothing that a replacement would not restore.
 */
export const usesDiskReports = ({ quorum, spec }: Pick<Revision, 'quorum' | 'spec'>): boolean =>
  quorum !== undefined || spec.allocation.kind === 'logicalIds';
