import type { GroupId } from '../../core/base/ids.js';
import { GROUP_TAG, STACK_TAG } from '../../core/member/tags.js';
import { adviceOutsideHoldfast, adviceToInspect } from '../../core/state/advice/step.js';
import { truncatedListText } from '../../core/text/first-of.js';
import { plural } from '../../core/text/plural.js';
import type { GroupSummary } from '../../ports/group-store.js';
import type { Runtime } from '../runtime.js';
import type { FleetProblemView } from '../views/api-views.js';
import { adviceStepView, commandsAmongSteps } from '../views/problem-views.js';

const MAX_NAMED_ORPHANS = 10;
const RESTORE_RUNBOOK_TEXT = 'follow "Restore the control plane" in docs/reference/runbooks.md';

/** Returns the problem of a group whose item cannot be read. Such a group is not managed, and has no line of its own in the list. */
export const damagedItemProblem = ([id, { message }]: readonly [GroupId, Error]): FleetProblemView => ({
  Level: 'blocked',
  Name: 'damaged item',
  Cause: message,
  Groups: [id],
  Diagnosis: { Kind: 'damaged-item', Resource: id },
  Steps: [
    adviceStepView(
      adviceOutsideHoldfast('table', `delete the item; then, for this group, ${RESTORE_RUNBOOK_TEXT}`),
    ),
  ],
  Next: [],
});

/** Names the instances that the sweep has found with this control plane's tag and without a group. */
export const orphanedInstanceProblems = async (
  { store }: Pick<Runtime, 'store'>,
  groups: readonly GroupSummary[],
): Promise<readonly FleetProblemView[]> => {
  const known = new Set(groups.map(({ id }) => id));
  const orphans = ((await store.checkLog()).orphans ?? []).filter(({ group }) => !known.has(group));
  if (orphans.length === 0) return [];
  const total = orphans.reduce((sum, { count }) => sum + count, 0);
  const named = orphans.map(
    ({ group, count, first }) => `${group} (${first}${count > 1 ? ` and ${count - 1} more` : ''})`,
  );
  const steps = [
    adviceToInspect('instance describe', `lists the EC2 instances; the tag ${GROUP_TAG} names their groups`),
    adviceOutsideHoldfast('table', `if the table has lost these groups, ${RESTORE_RUNBOOK_TEXT}`),
    adviceOutsideHoldfast('tags', `otherwise remove the tag ${STACK_TAG} from the instances`),
  ].map(adviceStepView);
  return [
    {
      Level: 'blocked',
      Name: 'orphaned instances',
      Cause: `${plural(total, 'instance has', 'instances have')} this control plane's tag but no group, and will not be repaired: ${truncatedListText(named, MAX_NAMED_ORPHANS)}`,
      Groups: orphans.map(({ group }) => group),
      Diagnosis: { Kind: 'orphaned-instances' },
      Steps: steps,
      Next: commandsAmongSteps(steps),
    },
  ];
};
