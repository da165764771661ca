import type { GroupRecord } from '../../core/group/group-record.js';
import { truncatedListText } from '../../core/text/first-of.js';

const MAX_NAMED_DRAINING = 20;

/**
 * Returns a warning for each group with draining members, which stay out of service until the freeze ends. A member with a logical
 * ID gets no replacement while its instance runs.
 */
export const freezeWarnings = (groups: readonly GroupRecord[]): { readonly Warnings?: readonly string[] } => {
  const Warnings = groups.flatMap(({ id, orders }) => {
    const draining = orders.flatMap((order) => (order.kind === 'drain' ? order.instance : []));
    if (draining.length === 0) return [];
    const [verb, subject] = draining.length === 1 ? ['is', 'It stays'] : ['are', 'They stay'];
    return `${truncatedListText(draining, MAX_NAMED_DRAINING)} of ${id} ${verb} draining. ${subject} out of service until the thaw, because a freeze stops drains and terminations`;
  });
  return Warnings.length === 0 ? {} : { Warnings };
};
