/** Plays a generated group plan by plan. Time stands still, so only the group's own actions cause further ones. */

import type { InstanceRecord } from '../../../lib/core/member/instance.js';
import { planGroup } from '../../../lib/core/plan/plan-group.js';
import type { Plan } from '../../../lib/core/plan.js';
import type { Standstill } from '../../simulation/laws/plan-laws.js';
import type { Situated } from './arbitrary-features.js';
import { LAUNCHED_WITH } from './arbitrary-history.js';
import { marked } from './planner-orders.js';
import { booting, destroyed, NOON, V1 } from './planner-samples.js';

/** No generated group needs half as many. */
const MOST_ROUNDS = 100;

/** A group's plan, and the group once the plan's result is stored. */
export const planned = (given: Situated, planner = planGroup) => {
  const plan = planner(given.group, given.revision, given.observedAt(NOON), NOON);
  const { breaker, backoff, fallbackBackoff, warmBackoff, scaled, shrinking, spotFull, rollout } = plan;
  const { noRoom = given.group.noRoom, triedImages = given.group.triedImages } = plan;
  const stored: Standstill = {
    ...given,
    group: {
      ...given.group,
      breaker,
      backoff,
      fallbackBackoff,
      warmBackoff,
      standInBackoff: plan.standInBackoff,
      scaled,
      shrinking,
      spotFull,
      rollout,
      noRoom,
      triedImages,
      status: { ...given.group.status, zoneFailure: plan.zoneFailure },
    },
    observedAt: (now) => {
      const observed = given.observedAt(now);
      return { ...observed, members: marked(observed.members, plan) };
    },
  };
  return { given, plan, stored, rests: plan.lookAgainAt > NOON && plan.rollBack === undefined };
};

/** The group once a plan's actions have taken effect. The IDs of its new instances begin with `i-new`. */
export const carriedOut = ({ plan, stored }: ReturnType<typeof planned>, round: number): Situated => {
  const { group, revision, observedAt } = stored;
  const launched = plan.actions
    .flatMap((action) => (action.kind === 'launch' && !action.warm ? Array(action.count).fill(action) : []))
    .map(({ steady, slot, zone, subnet, market, standIn }, index) =>
      booting(`i-new-${round}-${index}`, MOST_ROUNDS - round, {
        ...LAUNCHED_WITH,
        configHash: steady ? V1 : revision.spec.configHash,
        logicalId: slot,
        zone,
        subnet,
        standIn,
        ...(market === 'spot' && { spot: true }),
      }),
    );
  const ended = destroyed(plan);
  const standing = plan.actions.flatMap((action) => (action.kind === 'stand-by' ? action.instance : []));
  const after = (member: InstanceRecord): InstanceRecord =>
    ended.includes(member.id) ? { ...member, state: 'shutting-down', destroyedByUs: true } : member;
  const before = observedAt(NOON);
  const observed = { ...before, members: [...before.members.map(after), ...launched] };
  return {
    revision,
    group: {
      ...group,
      aside: group.aside?.map((it) => (standing.includes(it.instance) ? { ...it, since: NOON } : it)),
      destroying: group.destroying.filter(({ instance }) => !ended.includes(instance)),
    },
    observedAt: () => observed,
  };
};

const settled = (member: InstanceRecord): InstanceRecord => {
  if (member.state === 'shutting-down') return { ...member, state: 'terminated', goneAt: NOON };
  const boots = member.id.startsWith('i-new') && member.state === 'running' && !member.everHealthy;
  return boots ? { ...member, health: 'healthy', healthSince: NOON, everHealthy: true } : member;
};

/** Carries out plans, while new instances become healthy and terminations end. `rests` is false if that goes on for ever. */
export const played = (
  start: Situated,
  planner = planGroup,
): { readonly plans: readonly Plan[]; readonly rests: boolean } => {
  const plans: Plan[] = [];
  for (let round = 1, given = start; round <= MOST_ROUNDS; round += 1) {
    const last = planned(given, planner);
    plans.push(last.plan);
    given = carriedOut(last, round);
    // The actions of the warm pool are not carried out.
    if (
      last.plan.actions.some((it) =>
        it.kind === 'launch' ? !it.warm : it.kind === 'destroy' || it.kind === 'stand-by',
      )
    )
      continue;
    const observed = given.observedAt(NOON);
    const members = observed.members.map(settled);
    if (members.every((it, at) => it === observed.members[at])) return { plans, rests: true };
    given = { ...given, observedAt: () => ({ ...observed, members }) };
  }
  return { plans, rests: false };
};
