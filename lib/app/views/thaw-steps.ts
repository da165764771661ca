import { adviceToEndFreeze, adviceToInspect } from '../../core/state/advice/step.js';
import { truncatedListText } from '../../core/text/first-of.js';
import type { GroupSummaryView, ProblemView } from './api-views.js';
import { adviceStepView, commandsAmongSteps } from './problem-views.js';

const MAX_NAMED_FROZEN_GROUPS = 8;

/**
 * Returns the advice for ending a freeze that keeps members of these groups from being terminated, or `undefined` if it keeps none.
 * Without `id`, the freeze is that of the whole fleet.
 */
export const adviceForRiskyUnfreeze = (
  groups: readonly GroupSummaryView[],
  id?: string,
): Pick<ProblemView, 'Steps' | 'Next'> | undefined => {
  const keeping = groups.filter(({ State }) => State.KeptByFreeze !== undefined);
  if (keeping[0] === undefined) return undefined;
  const members = keeping.map(({ ID, State }) => `${State.KeptByFreeze} in ${ID}`);
  const Steps = [
    adviceToInspect(`group describe ${keeping[0].ID}`, 'shows its instances and what it waits for'),
    adviceToEndFreeze(id, truncatedListText(members, MAX_NAMED_FROZEN_GROUPS)),
  ].map(adviceStepView);
  return { Steps, Next: commandsAmongSteps(Steps) };
};
