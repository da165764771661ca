import type { GroupRecord } from '../../core/group/group-record.js';
import type { BlockedTerminationTexts } from '../../core/group/group-status.js';

/**
 * Returns the warnings of a command that ends a freeze, a pause or an open breaker: they name the pets and quorum members that may
 * now be terminated.
 */
export const unblockedTerminationWarnings = (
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
