import type { Revision } from '../spec/group-spec.js';

/** Whether the members' reports of their disks count. The disks of cattle outside a quorum hold nothing that a repair would not replace. */
export const usesDiskReports = ({ quorum, spec }: Pick<Revision, 'quorum' | 'spec'>): boolean =>
  quorum !== undefined || spec.allocation.kind === 'logicalIds';
