/** Whether a group is as declared, and whether that shows that its revision works (docs/internals/protocol/stand-ins.md#spares). */

import type { Classified } from '../../member/classify.js';
import { isAside, isStaying } from '../../member/standing.js';
import { rolloutFacts } from '../../rollout/rollout-facts.js';
import { isRolling, waitsForApproval } from '../../rollout.js';
import { declaredSize } from '../../spec/group-spec.js';
import { type PartialPlan, type Situation, sizeOf, staying } from '../situation.js';
import { standingPets } from './divergence.js';

const withoutStandIns = ({ members, standIns: { instances } }: Situation): readonly Classified[] =>
  instances.size === 0 ? members : members.filter(({ member }) => !instances.has(member.id));

/** The declared members are running, up to date and healthy, and nothing is left to do. Spares may run beside them. */
export const isConverged = (situation: Situation, divergence: number, { actions }: PartialPlan): boolean => {
  const { group, members } = situation;
  const named = new Set(group.destroying.map(({ instance }) => instance));
  const mayBeMixed = situation.spec.updating.strategy === 'opportunistic';
  const placed = withoutStandIns(situation);
  return (
    group.watch === 'watched' &&
    !isRolling(situation.roll?.rollout) &&
    !waitsForApproval(situation.roll?.rollout) &&
    (mayBeMixed || !members.some((entry) => isStaying(entry) && entry.outdated)) &&
    divergence === 0 &&
    actions.length === 0 &&
    group.orders.length === 0 &&
    standingPets(situation) === 0 &&
    situation.zones.leaving.size === 0 &&
    placed.filter(isStaying).length >= sizeOf(situation) &&
    !members.some((entry) => (isStaying(entry) || isAside(entry)) && named.has(entry.member.id)) &&
    placed.every(
      (entry) =>
        entry.bucket === 'healthy' || isAside(entry) || entry.bucket === 'gone' || entry.bucket === 'ending',
    )
  );
};

/** Every member runs the declared revision, and the group has converged or its rollout has succeeded. */
export const provesRevision = (situation: Situation, converged: boolean): boolean =>
  declaredSize(situation.spec.allocation) > 0 &&
  (converged || hasRolledOut(situation)) &&
  !staying({ members: withoutStandIns(situation) }).some((entry) => entry.outdated || entry.adoptedAsIs);

/** An opportunistic rollout succeeds with one instance, and an untried one with none. */
const hasRolledOut = ({ group, revision, members, spec }: Situation): boolean =>
  group.watch === 'watched' &&
  group.rollout?.status === 'succeeded' &&
  group.rollout.to === revision.number &&
  !group.rollout.opportunistic &&
  rolloutFacts(members, group).proved >= declaredSize(spec.allocation);
