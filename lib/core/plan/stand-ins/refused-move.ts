/** Undoes a move between zones when the drain of the old member has failed (docs/internals/protocol/stand-ins.md#moves). */

import type { ClassifiedMember } from '../../member/classify.js';

/** Whether the member was replaced in a zone move and is still marked as an extra instance, although its drain failed and it stays. */
export const isBackFromFailedMove = ({ member }: ClassifiedMember): boolean =>
  member.standIn !== undefined && member.movedTo !== undefined && member.moveRefused !== undefined;

/**
 * Returns the members that are marked as extra instances (stand-ins). A member that stays after a failed zone move swaps roles with
 * the instance that replaced it, or with the newest instance if that one is gone. `present` must be sorted oldest first.
 */
export const recordedStandIns = (present: readonly ClassifiedMember[]): ReadonlySet<ClassifiedMember> => {
  const recorded = new Set(present.filter(({ member }) => member.standIn !== undefined));
  for (const back of present.filter(isBackFromFailedMove)) {
    const { movedTo, launchedAt } = back.member;
    const others = present.filter((it) => !recorded.has(it));
    const taker =
      others.find(({ member }) => member.id === movedTo) ??
      others.findLast(({ member }) => member.launchedAt > launchedAt);
    recorded.delete(back);
    if (taker !== undefined) recorded.add(taker);
  }
  return recorded;
};
