import type { CauseKind } from '../../problem/cause.js';
import { newAttemptText, type UnfoundedCluster } from '../../revision/unfounded-cluster.js';
import {
  type AdviceStep,
  addDataLossWarning,
  adviceOutsideHoldfast,
  adviceToCheckMembers,
  adviceToEditConfig,
  adviceToRunCommand,
  asFollowUpStep,
  type CauseWithAdviceContext,
} from './step.js';

const SYMPTOMS: readonly CauseKind[] = [
  'never-healthy',
  'health-unknown',
  'members-failing',
  'quorum-lost',
  'never-founded',
  'rollout-failed',
];

/**
 * Returns the advice for a cluster whose first boot has failed. Of the `usual` steps, it keeps those that change nothing in the group,
 * because neither an edit nor a replacement founds the cluster. Other problems keep their usual steps.
 */
export const adviceForUnfoundedCluster = (
  it: CauseWithAdviceContext<CauseKind>,
  unfounded: UnfoundedCluster | undefined,
  usual: readonly AdviceStep[],
): readonly AdviceStep[] => {
  if (unfounded === undefined || !SYMPTOMS.includes(it.kind)) return usual;
  const check = adviceToCheckMembers(it);
  const toRename = it.kind === 'never-founded' ? { volumes: [it.resource] } : unfounded;
  return [
    check,
    ...usual.filter(
      ({ kind, command, isNext, target }) =>
        command !== check.command &&
        (kind === 'inspect' || (kind === 'account' && !isNext && target !== 'instance')),
    ),
    adviceToEditConfig(
      it,
      'Flavor.Properties.Members',
      'correct the command if the cluster runs, and only its list is wrong',
    ),
    addDataLossWarning(
      adviceToRunCommand(
        `group destroy ${it.group}`,
        'ends this attempt, in which no member gets HOLDFAST_FOUNDS=1 again. First read /var/log/holdfast.log on a member',
      ),
      'the cluster has never worked',
      unfounded.volumes.length === 0 ? 'the instances' : 'the instances; the volumes stay',
    ),
    asFollowUpStep(
      adviceOutsideHoldfast(
        'document',
        `correct Init, the instance's settings or Repair.Grace, then ${newAttemptText(toRename)}`,
      ),
    ),
  ];
};
