import { explainGroupChange, explainNewGroup } from '../../../core/spec/explain-commit.js';
import { declaredSize, type Revision } from '../../../core/spec/group-spec.js';
import { truncatedListText } from '../../../core/text/first-of.js';
import { countShrinkTerminations } from '../commit-rules.js';
import type { MemberComparison } from '../compare-members.js';

/** The first line of the plan, in InfraKit's wording. */
export const planHeadlineText = (
  before: Revision | undefined,
  { spec: { allocation: to }, quorum }: Revision,
  members: MemberComparison,
  outdated: number,
): string => {
  if (before === undefined) return explainNewGroup(to);
  const from = before.spec.allocation;
  return explainGroupChange({
    from,
    to,
    outdated,
    addsFirst: quorum?.sharded === true,
    upToDate: members.count - outdated,
    ends: countShrinkTerminations(from, to, members.expected),
    ...(members.expected.slots === undefined ? {} : { present: members.expected.slots }),
    ...(members.adopts
      ? { adds: declaredSize(to) - Math.max(declaredSize(from), members.filled.count) }
      : {}),
  });
};

/** The maximum number of instances listed in one line. */
const MAX_LISTED = 5;

/**
 * Returns the plan's line about adopted instances with another config. Adoption replaces no instance, so the line says how to apply
 * the declared config.
 */
export const explainAdoptedWithOtherConfig = (
  { asAdopted: ids }: MemberComparison,
  { spec }: Revision,
): string => {
  if (ids.length === 0) return '';
  const { id, updating } = spec;
  const how = updating.strategy === 'rolling' ? `; holdfast group restart ${id} replaces all instances` : '';
  return `Adopted with another config, and left as they are: ${truncatedListText(ids, MAX_LISTED)}${how}`;
};
