/** A move whose drain has failed is undone (docs/internals/protocol/stand-ins.md#moves). */

import type { ClassifiedMember } from '../../member/classify.js';

/** Whether the member is still marked as the spare of a move, although its drain has failed. */
export const isBackFromFailedMove = ({ member }: ClassifiedMember): boolean =>
  member.standIn !== undefined && member.movedTo !== undefined && member.moveRefused !== undefined;

/**
 * The members that are marked as stand-ins. A member that is back from a move swaps roles with the instance that took its place, or
 * with the newest one if that has been replaced since. `present` is ordered oldest first.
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
