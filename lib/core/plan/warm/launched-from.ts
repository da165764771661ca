import type { GroupRecord } from '../../group/group-record.js';
import type { InstanceRecord } from '../../member/instance.js';
import { differsFromDeclared } from '../../member/outdated.js';

/** Whether a warm-pool member was launched from the declared revision or, if `steady` is set, from the last converged one. */
export const isWarmMemberOfRevision = (
  member: InstanceRecord,
  group: GroupRecord,
  steady: true | undefined,
): boolean =>
  steady
    ? member.configHash === group.steady?.configHash && differsFromDeclared(member, group)
    : !differsFromDeclared(member, group);
