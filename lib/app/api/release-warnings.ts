import type { GroupRecord } from '../../core/group/group-record.js';
import type { BlockedTerminationTexts } from '../../core/group/group-status.js';

/** For the answer of a command that ends a hold: the pets and quorum members that the hold has kept from termination. */
export const warningsOnLiftedHold = (
  hold: keyof BlockedTerminationTexts,
  groups: readonly GroupRecord[],
): { readonly Warnings?: readonly string[] } => {
  const Warnings = groups.flatMap(({ id, status: { kept } }) =>
    kept?.[hold] === undefined
      ? []
      : `Holdfast may now terminate ${kept[hold]} in ${id}; data outside Volumes is then lost`,
  );
  return Warnings.length === 0 ? {} : { Warnings };
};
