import type { GroupRecord } from '../group/group-record.js';
import type { InstanceRecord } from '../member/instance.js';
import { differsFromDeclared } from '../member/outdated.js';
import { revisionChangesImages } from './origin.js';
import { hasRevisionConverged } from './revision-standing.js';

/** Whether a member runs a release that has converged. A `Refresh` or a restart can release other images under a converged config hash. */
export const runsConvergedRelease = (group: GroupRecord, member: InstanceRecord): boolean => {
  const converged = group.history.filter(({ number }) => hasRevisionConverged(group, number));
  const release = group.history.find(({ number }) => number === group.rollsSince);
  if (release && revisionChangesImages(release) && !differsFromDeclared(member, group))
    return converged.some(({ number }) => number >= release.number);
  return [group.steady, ...converged].some((it) => it?.configHash === member.configHash);
};
