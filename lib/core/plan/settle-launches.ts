import type { Draft } from '../plan.js';
import { isRolling } from '../rollout.js';
import { hasBegun, type Wait } from '../wait.js';
import { churnOf, churnProblem, isFailedLaunch } from './facts/churn.js';
import { launchesFailing } from './facts/launch-problems.js';
import { launchOrders, type Situation, sizeOf } from './facts/situation.js';
import { standingPets } from './report/divergence.js';

/** Ends the reports about failed launches once the whole plan wants no further launch, as when members have returned or the size has fallen. */
export const settleLaunches = (plan: Draft, situation: Situation): Draft => {
  const { group, churn, now } = situation;
  const isUnsettled =
    churn?.ends.some(isFailedLaunch) ||
    [plan.backoff, plan.fallbackBackoff, plan.warmBackoff].some(
      (it) => it?.failures && it.lastAt > (plan.churn?.settledAt ?? 0),
    );
  if (!isUnsettled || group.watch !== 'watched' || wantsLaunch(plan, situation)) return plan;
  const status = { ...group.status, churn: { ...group.status.churn, settledAt: now.instant } };
  const after = { ...situation, group: { ...group, status } };
  const settled = churnOf(after);
  return {
    ...plan,
    churn: settled?.stored,
    problems: plan.problems.flatMap((it) => {
      if (it.name === 'churning') return churnProblem({ ...situation, churn: settled }) ?? [];
      return it.name === 'launches failing' ? (launchesFailing(after) ?? []) : it;
    }),
  };
};

const wantsLaunch = ({ counts, warm, actions, waits, rollout }: Draft, situation: Situation): boolean =>
  counts.healthy < sizeOf(situation) - standingPets(situation) ||
  isRolling(rollout) ||
  (warm !== undefined && warm.ready < warm.wanted) ||
  launchOrders(situation).length > 0 ||
  actions.some(({ kind }) => kind === 'launch' || kind === 'start') ||
  waits.some(awaitsLaunch);

/** A replacement that a window, a protection or a paused rollout delays needs no launch yet. */
const awaitsLaunch = ({ work, reason }: Wait): boolean =>
  work.kind === 'launch' ||
  (work.kind !== 'terminate' && (hasBegun({ reason }) || ['churn', 'capacity', 'pace'].includes(reason)));
