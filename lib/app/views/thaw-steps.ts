import { inspect, thaw } from '../../core/state/advice/step.js';
import { firstOf } from '../../core/text/first-of.js';
import type { GroupLine, ProblemView } from './api-views.js';
import { commandsOf, stepView } from './problem-views.js';

const MOST_NAMED = 8;

/** The steps that end a freeze of these groups, if it keeps members from termination. Without `id`, it is the fleet's. */
export const riskyThawSteps = (
  groups: readonly GroupLine[],
  id?: string,
): Pick<ProblemView, 'Steps' | 'Next'> | undefined => {
  const keeping = groups.filter(({ State }) => State.KeptByFreeze !== undefined);
  if (keeping[0] === undefined) return undefined;
  const members = keeping.map(({ ID, State }) => `${State.KeptByFreeze} in ${ID}`);
  const Steps = [
    inspect(`group describe ${keeping[0].ID}`, 'shows its instances and what it waits for'),
    thaw(id, firstOf(members, MOST_NAMED)),
  ].map(stepView);
  return { Steps, Next: commandsOf(Steps) };
};
