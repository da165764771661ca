import type { Classified } from '../../member/classify.js';
import type { SkippedAction } from '../../plan.js';
import { isRolling, type Rollout } from '../../rollout.js';
import { declaredSize } from '../../spec/group-spec.js';
import { closedGate } from '../gates.js';
import { deferred, hasDeclaredPlace, type Situation, sizeOf } from '../situation.js';

/**
 * The outdated members to replace next, in order: members out of service, then the oldest, and the cluster's leader last. The
 * rollout's phase limits their number; the budget decides how many are terminated at once.
 */
export const outdatedToReplace = (
  situation: Situation,
  present: readonly Classified[],
): readonly Classified[] => {
  const { roll, budget, spec, members, zones } = situation;
  if (roll === undefined || roll.hold !== undefined || !isReplacing(roll.rollout)) return [];
  const size = sizeOf(situation);
  const outdated = present.filter((entry) => entry.outdated && hasDeclaredPlace(situation, entry));
  // Every place without an outdated member holds, or will hold, an up-to-date one. Up-to-date members that leave a zone count too, as
  // they do for launches: otherwise a place is freed that only the steady revision may fill, again and again.
  const moving = members.filter((entry) => !entry.outdated && zones.leaving.has(entry.member.id)).length;
  const allowed = roll.cap - (size - outdated.length - roll.outdatedOnOrder) - moving;
  if (allowed <= 0) return [];
  const shown = outdated.filter(
    (entry) => entry.bucket !== 'absent' && !closedGate('rollout', situation, entry),
  );
  // A scale-in comes first, and `surplusOf` chooses the members that it removes.
  const most = budget.ceiling - size + declaredSize(spec.allocation);
  if (present.filter((entry) => entry.bucket !== 'absent').length > most) return [];
  const idle = shown.filter((entry) => rankOf(entry) < SERVING);
  const serving = shown.filter((entry) => rankOf(entry) >= SERVING);
  const atOnce = Math.max(1, budget.maxUnavailable + budget.ceiling - size);
  return [...inOrder(idle), ...inOrder(serving).slice(0, atOnce)].slice(0, allowed);
};

/** Explains why a rollout waits when a gate holds back every remaining outdated member. */
export const protectedFromRoll = (
  situation: Situation,
  present: readonly Classified[],
): SkippedAction | undefined => {
  const { roll, zones, stranded } = situation;
  if (roll === undefined || !isReplacing(roll.rollout)) return undefined;
  const outdated = present.filter((entry) => entry.outdated);
  const gates = outdated.map((entry) => closedGate('rollout', { zones, stranded }, entry));
  const [first] = gates;
  return first && gates.every(Boolean) ? deferred(`replace ${outdated[0]?.member.id}`, first.why) : undefined;
};

const isReplacing = (rollout: Rollout): boolean =>
  isRolling(rollout) && !rollout.opportunistic && (rollout.phase === 'canary' || rollout.phase === 'rolling');

const SERVING = 2;

/** Unhealthy and booting members cost no budget and come first, so that a fix reaches a broken group quickly. */
const rankOf = ({ bucket, member }: Classified): number => {
  if (bucket === 'unhealthy') return 0;
  if (bucket === 'booting') return 1;
  if (bucket === 'unknown') return SERVING;
  return member.leader ? SERVING + 2 : SERVING + 1;
};

/** The sort is stable, so members of equal rank stay oldest first. */
const inOrder = (entries: readonly Classified[]): readonly Classified[] =>
  [...entries].sort((a, b) => rankOf(a) - rankOf(b));
