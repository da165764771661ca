import type { PlanDraft } from '../plan.js';
import { isRolloutRunning } from '../rollout.js';
import { hasWorkBegun, type WaitingWork } from '../wait.js';
import { churnProblem, churnStateOf, isFailedLaunch } from './facts/churn.js';
import { failingLaunchesProblem } from './facts/launch-problems.js';
import { desiredSizeOf, openLaunchOrders, type PlanSituation } from './facts/situation.js';
import { countPetsInStandby } from './report/divergence.js';

/** Ends the reports about failed launches once the whole plan wants no further launch, as when members have returned or the size has fallen. */
export const dropObsoleteLaunchProblems = (plan: PlanDraft, situation: PlanSituation): PlanDraft => {
  const { group, churn, now } = situation;
  const isUnsettled =
    churn?.ends.some(isFailedLaunch) ||
    [plan.backoff, plan.fallbackBackoff, plan.warmBackoff].some(
      (it) => it?.failures && it.lastAt > (plan.churn?.settledAt ?? 0),
    );
  if (!isUnsettled || group.watch !== 'watched' || wantsLaunch(plan, situation)) return plan;
  const status = { ...group.status, churn: { ...group.status.churn, settledAt: now.instant } };
  const after = { ...situation, group: { ...group, status } };
  const settled = churnStateOf(after);
  return {
    ...plan,
    churn: settled?.stored,
    problems: plan.problems.flatMap((it) => {
      if (it.name === 'churning') return churnProblem({ ...situation, churn: settled }) ?? [];
      return it.name === 'launches failing' ? (failingLaunchesProblem(after) ?? []) : it;
    }),
  };
};

const wantsLaunch = (
  { counts, warm, actions, waits, rollout }: PlanDraft,
  situation: PlanSituation,
): boolean =>
  counts.healthy < desiredSizeOf(situation) - countPetsInStandby(situation) ||
  isRolloutRunning(rollout) ||
  (warm !== undefined && warm.ready < warm.wanted) ||
  openLaunchOrders(situation).length > 0 ||
  actions.some(({ kind }) => kind === 'launch' || kind === 'start') ||
  waits.some(awaitsLaunch);

/** Whether the wait is for a launch. A replacement that a window, a protection or a paused rollout delays needs no launch yet. */
const awaitsLaunch = ({ work, reason }: WaitingWork): boolean =>
  work.kind === 'launch' ||
  (work.kind !== 'terminate' && (hasWorkBegun({ reason }) || ['churn', 'capacity', 'pace'].includes(reason)));
