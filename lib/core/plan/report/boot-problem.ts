import { bootScriptOf, hasFailedBootScript, timedOutInstancesOf } from '../../member/boot-script.js';
import { type InstanceRecord, wasEverHealthy } from '../../member/instance.js';
import type { Problem } from '../../problem/problem.js';
import { membersCountingTowardsSize, type PlanSituation } from '../facts/situation.js';

/**
 * Returns the problem of a pet whose boot script has failed. It is reported at once, although the pet keeps its grace. The cause is
 * `boot-failed` if waiting is unlikely to help, which fails a stack's first deployment.
 */
export const failedBootScriptProblem = (situation: PlanSituation): Problem | undefined => {
  const failed = membersCountingTowardsSize(situation)
    .map(({ member }) => member)
    .filter(hasFailedBootScript);
  const member = failed.find((it) => bootScriptOf(it)?.isOnlyCheck) ?? failed[0];
  const repeated = repeatedFirstBootFailure(situation);
  if (repeated !== undefined) {
    const why = `the boot script failed on two instances of ${repeated.logicalId}, last on ${repeated.id}; see /var/log/cloud-init-output.log`;
    return {
      name: 'launches failing',
      why,
      instance: (member ?? repeated).id,
      cause: { kind: 'boot-failed' },
    };
  }
  if (member === undefined) return undefined;
  const more = failed.length === 1 ? '' : `; ${failed.length - 1} more like it`;
  const details = {
    why: `${member.id} of ${member.logicalId}: ${member.healthReason}${more}`,
    instance: member.id,
  };
  return bootScriptOf(member)?.isOnlyCheck
    ? { name: 'health unknown', ...details, cause: { kind: 'boot-failed', isUnchecked: true } }
    : { name: 'launches failing', ...details, cause: { kind: 'never-healthy', hasScriptFailed: true } };
};

/** Returns the later of two instances of one pet that ended with a failed script, in a group that has never converged. */
const repeatedFirstBootFailure = ({
  group,
  observed,
  declared,
}: PlanSituation): InstanceRecord | undefined => {
  if (group.steady !== undefined) return undefined;
  const { members } = observed;
  return members
    .filter((it) => hasFailedBootScript(it) && it.configHash === group.configHash)
    .filter(({ logicalId }) => logicalId !== undefined && declared.has(logicalId))
    .filter(({ logicalId }) => !members.some((it) => it.logicalId === logicalId && wasEverHealthy(it)))
    .flatMap((it) => {
      const ended = timedOutInstancesOf(it, members).filter(hasFailedBootScript);
      return ended.length >= 2 ? ended : [];
    })
    .sort((a, b) => b.launchedAt - a.launchedAt || (a.id < b.id ? -1 : 1))[0];
};
