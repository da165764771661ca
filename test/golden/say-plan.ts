import type { GroupRecord } from '../../lib/core/group/group-record.js';
import { classifyMembers } from '../../lib/core/member/classify.js';
import type { InstanceRecord } from '../../lib/core/member/instance.js';
import type { Plan } from '../../lib/core/plan.js';
import type { Revision } from '../../lib/core/spec/group-spec.js';

/** The members as a plan sees them, then what it leaves undone. */
export const sayPlan = (
  plan: Plan,
  group: GroupRecord,
  revision: Revision,
  members: readonly InstanceRecord[],
  now: number,
): string => {
  const words = classifyMembers(members, group, revision, now)
    .filter((entry) => entry.bucket !== 'gone')
    .map(({ member, bucket }) => {
      const hash = plan.rollout === undefined ? '' : `${member.configHash}:`;
      const market = member.spot ? '/spot' : '';
      const state = bucket === 'warm' ? `warm/${member.warm}` : bucket;
      return `${member.id}/${member.logicalId ?? member.zone}${market}:${hash}${state}`;
    });
  const body = [
    ...(words.length === 0 ? ['nothing'] : words),
    ...(plan.converged ? ['— converged'] : []),
  ].join(' ');
  return [body, ...plan.undone.map((entry) => `  . ${entry.what}: ${entry.why}`)].join('\n');
};
